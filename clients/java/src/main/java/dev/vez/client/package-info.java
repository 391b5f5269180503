/**
 * The Java client. Start with {@link dev.vez.client.VezClient}. For tests, see {@link
 * dev.vez.client.HandlerTester} and {@link dev.vez.client.TemporaryBroker}.
 *
 * <p>More than 25 classes, because package-private access hides the internals from users.
 */
@NullMarked
package dev.vez.client;

import org.jspecify.annotations.NullMarked;
