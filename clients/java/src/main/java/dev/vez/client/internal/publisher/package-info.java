/**
 * Buffers messages, sends them over one stream for each Raft group, and retries them safely. Start
 * with {@link dev.vez.client.internal.publisher.MessageSender}.
 *
 * <p>Not public API: any release can change it.
 */
@NullMarked
package dev.vez.client.internal.publisher;

import org.jspecify.annotations.NullMarked;
