/**
 * The life of a message outside of scheduling: where it waits ({@code WaitingMessages}), how it
 * ends ({@code EndedMessages}), and what time and consumers do to it: delays, expiry, replacement,
 * acks, retries and dead letters.
 */
@NullMarked
package dev.vez.domain.queue.lifecycle;

import org.jspecify.annotations.NullMarked;
