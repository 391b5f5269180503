/** Tests of brokers and clusters with several Raft groups. */
@NullMarked
package dev.vez.systemtests.groups;

import org.jspecify.annotations.NullMarked;
