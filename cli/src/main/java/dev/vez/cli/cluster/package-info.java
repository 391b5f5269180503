/** Commands for the members of a cluster. */
@NullMarked
package dev.vez.cli.cluster;

import org.jspecify.annotations.NullMarked;
