/**
 * Sweeps over the messages of a live queue, in bounded steps while producers and consumers
 * continue: purges, retries and redrives. Also shows the messages of a queue.
 */
@NullMarked
package dev.vez.domain.queue.sweep;

import org.jspecify.annotations.NullMarked;
