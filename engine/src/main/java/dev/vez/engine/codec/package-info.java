/** Encoding of log entries and JSON strings. */
@NullMarked
package dev.vez.engine.codec;

import org.jspecify.annotations.NullMarked;
