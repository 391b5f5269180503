package dev.vez.adapters.grpc.connection;

import dev.vez.ports.limit.FairQuota;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** One client connection. Thread-safe. */
final class Connection {

  private final Channel channel;
  private final String address;
  private final FairQuota<String> inUse;
  private final SequencedSet<Connection> idle;

  private volatile String client;
  private volatile boolean isTrusted;

  /** Rejects the most recent call. Only used by the connection's thread. */
  private @Nullable Runnable rejection;

  // Guarded by this object.
  private String owner;
  private boolean isClosed;
  private int openCalls;

  /**
   * Creates a connection without calls. {@link #closed} must be called once.
   *
   * @param address IP address or IPv6 network of the client
   * @param inUse limits the connections with calls
   * @param idle the connections without calls; guarded by itself
   */
  Connection(
      Channel channel, String address, FairQuota<String> inUse, SequencedSet<Connection> idle) {
    this.channel = channel;
    this.address = address;
    this.inUse = inUse;
    this.idle = idle;
    this.client = address;
    this.owner = address;
    setIdle(true);
  }

  private void setIdle(boolean isIdle) {
    synchronized (idle) {
      boolean _ = isIdle ? idle.add(this) : idle.remove(this);
    }
  }

  Channel channel() {
    return channel;
  }

  String address() {
    return address;
  }

  /** Returns the client that is charged for this connection's inbound data. */
  String client() {
    return client;
  }

  /**
   * Whether the connection has made a call that requires authorization. Until then, it is
   * untrusted.
   */
  boolean isTrusted() {
    return isTrusted;
  }

  /**
   * Records the start of a client's call.
   *
   * @return false if the client already has calls on too many connections. Then the call has not
   *     started.
   */
  synchronized boolean callStarted(CallOrigin origin) {
    if (openCalls == 0) {
      String clientId = origin.caller().shareId();
      owner = clientId.isEmpty() ? address : clientId;
      if (!inUse.take(owner, 1)) {
        return false;
      }
      setIdle(false);
    }
    openCalls++;
    client = origin.client();
    isTrusted = true;
    return true;
  }

  /**
   * Sets how to reject a call that is starting, if its requests need too much memory. Has no effect
   * outside the connection's thread.
   */
  void onMemoryExceeded(Runnable rejectCall) {
    if (channel.eventLoop().inEventLoop()) {
      rejection = rejectCall;
    }
  }

  /** Returns the rejection handler of the call started since the last invocation. */
  @Nullable Runnable takeRejection() {
    Runnable last = rejection;
    rejection = null;
    return last;
  }

  /** Records the end of a call that has started. */
  synchronized void callEnded() {
    openCalls--;
    if (openCalls == 0) {
      inUse.release(owner, 1);
      if (!isClosed) {
        setIdle(true);
      }
    }
  }

  /** Records that the connection no longer exists. Its calls may end later. */
  synchronized void closed() {
    isClosed = true;
    setIdle(false);
  }
}
