/**
 * Services for producers and consumers: publish, subscribe, ack, nack and extend. Requests are
 * validated, run through their scripts, and are submitted to the group that hosts the queue.
 */
@NullMarked
package dev.vez.engine.messaging;

import org.jspecify.annotations.NullMarked;
