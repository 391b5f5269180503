/** Tests of clusters with several Raft groups, in real processes. */
@NullMarked
package dev.vez.systemtests.groups;

import org.jspecify.annotations.NullMarked;
