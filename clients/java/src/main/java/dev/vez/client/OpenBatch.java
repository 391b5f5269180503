package dev.vez.client;

import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.RetryingCalls;
import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.util.ArrayDeque;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A batch that a producer has opened. */
final class OpenBatch implements Batch {

  // Members do not count towards the producer's limits.
  private static final int UNANSWERED_MAX = 1_024;
  private static final int UNANSWERED_BYTES_MAX = 2 << 20;

  private record Member(CompletableFuture<Published> answer, int bytes) {}

  private final Supplier<Producer> producer;
  private final RetryingCalls calls;
  private final ClientOptions options;
  private final String tenant;
  private final BatchRef reference;
  private final boolean isSkipped;

  // Guarded by this object.
  private final ArrayDeque<Member> unanswered = new ArrayDeque<>();
  private long unansweredBytes;
  private @Nullable RuntimeException failure;

  private volatile boolean isFinished;

  private OpenBatch(
      Supplier<Producer> producer, RetryingCalls calls, ClientOptions options, Published followUp) {
    this.producer = producer;
    this.calls = calls;
    this.options = options;
    this.tenant = followUp.tenant();
    this.reference =
        BatchRef.newBuilder()
            .setQueue(followUp.queue())
            .setUniqueKey(followUp.uniqueKey())
            .setMessageId(followUp.id())
            .build();
    this.isSkipped = followUp.status() == Published.Status.SKIPPED;
  }

  /**
   * Opens a batch, lets the program publish its members, and closes or cancels it.
   *
   * @param producer throws once the client is closed
   */
  static <E extends Exception> Published run(
      Supplier<Producer> producer,
      RetryingCalls calls,
      ClientOptions options,
      Message followUp,
      Members<E> members)
      throws E {
    Published opened =
        producer.get().publish(followUp.idempotencyKey(UUID.randomUUID().toString()));
    if (opened.status() == Published.Status.DUPLICATE) { // Only a retry can have the same key.
      opened =
          new Published(
              opened.id(),
              Published.Status.CREATED,
              opened.queue(),
              opened.tenant(),
              opened.uniqueKey(),
              opened.hasHandle());
    }
    OpenBatch batch = new OpenBatch(producer, calls, options, opened);
    try {
      members.publishTo(batch);
      batch.finish();
    } catch (Throwable failure) {
      batch.cancel();
      throw failure;
    }
    batch.close(false);
    return opened;
  }

  @Override
  public synchronized void publish(Message member) {
    if (isFinished) {
      throw new IllegalStateException(
          "The batch is not open. Its function must wait for all threads that publish members");
    }
    awaitMembers(UNANSWERED_MAX - 1);
    NewMessage encoded =
        options
            .instrumentation()
            .addContext(member)
            .within(tenant, options.json())
            .setBatch(reference)
            .build();
    if (!isSkipped) {
      var answer = producer.get().sendUninstrumented(Message.encoded(member.queue(), encoded));
      unanswered.add(new Member(answer.toCompletableFuture(), encoded.getSerializedSize()));
      unansweredBytes += encoded.getSerializedSize();
    }
  }

  /** Waits until at most this many members are unanswered. Throws the first failure of a member. */
  private synchronized void awaitMembers(int leftMax) {
    while (failure == null
        && !unanswered.isEmpty()
        && (unanswered.size() > leftMax
            || unansweredBytes > UNANSWERED_BYTES_MAX
            || unanswered.element().answer().isDone())) {
      Member oldest = unanswered.remove();
      unansweredBytes -= oldest.bytes();
      try {
        var unused = oldest.answer().get();
      } catch (ExecutionException | CancellationException e) {
        failure =
            e.getCause() instanceof RuntimeException cause
                ? cause
                : new CancellationException(e.getMessage());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        failure = new CancellationException("Interrupted while waiting for the members of a batch");
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private synchronized void finish() {
    isFinished = true;
    awaitMembers(0);
  }

  private void close(boolean cancels) {
    if (!isSkipped) {
      var close =
          CloseBatchRequest.newBuilder().setBatch(reference).setTenant(tenant).setCancel(cancels);
      var unused = calls.idempotent(VezServiceGrpc.getCloseBatchMethod(), close.build());
    }
  }

  /** Does not wait for unanswered members, because the broker drops or rejects them. */
  private void cancel() {
    isFinished = true;
    boolean isInterrupted = Thread.interrupted(); // The flag would make the calls fail.
    try {
      close(true);
    } catch (VezException e) {
      Warnings.log(
          "Queue %s: cannot cancel batch %s, so it will time out: %s"
              .formatted(reference.getQueue(), reference.getUniqueKey(), e.getMessage()));
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
