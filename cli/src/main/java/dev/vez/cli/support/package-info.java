/** Shared by all commands: connection options, output formats and errors. */
@NullMarked
package dev.vez.cli.support;

import org.jspecify.annotations.NullMarked;
