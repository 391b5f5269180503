/**
 * Outbound port to the script engine: compiling and running the scripts of queues, and their
 * results.
 */
@NullMarked
package dev.vez.ports.hooks;

import org.jspecify.annotations.NullMarked;
