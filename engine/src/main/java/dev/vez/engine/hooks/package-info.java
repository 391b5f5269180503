/** Runs queue scripts on a small thread pool that no queue can monopolize. */
@NullMarked
package dev.vez.engine.hooks;

import org.jspecify.annotations.NullMarked;
