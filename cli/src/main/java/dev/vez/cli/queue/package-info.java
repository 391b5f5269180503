/** Commands for queues and messages. */
@NullMarked
package dev.vez.cli.queue;

import org.jspecify.annotations.NullMarked;
