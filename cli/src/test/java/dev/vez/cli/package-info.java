/** Tests of the command line with a fake broker. */
@NullMarked
package dev.vez.cli;

import org.jspecify.annotations.NullMarked;
