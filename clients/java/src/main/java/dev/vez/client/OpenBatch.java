package dev.vez.client;

import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A batch that a producer has opened. */
final class OpenBatch implements Batch {

  /** A member with the program's idempotency key; empty if an earlier member has the same. */
  private record Member(CompletableFuture<Published> answer, String newKey) {}

  private final VezClient client;
  private final Cell cell;
  private final JsonCodec codec;
  private final String tenant;
  private final BatchRef reference;

  // Guarded by this object.
  private final ArrayDeque<Member> unanswered = new ArrayDeque<>();
  private final Set<List<String>> keys = new HashSet<>();
  private @Nullable RuntimeException failure;
  private boolean isFinished;

  private OpenBatch(VezClient client, JsonCodec codec, String tenant, BatchRef reference) {
    this.client = client;
    this.cell = client.cellOf(reference.getQueue(), tenant);
    this.codec = codec;
    this.tenant = tenant;
    this.reference = reference;
  }

  /** Opens a batch, lets the program publish its members, and closes or cancels it. */
  static <E extends Exception> Published run(
      VezClient client, JsonCodec codec, String queue, NewMessage followUp, Members<E> members)
      throws E {
    Published published =
        client.publish(
            queue, Message.encoded(followUp).idempotencyKey(UUID.randomUUID().toString()));
    BatchRef reference =
        BatchRef.newBuilder()
            .setQueue(queue)
            .setName(published.name())
            .setMessageId(published.id())
            .build();
    OpenBatch batch = new OpenBatch(client, codec, followUp.getTenant(), reference);
    try {
      members.publishTo(batch);
      batch.finish();
      batch.throwFailure();
    } catch (Throwable failure) {
      batch.cancel();
      throw failure;
    }
    CloseBatchRequest close =
        CloseBatchRequest.newBuilder().setBatch(reference).setTenant(batch.tenant).build();
    var unused = batch.cell.calls().repeatable(VezServiceGrpc.getCloseBatchMethod(), close);
    return published;
  }

  @Override
  public synchronized void publish(String queue, Message member) {
    if (isFinished) {
      throw new IllegalStateException(
          "The batch is not open. Its function must wait for all threads that publish members");
    }
    while (!unanswered.isEmpty() && unanswered.element().answer().isDone()) {
      awaitFirst();
    }
    throwFailure();
    NewMessage encoded = member.within(tenant, codec).setBatch(reference).build();
    Arguments.text("queue", queue);
    if (tenant.isEmpty()) {
      client.cells().checkStay(cell.name(), queue, member);
    }
    var answer =
        client
            .builtIn()
            .part(cell.name())
            .send(queue, Message.encoded(encoded))
            .toCompletableFuture();
    String key = encoded.getIdempotencyKey();
    unanswered.add(new Member(answer, keys.add(List.of(queue, key)) ? key : ""));
  }

  private synchronized void awaitFirst() {
    Member oldest = unanswered.remove();
    RuntimeException found = null;
    try {
      if (oldest.answer().join().isDuplicate() && !oldest.newKey().isEmpty()) {
        String text =
            ("the member with the idempotency key \"%s\" was published before this batch, so the"
                    + " follow-up would not wait for it. Use keys that are unique to the batch")
                .formatted(oldest.newKey());
        found = new VezException(Status.Code.ALREADY_EXISTS, text, "", Optional.empty(), null);
      }
    } catch (CompletionException e) {
      found = e.getCause() instanceof RuntimeException cause ? cause : e;
    } catch (RuntimeException interrupted) {
      found = interrupted;
    }
    failure = failure == null ? found : failure;
  }

  private synchronized void throwFailure() {
    if (failure != null) {
      throw failure;
    }
  }

  private synchronized void finish() {
    isFinished = true;
    while (!unanswered.isEmpty()) {
      awaitFirst();
    }
  }

  /** Cancels the follow-up, unless a newer batch has taken its name. */
  private void cancel() {
    finish();
    String queue = reference.getQueue();
    boolean isInterrupted = Thread.interrupted(); // The flag would make the calls fail.
    try {
      if (client.lookup(queue, tenant, reference.getName()).id().equals(reference.getMessageId())) {
        var unused = client.cancel(queue, tenant, reference.getName());
      }
    } catch (VezException e) {
      Warnings.log(
          "Queue %s: cannot cancel batch %s, so it will time out: %s"
              .formatted(queue, reference.getName(), e.getMessage()));
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
