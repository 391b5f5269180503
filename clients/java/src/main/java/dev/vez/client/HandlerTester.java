package dev.vez.client;

import static dev.vez.protos.vez.v1.OnConflict.ON_CONFLICT_FAIL;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.worker.JobState;
import dev.vez.client.internal.worker.StopCause;
import dev.vez.protos.vez.v1.NewMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs a handler in a unit test, without a broker. It is also a {@link Publisher} that records
 * messages: give it to the code under test in place of the client. Thread-safe.
 *
 * <pre>{@code
 * HandlerTester tester = new HandlerTester();
 * JobHandler handler = job -> tester.publish(Message.of("mails", job.text()));
 * assert tester.run(handler, Message.of("orders", "hello").tenant("acme")).isSuccess();
 * assert tester.published("mails").equals(List.of(Message.of("mails", "hello")));
 * }</pre>
 */
public final class HandlerTester implements Publisher {

  private final JsonCodec codec;

  // Guarded by this object.
  private final Map<String, List<Message>> published = new HashMap<>();
  private int attempts;
  private boolean isLastAttempt;
  private @Nullable StopReason stopReason;
  private @Nullable Counts counts;
  private @Nullable Object progress;

  /** Creates a tester with {@link JsonCodec#DEFAULT}. */
  public HandlerTester() {
    this(JsonCodec.DEFAULT);
  }

  /** Creates a tester with the codec of your client. */
  public HandlerTester(JsonCodec codec) {
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  /** Sets {@link Job#attempts} for later runs; 0 by default. Returns this tester. */
  public synchronized HandlerTester attempts(int failed) {
    attempts = Arguments.count("attempts", failed);
    return this;
  }

  /** Sets {@link Job#isLastAttempt} for later runs; false by default. Returns this tester. */
  public synchronized HandlerTester lastAttempt(boolean isLast) {
    isLastAttempt = isLast;
    return this;
  }

  /** Lets later runs start with the stop signal and an interrupt. Returns this tester. */
  public synchronized HandlerTester stopped(StopReason reason) {
    stopReason = Objects.requireNonNull(reason, "reason");
    return this;
  }

  /** Makes the jobs of later runs follow-ups of a batch. Returns this tester. */
  public synchronized HandlerTester counts(Counts members) {
    counts = Objects.requireNonNull(members, "counts");
    return this;
  }

  /** Sets the progress of an earlier attempt for later runs. Returns this tester. */
  public synchronized HandlerTester progress(Object value) {
    progress = Objects.requireNonNull(value, "progress");
    return this;
  }

  /**
   * Runs a handler on this thread. The payload is encoded and decoded as with a broker.
   *
   * @throws AssertionError if the job is {@linkplain Decline declined}; the verdict is its cause
   * @throws Error if the handler throws one, such as a failed assertion
   */
  public HandlerResult run(JobHandler handler, Message message) {
    Job job = job(message.queue(), message.checked(codec).build());
    boolean isStopped = job.stopReason().isPresent();
    try {
      if (isStopped) {
        Thread.currentThread().interrupt();
      }
      handler.handle(job);
      var unused = job.output().done(); // Checks the result.
      checkConflicts(job.output().messages());
      return new HandlerResult(job, null);
    } catch (Exception failure) {
      return new HandlerResult(job, failure).unlessDeclined();
    } finally {
      if (isStopped) {
        boolean unused = Thread.interrupted();
      }
    }
  }

  /** Throws if the broker would reject an ack because its messages conflict with each other. */
  private static void checkConflicts(List<JobOutput.Added> messages) {
    record Key(String queue, String uniqueKey) {}
    record Kind(boolean isSchedule, boolean isBatch, String type) {}
    Map<Key, Kind> kinds = new HashMap<>();
    Set<Key> skipped = new HashSet<>();
    for (JobOutput.Added each : messages) {
      NewMessage sent = each.encoded();
      Key key = new Key(each.message().queue(), sent.getUniqueKey());
      Key batch = new Key(sent.getBatch().getQueue(), sent.getBatch().getUniqueKey());
      Kind kind =
          new Kind(
              sent.hasRepeat(),
              sent.getBatchTimeoutMs() > 0,
              sent.hasRepeat() ? "" : sent.getType());
      Kind held =
          key.uniqueKey().isEmpty() || skipped.contains(batch) ? null : kinds.put(key, kind);
      if (held == null) {
        continue;
      }
      if (!held.equals(kind) || (!kind.isSchedule() && sent.getOnConflict() == ON_CONFLICT_FAIL)) {
        throw new Permanent(
            "cannot publish the job's messages: two of them have the unique key %s in queue %s"
                .formatted(key.uniqueKey(), key.queue()));
      }
      if (kind.isBatch()) {
        skipped.add(key);
      }
    }
  }

  private synchronized Job job(String queue, NewMessage sent) {
    var message =
        dev.vez.protos.vez.v1.Message.newBuilder()
            .setId(UUID.randomUUID().toString())
            .setType(sent.getType())
            .putAllHeaders(sent.getHeadersMap())
            .setPayload(sent.getPayload());
    message
        .getMetadataBuilder()
        .setQueue(queue)
        .setTenant(sent.getTenant().isEmpty() ? "default" : sent.getTenant())
        .setLane(sent.getLane())
        .setAttempts(attempts);
    message
        .getTimestampsBuilder()
        .getPublishedAtBuilder()
        .setSeconds(Instant.now().getEpochSecond());
    var delivery =
        dev.vez.protos.vez.v1.Delivery.newBuilder()
            .setMessage(message)
            .setUniqueKey(sent.getUniqueKey())
            .setKeepsResult(sent.getKeepMs() > 0)
            .setLastAttempt(isLastAttempt);
    if (sent.hasRepeat()) {
      delivery
          .getRunBuilder()
          .setSchedule(sent.getUniqueKey())
          .setPlannedMs(System.currentTimeMillis());
    }
    if (counts != null) {
      delivery
          .getCountsBuilder()
          .setUnfinished(counts.unfinished())
          .setSucceeded(counts.succeeded())
          .setFailed(counts.failed())
          .setDropped(counts.dropped())
          .setAllSucceeded(counts.allSucceeded());
    }
    Job job = new Job(new JobState(delivery.build()), codec, Instrumentation.DEFAULT::addContext);
    if (progress != null) {
      job.setProgress(progress);
    }
    if (stopReason != null) {
      job.state().stop(StopCause.valueOf(stopReason.name()));
    }
    return job;
  }

  /**
   * Records a message, after validating it. Conflicts and duplicates require a {@link
   * TemporaryBroker}.
   */
  @Override
  public synchronized CompletionStage<Published> send(Message message) {
    NewMessage.Builder sent = message.checked(codec);
    String id = UUID.randomUUID().toString();
    published.computeIfAbsent(message.queue(), any -> new ArrayList<>()).add(message);
    return CompletableFuture.completedStage(
        new Published(
            id,
            Published.Status.CREATED,
            message.queue(),
            sent.getTenant(),
            sent.getUniqueKey(),
            Published.getsHandle(sent)));
  }

  @Override
  public List<Published> publishAll(List<Message> messages) {
    List<Message> unused = Message.checked(messages, codec);
    return Publisher.super.publishAll(messages);
  }

  /** Returns the messages that were published to a queue, in order. */
  public synchronized List<Message> published(String queue) {
    return List.copyOf(published.getOrDefault(queue, List.of()));
  }
}
