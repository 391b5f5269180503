/**
 * The application core. {@link dev.vez.engine.Engine} assembles it. One thread, the group thread,
 * proposes requests and applies committed entries. Answers and deliveries are sent when the entries
 * are durable.
 */
@NullMarked
package dev.vez.engine;

import org.jspecify.annotations.NullMarked;
