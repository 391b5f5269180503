/**
 * The HTTP server. It answers each request by calling the broker's gRPC services, so that
 * authentication, limits, the audit log and the relay to the leader exist only once.
 */
@NullMarked
package dev.vez.adapters.http;

import org.jspecify.annotations.NullMarked;
