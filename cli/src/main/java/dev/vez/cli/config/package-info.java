/** Commands for the runtime configuration. */
@NullMarked
package dev.vez.cli.config;

import org.jspecify.annotations.NullMarked;
