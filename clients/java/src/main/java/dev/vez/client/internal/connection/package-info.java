/**
 * The connection to a broker or cluster: name resolution, failover between nodes, retries of single
 * calls, and their failures. Start with {@link dev.vez.client.internal.connection.Channels}.
 *
 * <p>Not public API: any release can change it.
 */
@NullMarked
package dev.vez.client.internal.connection;

import org.jspecify.annotations.NullMarked;
