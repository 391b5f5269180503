/** {@code vez group}: the commands for Raft groups. */
@NullMarked
package dev.vez.cli.group;

import org.jspecify.annotations.NullMarked;
