/** Commands that write the definitions of a broker to a file, and apply them. */
@NullMarked
package dev.vez.cli.definitions;

import org.jspecify.annotations.NullMarked;
