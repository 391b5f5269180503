package dev.vez.client;

import static dev.vez.client.internal.Arguments.KEY_BYTES_MAX;
import static dev.vez.protos.vez.v1.OnConflict.ON_CONFLICT_FAIL;
import static dev.vez.protos.vez.v1.OnConflict.ON_CONFLICT_REPLACE;

import com.google.protobuf.ByteString;
import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.telemetry.GlobalTelemetry;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.Repeat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A message to publish. Immutable: each method that sets a field returns a copy.
 *
 * <pre>{@code
 * Message reminder = Message.of("mails", "your trial ends").tenant("acme").uniqueKey("trial");
 * }</pre>
 *
 * <p>An argument that is null, out of range or not valid Unicode causes a {@link
 * NullPointerException} or an {@link IllegalArgumentException}. The broker checks sizes.
 */
public final class Message {

  private static final Duration TEN_YEARS = Duration.ofDays(3_650);

  // Limits of the broker.
  private static final int HEADERS_MAX = 128;
  private static final int LIMITS_MAX = 16;

  private final String queue;
  private final NewMessage fields;

  /** The payload if it is to be sent as JSON. */
  private final @Nullable Object json;

  private final @Nullable Instant deliverAt;

  private Message(
      String queue, NewMessage fields, @Nullable Object json, @Nullable Instant deliverAt) {
    this.queue = queue;
    this.fields = fields;
    this.json = json;
    this.deliverAt = deliverAt;
  }

  /**
   * Creates a message of a job type, with the type's queue and default options. The payload is
   * encoded and validated when the message is published.
   *
   * @throws IllegalArgumentException if the payload's class has no valid {@link JobType}
   */
  public static Message of(Object payload) {
    return of(
        Payloads.jobType(Objects.requireNonNull(payload, "payload").getClass()).queue(), payload);
  }

  /**
   * Creates a message for a queue. It is untyped, unless the payload has a {@link JobType}. A
   * {@code byte[]} or {@link ByteBuffer} is copied and sent unchanged, and a string is sent as
   * UTF-8. Any other object is encoded by the client's {@link JsonCodec} when the message is
   * published, and the header {@code content-type} is {@code application/json} unless you set it.
   */
  public static Message of(String queue, Object payload) {
    Arguments.text("queue", queue);
    Objects.requireNonNull(payload, "payload");
    NewMessage.Builder fields = NewMessage.newBuilder();
    if (payload instanceof byte[] bytes) {
      fields.setPayload(ByteString.copyFrom(bytes));
    } else if (payload instanceof ByteBuffer buffer) {
      fields.setPayload(ByteString.copyFrom(buffer.duplicate()));
    } else if (payload instanceof ByteString bytes) {
      fields.setPayload(bytes);
    } else if (payload instanceof CharSequence text) {
      fields.setPayload(ByteString.copyFromUtf8(Arguments.text("payload", text.toString())));
    } else if (payload instanceof Message) {
      throw new IllegalArgumentException("payload must not be a Message");
    } else if (payload.getClass().isSynthetic()) { // Jackson would encode it as {}.
      throw new IllegalArgumentException(
          "payload must be data, not a lambda. Put the code in the worker's handler");
    } else {
      Message message = new Message(queue, fields.build(), payload, null);
      return message.jobType() == null
          ? message
          : message.typed(Payloads.jobType(payload.getClass()));
    }
    return encoded(queue, fields.build());
  }

  private @Nullable JobType jobType() {
    return json == null ? null : json.getClass().getAnnotation(JobType.class);
  }

  private Message typed(JobType type) {
    Message typed =
        type(type.name()).handle(type.handle()).keep(Duration.ofSeconds(type.keepSeconds()));
    return type.lane().isEmpty() ? typed : typed.lane(type.lane());
  }

  /** Returns the name of the queue. */
  public String queue() {
    return queue;
  }

  /** Chooses another queue. */
  public Message queue(String name) {
    return new Message(Arguments.text("queue", name), fields, json, deliverAt);
  }

  /** Sets the {@linkplain JobType#name job type}, for a payload without an annotated class. */
  public Message type(String type) {
    return with(fields.toBuilder().setType(Arguments.typeName(type)));
  }

  /** Says whose message it is, in up to 128 bytes. Tenants take turns. By default, it has none. */
  public Message tenant(String tenant) {
    return with(fields.toBuilder().setTenant(Arguments.text("tenant", tenant)));
  }

  /**
   * Says how much the message takes from a shared limit, from 1 to 1,000,000,000. A message can
   * name 16 limits, which the queue's {@link Settings#sharedLimits} must allow.
   */
  public Message limit(String name, long amount) {
    Arguments.range("amount", amount, 1, Arguments.AMOUNT_MAX);
    return with(fields.toBuilder().putLimits(Arguments.limitName("name", name), (int) amount));
  }

  /** Adds a header. */
  public Message header(String name, String value) {
    return headers(
        Map.of(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value")));
  }

  /** Adds headers. A message can have 128. */
  public Message headers(Map<String, String> headers) {
    return Arguments.headers(headers).isEmpty()
        ? this
        : with(fields.toBuilder().putAllHeaders(headers));
  }

  /**
   * Sets an idempotency key of up to 128 bytes. If the tenant has published a message with this key
   * to the queue within the broker's idempotency window, the new message is a {@linkplain
   * Published.Status#DUPLICATE duplicate}.
   */
  public Message idempotencyKey(String key) {
    return with(fields.toBuilder().setIdempotencyKey(Arguments.text("idempotencyKey", key)));
  }

  /**
   * Delays the delivery by up to ten years; a negative delay counts as zero. Replaces {@link #at}.
   * By default, the queue's {@link Settings#delay} applies.
   */
  public Message delay(Duration delay) {
    boolean isOverdue = Objects.requireNonNull(delay, "delay").isNegative();
    long delayMs = isOverdue ? 0 : millis("delay", delay);
    return new Message(queue, fields.toBuilder().setDelayMs(delayMs).build(), json, null);
  }

  /**
   * Delays the delivery until a time within ten years, by the clock of this machine. A time in the
   * past means now. Replaces {@link #delay}.
   */
  public Message at(Instant time) {
    if (Objects.requireNonNull(time, "at").isAfter(Instant.now().plus(TEN_YEARS))) {
      throw new IllegalArgumentException("at must be within ten years, but is " + time);
    }
    return new Message(queue, fields.toBuilder().clearDelayMs().build(), json, time);
  }

  /**
   * Sets for how long the message can be delivered once its delay has ended: up to ten years, or
   * zero for no expiry. By default, the queue's {@link Settings#ttl} applies.
   */
  public Message ttl(Duration ttl) {
    return with(fields.toBuilder().setTtlMs(millis("ttl", ttl)));
  }

  /**
   * Sets a key of up to 128 bytes that identifies unfinished work, also for {@link
   * VezClient#lookup} and {@link VezClient#cancel}. Only one unfinished message of a queue and
   * tenant can hold it.
   */
  public Message uniqueKey(String key) {
    return with(fields.toBuilder().setUniqueKey(Arguments.text("uniqueKey", key)));
  }

  /** Says what happens if the {@link #uniqueKey} is held. By default, the publish fails. */
  public Message onConflict(OnConflict action) {
    String name = "ON_CONFLICT_" + Objects.requireNonNull(action, "onConflict").name();
    return with(fields.toBuilder().setOnConflict(dev.vez.protos.vez.v1.OnConflict.valueOf(name)));
  }

  /**
   * Says whether the message can be looked up and cancelled by its ID. That costs throughput, so
   * the default is false. {@link #keep} and {@link #uniqueKey} imply true.
   */
  public Message handle(boolean isWanted) {
    return with(fields.toBuilder().setHandle(isWanted));
  }

  /**
   * With {@link OnConflict#REPLACE}: however often messages replace each other, the delay ends at
   * the latest this long after the first of them was accepted. Up to ten years; by default no
   * limit.
   */
  public Message maxDelay(Duration maxDelay) {
    return with(fields.toBuilder().setMaxDelayMs(millis("maxDelay", maxDelay)));
  }

  /**
   * Puts the message into a lane of its tenant, in up to 128 bytes. Lanes take turns, and have the
   * queue's {@link Settings#perLane} limits. A message that a job publishes inherits the job's
   * lane, unless it sets one; empty for none.
   */
  public Message lane(String lane) {
    return with(fields.toBuilder().setLane(Arguments.text("lane", lane)));
  }

  /**
   * Sets for how long {@link VezClient#lookup} returns the outcome and the result after the job has
   * ended, up to 7 days. Progress also requires it. Implies {@link #handle}.
   */
  public Message keep(Duration keep) {
    Arguments.upTo("keep", keep, Duration.ofDays(7), "7 days");
    return with(fields.toBuilder().setKeepMs(Arguments.millis(keep)));
  }

  /**
   * Makes the message a schedule with an interval of at least a second. A schedule needs a unique
   * key. Replaces {@link #cron}.
   */
  public Message every(Duration interval) {
    return schedule(Repeat.newBuilder().setEveryMs(secondOrMore("every", interval)));
  }

  /**
   * Makes the message a schedule with a cron expression of five fields. A schedule needs a unique
   * key. Replaces {@link #every}.
   */
  public Message cron(String expression, ZoneId zone) {
    Repeat.Builder repeat = Repeat.newBuilder().setCron(Arguments.text("cron", expression));
    return schedule(repeat.setZone(Objects.requireNonNull(zone, "zone").getId()));
  }

  /**
   * Delays each run of a schedule by a fixed offset below this duration, so that many schedules are
   * not due at once. At most a day, and at most the interval between runs; zero for none.
   */
  public Message jitter(Duration jitter) {
    Arguments.upTo("jitter", jitter, Duration.ofDays(1), "a day");
    if (jitter.isZero() && !fields.hasRepeat()) {
      return this;
    }
    Repeat.Builder repeat = fields.getRepeat().toBuilder().setJitterMs(Arguments.millis(jitter));
    return with(fields.toBuilder().setRepeat(repeat));
  }

  /**
   * Lets a schedule make up for the runs that it has missed within this time, in order and one at a
   * time. Up to ten years. With zero, the default, an outage leaves one run.
   */
  public Message catchUp(Duration window) {
    long millis = millis("catchUp", window);
    return millis == 0 && !fields.hasRepeat()
        ? this
        : with(fields.toBuilder().setRepeat(fields.getRepeat().toBuilder().setCatchUpMs(millis)));
  }

  /**
   * Validates the message, and returns its row for the outbox, with the current trace. {@link
   * VezClient#outboxRow} also applies a client's codec and headers.
   *
   * @throws IllegalArgumentException if the payload is invalid
   * @throws VezException if a field is too large, or options conflict
   */
  public OutboxRow outboxRow() {
    return withContext(GlobalTelemetry.INSTANCE.headers()).outboxRow(JsonCodec.DEFAULT);
  }

  OutboxRow outboxRow(JsonCodec codec) {
    return new OutboxRow(queue, withRelativeDelay().checked(codec).build());
  }

  private Message withRelativeDelay() {
    return deliverAt == null ? this : delay(Duration.between(Instant.now(), deliverAt));
  }

  private Message schedule(Repeat.Builder repeat) {
    repeat.setJitterMs(fields.getRepeat().getJitterMs());
    repeat.setCatchUpMs(fields.getRepeat().getCatchUpMs());
    return with(
        fields.toBuilder().setRepeat(repeat).setKeepMs(hasDefaultKeep() ? 0 : fields.getKeepMs()));
  }

  private boolean hasDefaultKeep() {
    JobType type = jobType();
    return type != null
        && type.keepSeconds() > 0
        && fields.getKeepMs() == type.keepSeconds() * 1_000L;
  }

  private static long secondOrMore(String name, Duration duration) {
    if (millis(name, duration) < 1_000) {
      throw new IllegalArgumentException(name + " must be at least 1 second, but is " + duration);
    }
    return millis(name, duration);
  }

  private Message with(NewMessage.Builder changed) {
    return new Message(queue, changed.build(), json, deliverAt);
  }

  private static long millis(String name, Duration duration) {
    Arguments.upTo(name, duration, TEN_YEARS, "ten years");
    return Arguments.millis(duration);
  }

  /** Returns the message as it is sent, except for the delay until {@link #deliveryTime}. */
  NewMessage encode(JsonCodec codec) {
    checkSchedule();
    if (json == null) {
      return fields;
    }
    NewMessage.Builder encoded = fields.toBuilder();
    JobType type = jobType();
    if (type != null
        && type.ttlSeconds() != 0
        && !fields.hasTtlMs()
        && fields.getBatchTimeoutMs() == 0) {
      encoded.setTtlMs(millis("ttlSeconds", Duration.ofSeconds(type.ttlSeconds())));
    }
    if (fields.getHeadersMap().keySet().stream().noneMatch("content-type"::equalsIgnoreCase)) {
      encoded.putHeaders("content-type", "application/json");
    }
    encoded.setPayload(Payloads.encode("payload", json, codec));
    if (type != null) {
      Payloads.checkRoundTrip(json, encoded.getPayload(), codec);
    }
    return encoded.build();
  }

  static Message encoded(String queue, NewMessage fields) {
    return new Message(queue, fields, null, null);
  }

  /**
   * Returns the message with the lane that the broker gives it if a job of this lane publishes it.
   */
  Message inheriting(String lane) {
    return fields.hasLane() || lane.isEmpty() ? this : lane(lane);
  }

  /** Encodes and checks all messages, so that none is sent if one of them is invalid. */
  static List<Message> checked(List<Message> messages, JsonCodec codec) {
    if (messages.size() == 1) {
      return messages; // The broker checks it.
    }
    return List.copyOf(messages).stream()
        .map(each -> new Message(each.queue, each.checked(codec).build(), null, each.deliverAt))
        .toList();
  }

  NewMessage.Builder checked(JsonCodec codec) {
    checkOnConflict();
    NewMessage encoded = encode(codec);
    checkSize("tenant", "bytes", encoded.getTenantBytes().size(), KEY_BYTES_MAX);
    checkSize("uniqueKey", "bytes", encoded.getUniqueKeyBytes().size(), KEY_BYTES_MAX);
    checkSize("lane", "bytes", encoded.getLaneBytes().size(), KEY_BYTES_MAX);
    checkSize("idempotencyKey", "bytes", encoded.getIdempotencyKeyBytes().size(), KEY_BYTES_MAX);
    checkSize("headers", "entries", encoded.getHeadersCount(), HEADERS_MAX);
    checkSize("limits", "entries", encoded.getLimitsCount(), LIMITS_MAX);
    return encoded.toBuilder();
  }

  private void checkSchedule() {
    Repeat repeat = fields.getRepeat();
    if (!fields.hasRepeat()) {
      return;
    }
    if (repeat.getCron().isEmpty() && repeat.getEveryMs() == 0) {
      throw new IllegalArgumentException(
          (repeat.getCatchUpMs() > 0 ? "catchUp" : "jitter")
              + " is only for a schedule. Add cron or every");
    } else if (repeat.getCron().isEmpty() && repeat.getJitterMs() > repeat.getEveryMs()) {
      throw new IllegalArgumentException(
          "jitter must be at most the interval, but is " + Duration.ofMillis(repeat.getJitterMs()));
    } else if (fields.getUniqueKey().isEmpty()) {
      throw new IllegalArgumentException("uniqueKey is required for a schedule");
    }
  }

  private void checkOnConflict() {
    boolean hasKey = !fields.getUniqueKey().isEmpty();
    String problem =
        switch (fields.getOnConflict()) {
          case ON_CONFLICT_SKIP ->
              fields.hasRepeat() ? "a schedule cannot use OnConflict.SKIP" : null;
          case ON_CONFLICT_REPLACE ->
              fields.getBatchTimeoutMs() > 0 ? "a batch cannot use OnConflict.REPLACE" : null;
          case ON_CONFLICT_FAIL, UNRECOGNIZED -> null;
        };
    if (!hasKey && fields.getOnConflict() != ON_CONFLICT_FAIL) {
      problem = "onConflict requires a uniqueKey";
    } else if (hasKey
        && fields.getMaxDelayMs() > 0
        && fields.getOnConflict() != ON_CONFLICT_REPLACE) {
      problem = "maxDelay requires OnConflict.REPLACE";
    }
    if (problem != null) {
      throw VezException.invalid(problem);
    }
  }

  private static void checkSize(String name, String unit, int size, int max) {
    if (size > max) {
      throw VezException.invalid(
          "%s must have at most %d %s, but has %d".formatted(name, max, unit, size));
    }
  }

  /** Returns the message as it is sent by a job or in a batch, which determine its tenant. */
  NewMessage.Builder within(String tenant, JsonCodec codec) {
    if (!fields.getTenant().isEmpty() && !fields.getTenant().equals(tenant)) {
      throw new IllegalArgumentException(
          "tenant must be \"%s\", the tenant of the job or batch, but is \"%s\""
              .formatted(tenant, fields.getTenant()));
    }
    if (!fields.getIdempotencyKey().isEmpty()) {
      throw new IllegalArgumentException(
          "idempotencyKey is not allowed because a job or batch publishes each message exactly once. To skip unfinished work, use uniqueKey and onConflict");
    }
    return withRelativeDelay().checked(codec).setTenant(tenant);
  }

  /** Returns a copy that opens a batch. */
  Message followUp(Duration timeout) {
    if (!fields.getIdempotencyKey().isEmpty() || deliverAt != null) {
      throw new IllegalArgumentException(
          "followUp cannot set idempotencyKey or at. Use uniqueKey to prevent overlapping batches");
    }
    checkOnConflict(); // A random key would hide that the key is missing.
    String key =
        fields.getUniqueKey().isEmpty() ? UUID.randomUUID().toString() : fields.getUniqueKey();
    return with(
        fields.toBuilder().setUniqueKey(key).setBatchTimeoutMs(secondOrMore("timeout", timeout)));
  }

  /**
   * Adds the headers that the message lacks. A schedule gets none, because it outlives their
   * context.
   */
  Message withContext(Map<String, String> headers) {
    return headers.isEmpty() || fields.hasRepeat()
        ? this
        : with(fields.toBuilder().putAllHeaders(headers).putAllHeaders(fields.getHeadersMap()));
  }

  String typeName() {
    return fields.getType();
  }

  String tenantName() {
    return fields.getTenant();
  }

  @Nullable Instant deliveryTime() {
    return deliverAt;
  }

  /** Messages are equal if all their fields are. Payloads that are objects use their equals. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Message that
        && queue.equals(that.queue)
        && fields.equals(that.fields)
        && Objects.equals(json, that.json)
        && Objects.equals(deliverAt, that.deliverAt);
  }

  @Override
  public int hashCode() {
    return Objects.hash(queue, fields, json, deliverAt);
  }

  /** Describes all fields, including the payload. */
  @Override
  public String toString() {
    return "Message[%s: %s%s%s]"
        .formatted(
            queue,
            json == null ? "" : json + " ",
            deliverAt == null ? "" : "at " + deliverAt + " ",
            fields.toString().strip().replaceAll("\\s*\n\\s*", " "));
  }
}
