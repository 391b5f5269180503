package dev.vez.ports.peers;

import dev.vez.domain.message.Bytes;
import java.util.concurrent.CompletionStage;

/**
 * Sends requests to other nodes, for the engine and for the consensus library. Thread-safe, never
 * blocks. Requests are never retried: the caller decides what to do, depending on the outcome.
 */
public interface PeerTransport extends AutoCloseable {

  /**
   * What a request is for, and so who answers it. Requests in one lane arrive in the order in which
   * they were sent, and do not wait for those in other lanes.
   */
  enum Lane {
    /** Requests of the engine. */
    ENGINE,
    /** Small requests of the consensus library that must not wait, such as heartbeats and votes. */
    HEARTBEATS,
    /** Log entries and snapshots. */
    ENTRIES
  }

  /**
   * Sends a request. Connects first if necessary.
   *
   * @param address address of the peer for other nodes as {@code host:port}
   * @param timeoutMillis maximum time to wait for the response, 1 or greater
   * @return never completes exceptionally; completes on any thread, which must not be blocked
   */
  CompletionStage<PeerResponse> ask(String address, Lane lane, Bytes request, long timeoutMillis);

  /** Whether there is a connection to a peer. If not, a request has to wait for one. */
  boolean isConnected(String address);

  /**
   * Watches whether the process of a peer ends.
   *
   * @param address address of the peer for other nodes as {@code host:port}
   * @param onGone called when a peer that was connected refuses connections, as it does after its
   *     process has ended. Called again each time this happens after a reconnect. Not called if the
   *     peer only stops responding. Runs on any thread and must not block
   */
  PeerWatch watch(String address, Runnable onGone);

  /** Aborts pending requests, and closes all connections. Idempotent. */
  @Override
  void close();
}
