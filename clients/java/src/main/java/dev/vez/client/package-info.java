/**
 * The asynchronous Java client. Start with {@link dev.vez.client.VezClient}. Every call returns a
 * {@link java.util.concurrent.CompletionStage}, which fails with a {@link
 * dev.vez.client.VezException}.
 *
 * <p>More than 25 classes, because package-private access hides the internals from users.
 */
@NullMarked
package dev.vez.client;

import org.jspecify.annotations.NullMarked;
