package dev.vez.adapters.grpc.connection;

import dev.vez.adapters.grpc.codec.RelayedCaller;
import dev.vez.ports.api.Caller;
import io.grpc.Attributes;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/**
 * Where a call comes from.
 *
 * @param connection number of the client's connection, 1 or greater, unique in the cluster
 * @param caller who makes the call
 * @param identity identifies the caller to another node, if this node relays the call
 */
public record CallOrigin(long connection, Caller caller, RelayedCaller identity) {

  /** Per-node offset for connection IDs. */
  private static final long CONNECTIONS_PER_NODE = 1L << 32;

  private static final Attributes.Key<CallOrigin> ORIGIN =
      Attributes.Key.create("dev.vez.call-origin");

  /**
   * Returns the origin of a call.
   *
   * @throws IllegalStateException if the call was not authenticated
   */
  public static CallOrigin of(ServerCall<?, ?> call) {
    @Nullable CallOrigin origin = find(call);
    if (origin == null) {
      throw new IllegalStateException("The call was not authenticated");
    }
    return origin;
  }

  /** Returns the origin of a call. Null for a health check, which needs no authentication. */
  static @Nullable CallOrigin find(ServerCall<?, ?> call) {
    return call.getAttributes().get(ORIGIN);
  }

  /** Returns the number of a client's connection to another node. */
  public static long connectionAt(long node, long connection) {
    return node * CONNECTIONS_PER_NODE + connection;
  }

  /** Whether another node has relayed the call. */
  public boolean isRelayed() {
    return connection >= CONNECTIONS_PER_NODE;
  }

  /** The client whose quotas this call uses: its API key or, without one, its connection. */
  public String client() {
    return caller.clientId().isEmpty() ? "connection " + connection : caller.shareId();
  }

  /** Returns the attributes of a call, with its origin. */
  public static Attributes identify(Attributes attributes, CallOrigin origin) {
    return attributes.toBuilder().set(ORIGIN, origin).build();
  }
}
