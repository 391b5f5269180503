package dev.vez.client;

import com.google.protobuf.Timestamp;
import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.worker.JobState;
import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.MessageMetadata;
import dev.vez.protos.vez.v1.NewMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A message as its handler sees it. Thread-safe. In a test, {@link HandlerTester} creates jobs.
 *
 * <p>If the job should stop, the client sets {@link #stopReason} and interrupts the handler's
 * thread. Returning still means success, so a handler that gives up must throw an exception. After
 * 5 seconds, the client abandons the handler: it settles the message, and gives the slot to another
 * job. An abandoned handler may overlap with the next delivery.
 */
public final class Job {

  private static final int USED_LIMITS_MAX = 100;

  /** Keeps the settlement small enough for any broker. */
  private static final int USED_CHARS_MAX = 12_800;

  private final dev.vez.protos.vez.v1.Message message;
  private final MessageMetadata metadata;
  private final dev.vez.protos.vez.v1.Delivery delivery;
  private final JobState state;
  private final JobOutput output;
  private final JsonCodec codec;

  /** Adds the context headers to the messages that the job publishes. */
  private final UnaryOperator<Message> context;

  Job(JobState state, JsonCodec codec, UnaryOperator<Message> context) {
    this.state = state;
    this.delivery = state.delivery();
    this.message = delivery.getMessage();
    this.metadata = message.getMetadata();
    this.output = new JobOutput(delivery.getKeepsResult(), codec);
    this.codec = codec;
    this.context = context;
  }

  /** Returns the ID of the message, a UUID. Retries and redrives do not change it. */
  public String id() {
    return message.getId();
  }

  /** Returns the name of the queue. */
  public String queue() {
    return metadata.getQueue();
  }

  /**
   * Returns the tenant with which the message was published. Without one, it returns the tenant
   * that the queue's script has chosen, else {@code default}.
   */
  public String tenant() {
    return state.tenant();
  }

  /** Returns the name of the job type; empty for none. */
  public String type() {
    return message.getType();
  }

  /** Returns the unique key of the message; empty for none. */
  public String uniqueKey() {
    return delivery.getUniqueKey();
  }

  /** Returns the lane of the message; empty for none. */
  public String lane() {
    return metadata.getLane();
  }

  /** For a run of a schedule, returns the schedule's unique key; otherwise empty. */
  public String schedule() {
    return delivery.getRun().getSchedule();
  }

  /** For a run of a schedule, returns the time for which it was planned. */
  public Optional<Instant> plannedAt() {
    return delivery.hasRun()
        ? Optional.of(Instant.ofEpochMilli(delivery.getRun().getPlannedMs()))
        : Optional.empty();
  }

  /** For the follow-up of a batch, returns how its members have ended. */
  public Optional<Counts> counts() {
    return delivery.hasCounts() ? Optional.of(Counts.of(delivery.getCounts())) : Optional.empty();
  }

  /** Returns the headers, which cannot be changed. */
  public Map<String, String> headers() {
    return message.getHeadersMap();
  }

  /** Returns a copy of the payload. */
  public byte[] payload() {
    return message.getPayload().toByteArray();
  }

  /** Returns the payload as UTF-8 text. Invalid bytes become U+FFFD. */
  public String text() {
    return message.getPayload().toStringUtf8();
  }

  /**
   * Decodes the payload with the client's {@link JsonCodec}.
   *
   * @throws Decline if the payload is not JSON of this type, or is {@code null}; if the program has
   *     neither Jackson nor a codec; or if Jackson does not support the class
   */
  public <T> T json(Class<T> type) {
    return Payloads.decode(payload(), type, codec);
  }

  /** Returns the number of failed attempts; 0 on the first delivery. */
  public int attempts() {
    return metadata.getAttempts();
  }

  /** Returns whether the message becomes a dead letter if this attempt fails. */
  public boolean isLastAttempt() {
    return state.isLastAttempt();
  }

  /** Returns when the broker accepted the message, by the broker's clock. */
  public Instant publishedAt() {
    Timestamp time = message.getTimestamps().getPublishedAt();
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }

  /**
   * Reports how much of a shared limit this attempt has really used, such as tokens of a language
   * model. The broker corrects the amount that it took for the delivery, whether the attempt
   * succeeds or fails. A later call for the same limit replaces the report.
   *
   * <p>An invalid report is logged and not sent, because an exception would repeat finished work.
   *
   * @param amount 0 to 1,000,000,000, for each of at most 100 limits
   */
  public synchronized void used(String limit, long amount) {
    try {
      Arguments.range("amount", amount, 0, Arguments.AMOUNT_MAX);
      if (Arguments.limitName("limit", limit).isEmpty()) {
        throw new IllegalArgumentException("limit must not be empty");
      }
      Map<String, Long> changed = new HashMap<>(state.used());
      changed.put(limit, amount);
      Arguments.range("number of limits", changed.size(), 1, USED_LIMITS_MAX);
      int chars = changed.keySet().stream().mapToInt(String::length).sum();
      Arguments.range("length of all names", chars, 1, USED_CHARS_MAX);
      state.setUsed(Map.copyOf(changed));
    } catch (IllegalArgumentException | NullPointerException invalid) {
      Warnings.log(
          "Queue %s: the usage of message %s was not reported: %s"
              .formatted(queue(), id(), invalid.getMessage()));
    }
  }

  /** Returns the amounts that the handler has reported, by shared limit. */
  public Map<String, Long> used() {
    return state.used();
  }

  /**
   * Publishes a message with the ack: exactly once if the job succeeds, and otherwise not at all.
   * Returns at once. The message gets the job's tenant and, unless it sets one, its lane. If the
   * job is a member of a batch, the message joins that batch, unless it is a schedule. If the
   * broker rejects it, for example because its unique key is held, the job becomes a dead letter.
   *
   * @throws Permanent if the message is invalid, has another tenant or an idempotency key, or if
   *     the job already has 1,024 messages
   * @throws IllegalStateException if the job's handler has ended
   */
  public void chain(Message next) {
    output.add(List.of(added(next, ownBatch())));
  }

  /** Like {@link #chain}, but the job's batch does not wait for the message. */
  public void chainOutsideBatch(Message next) {
    output.add(List.of(added(next, null)));
  }

  /** Like {@link #batch(Message, Duration, Batch.Members)} with {@link Batch#TIMEOUT}. */
  public <E extends Exception> void batch(Message followUp, Batch.Members<E> members) throws E {
    batch(followUp, Batch.TIMEOUT, members);
  }

  /**
   * Like {@link VezClient#batch(Message, Duration, Batch.Members)}, but the ack publishes the
   * follow-up and its members, as it does for {@link #chain}. If {@code members} throws an
   * exception, the job publishes none of them.
   */
  public <E extends Exception> void batch(
      Message followUp, Duration timeout, Batch.Members<E> members) throws E {
    JobOutput.Added first = added(checked(() -> followUp.followUp(timeout)), ownBatch());
    BatchRef opened =
        BatchRef.newBuilder()
            .setQueue(followUp.queue())
            .setUniqueKey(first.encoded().getUniqueKey())
            .build();
    JobOutput collected = new JobOutput(false, codec);
    try {
      members.publishTo(member -> collected.add(List.of(added(member, opened))));
    } finally {
      collected.end();
    }
    List<JobOutput.Added> all = new ArrayList<>(collected.messages());
    all.add(0, new JobOutput.Added(followUp, first.encoded()));
    output.add(all);
  }

  private @Nullable BatchRef ownBatch() {
    return delivery.hasBatch() ? delivery.getBatch() : null;
  }

  /** Makes a mistake in a message permanent, because a retry would only repeat the work. */
  private static <T> T checked(Supplier<T> encoding) {
    try {
      return encoding.get();
    } catch (IllegalArgumentException | VezException mistake) {
      throw new Permanent(String.valueOf(mistake.getMessage()), mistake);
    }
  }

  private JobOutput.Added added(Message next, @Nullable BatchRef batch) {
    Message traced = context.apply(next);
    // The broker copies the tenant from the job.
    NewMessage.Builder encoded = checked(() -> traced.within(tenant(), codec)).clearTenant();
    // A schedule never ends, so the job's batch cannot wait for it.
    if (batch != null && !(encoded.hasRepeat() && batch.equals(delivery.getBatch()))) {
      encoded.setBatch(batch);
    }
    return new JobOutput.Added(next, encoded.build());
  }

  /**
   * Reports progress for {@link VezClient#lookup} and for the next attempt. Returns at once. The
   * client sends the latest value once a second, and when the attempt fails. The broker only stores
   * it if the message has {@link Message#keep}.
   *
   * @throws IllegalArgumentException if the value is not JSON of at most 1,024 bytes
   */
  public void setProgress(Object value) {
    state.setProgress(Payloads.encode("progress", value, codec, JobState.PROGRESS_BYTES_MAX));
  }

  /**
   * Returns the last value of {@link #setProgress}, at first from an earlier attempt.
   *
   * @throws IllegalArgumentException if it is not JSON of this type
   */
  public <T> Optional<T> progress(Class<T> type) {
    return Payloads.decodeOptional("progress", state.progress(), type, codec);
  }

  JobState state() {
    return state;
  }

  JobOutput output() {
    return output;
  }

  /** Returns why the job should stop; empty if it should continue. */
  public Optional<StopReason> stopReason() {
    return Optional.ofNullable(state.stopReason()).map(cause -> StopReason.valueOf(cause.name()));
  }

  /**
   * Gives up if the job should stop. Call it between steps that do not react to an interrupt.
   *
   * @throws JobStoppedException if the job has a {@link #stopReason}
   */
  public void checkStop() {
    StopReason reason = stopReason().orElse(null);
    if (reason != null) {
      throw new JobStoppedException(reason);
    }
  }

  /** Describes the job without its payload and headers, which may be confidential. */
  @Override
  public String toString() {
    return "Job[id=%s, queue=%s, type=%s, tenant=%s, attempts=%s]"
        .formatted(id(), queue(), type(), tenant(), attempts());
  }

  /**
   * Applies the attempts and the timeout of the job's type. Returns false if one exceeds the
   * queue's.
   *
   * @throws Permanent if the job must not start again
   */
  boolean limitTo(JobType type) {
    state.markTypeKnown();
    long millis = type.timeoutSeconds() * 1_000L;
    boolean timeoutFits = delivery.getTimeoutMs() == 0 || millis <= delivery.getTimeoutMs();
    if (millis > 0 && timeoutFits) {
      state.setTimeoutMillis(millis);
    }
    int[] delays = type.retryDelaysSeconds();
    if (delays.length > 0) {
      int index = (int) Math.min(Integer.toUnsignedLong(attempts()), delays.length - 1);
      state.setBackoffMillis(delays[index] * 1_000L);
    }
    if (headers().containsKey("vez-attempts")) {
      return true; // A dead letter keeps its attempts.
    }
    int max = type.maxAttempts();
    boolean attemptsFit = delivery.getMaxAttempts() == 0 || max <= delivery.getMaxAttempts();
    if (max > 0 && attemptsFit) {
      if (attempts() >= max) {
        throw new Permanent("all " + max + " attempts of its type have already failed");
      }
      if (max == 1 && delivery.getLosses() != 0) {
        throw new Permanent(
            "its worker was lost while this job was running, and its type allows only one attempt");
      }
      state.setLastOfType(attempts() == max - 1);
    }
    return timeoutFits && attemptsFit;
  }
}
