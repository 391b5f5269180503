/** Runs the programs in the folder {@code examples} of the repository. */
@NullMarked
package dev.vez.systemtests.examples;

import org.jspecify.annotations.NullMarked;
