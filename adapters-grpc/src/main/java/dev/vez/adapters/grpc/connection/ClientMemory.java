package dev.vez.adapters.grpc.connection;

import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.OutcomeUnknown;
import dev.vez.ports.result.Rejection.ResourceExhausted;
import io.grpc.Attributes;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/**
 * The quota of this node's memory for a call's client. When the quota is exhausted, unary calls are
 * rejected and streams pause.
 */
public final class ClientMemory {

  static final Attributes.Key<ClientMemory> KEY = Attributes.Key.create("dev.vez.client-memory");

  private final WireBudgets budgets;
  private final String client;
  private final FairQuota<String> requests;
  private final FairQuota<String> transport;

  /** Starts the waiting request of a stream. Written after its size. */
  private volatile @Nullable Runnable waiting;

  private long waitingBytes;

  /**
   * @param requests memory for requests until they are answered
   * @param transport memory for partly received requests and unsent responses
   */
  ClientMemory(
      WireBudgets budgets, String client, FairQuota<String> requests, FairQuota<String> transport) {
    this.budgets = budgets;
    this.client = client;
    this.requests = requests;
    this.transport = transport;
  }

  /**
   * Returns the memory of a call's client.
   *
   * @throws IllegalStateException if the call has no limits
   */
  public static ClientMemory of(ServerCall<?, ?> call) {
    @Nullable ClientMemory memory = call.getAttributes().get(KEY);
    if (memory == null) {
      throw new IllegalStateException("The call has no memory limits attached");
    }
    return memory;
  }

  /**
   * Returns the rejection for a client that has used up its share of the transport's memory.
   *
   * @param isCertain whether the call definitely did not execute, or is safe to retry
   */
  public Rejection transportExceeded(boolean isCertain) {
    ResourceExhausted reason = budgets.exceeded(transport);
    return isCertain
        ? reason
        : new OutcomeUnknown(reason.problem() + " (limit: " + reason.limit() + ")");
  }

  /** Charges the client for a request. Returns false if it must be rejected. */
  public boolean take(long bytes) {
    return requests.take(client, bytes);
  }

  /** Releases a request's charge. Must be called when the engine has answered it. */
  public void release(long bytes) {
    requests.release(client, bytes);
  }

  /**
   * Charges the client for a request of a stream and starts it, as soon as there is room. The
   * stream must not have another request waiting.
   *
   * @return false if the client has too many waiting requests, so that this one must be rejected
   */
  public boolean enter(long bytes, Runnable start) {
    if (take(bytes)) {
      start.run();
      return true;
    }
    if (!transport.take(client, bytes)) {
      return false;
    }
    Runnable next =
        () -> {
          transport.release(client, bytes);
          // Not on this thread, which may belong to another client.
          Thread.startVirtualThread(start);
        };
    waitingBytes = bytes;
    waiting = next;
    requests.await(client, bytes, next);
    return true;
  }

  /** Forgets the waiting request of a stream that has ended. */
  public void leave() {
    Runnable next = waiting;
    if (next != null && requests.forget(client, next)) {
      transport.release(client, waitingBytes);
    }
  }

  /**
   * Whether the client's unsent data is within its quota.
   *
   * @param resume if not, called once when there is room again; must return quickly
   */
  public boolean hasRoom(Runnable resume) {
    if (transport.hasRoom(client, 0)) {
      return true;
    }
    transport.await(client, 0, resume);
    return false;
  }

  /** Forgets a task, because nothing more will be sent. */
  public void forget(Runnable resume) {
    var _ = transport.forget(client, resume);
  }

  /**
   * Charges the client for data buffered for the transport. Returns false if the quota is
   * exhausted.
   */
  public boolean takeUnsent(long bytes) {
    return transport.take(client, bytes);
  }

  /**
   * Adjusts the client's charge for unsent data, even if its quota is exhausted.
   *
   * @param moreBytes negative to reduce the charge
   */
  public void changeUnsent(long moreBytes) {
    if (moreBytes > 0) {
      transport.overdraw(client, moreBytes);
    } else if (moreBytes < 0) {
      transport.release(client, -moreBytes);
    }
  }

  /** Returns the rejection for a request that exceeds the share. Nothing was executed. */
  public Rejection exceeded() {
    return budgets.exceeded(requests);
  }
}
