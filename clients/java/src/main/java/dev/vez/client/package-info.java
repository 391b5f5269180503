/**
 * The Java client. Start with {@link dev.vez.client.VezClient}. For tests, see {@link
 * dev.vez.client.HandlerTester} and {@link dev.vez.client.TemporaryBroker}.
 */
@NullMarked
package dev.vez.client;

import org.jspecify.annotations.NullMarked;
