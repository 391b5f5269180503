package dev.vez.simulation.workload;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RetryKey;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.simulation.audit.FailurePlan;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A message as sent by a producer. Headers and body are derived from its number, so that a receiver
 * can detect any change.
 *
 * @param number unique in the run
 * @param queue the queue
 * @param flow that the script or the tenant should give it
 * @param amounts that it should take from each shared limit
 * @param failure the script's decision on failed attempts
 * @param isPoison whether the scripts fail on this message
 * @param isEndless whether they fail by an endless loop
 * @param size of the body in bytes, {@link #SIZE_MIN} or greater
 * @param idempotencyKey identifies duplicates, empty for none. With {@link #RETRY_PREFIX}, it is
 *     sent as a retry key
 * @param publication when it should be delivered, and which earlier message it replaces
 * @param tenant that the producer names, empty for none
 * @param limits the amounts that the producer gives
 */
record SentMessage(
    long number,
    QueuePlan queue,
    FlowPlan flow,
    List<LimitAmount> amounts,
    FailurePlan failure,
    boolean isPoison,
    boolean isEndless,
    int size,
    String idempotencyKey,
    Publication.Message publication,
    String tenant,
    Map<String, Integer> limits) {

  /** The body contains at least the number and the size. */
  static final int SIZE_MIN = 12;

  /** Followed by a number, which determines the retry key and the position. */
  static final String RETRY_PREFIX = "retry-";

  /** Messages share a retry key, so that the broker has to update its pages. */
  private static final int RETRY_POSITIONS = 100;

  private static final long RETRY_WINDOW_MILLIS = 1_000;
  private static final String NUMBER = "number";

  /** Returns the choice of the queue's script, or the broker's defaults if the script fails. */
  FlowPlan chosen() {
    return isPoison && queue.hasScript()
        ? new FlowPlan(EnqueueHookOutput.DEFAULT_TENANT, 1, List.of())
        : flow;
  }

  /** Returns the limits that the queue's script chooses, or none if it fails. */
  List<LimitAmount> chosenAmounts() {
    return isPoison && queue.hasScript() ? List.of() : amounts;
  }

  /**
   * Returns the script's decision on failed attempts; null if there is no such script or it fails.
   */
  @Nullable FailurePlan chosenFailure() {
    return queue.hasFailureScript() && !isPoison ? failure : null;
  }

  /** Returns the same message with a new number. */
  SentMessage again(long newNumber) {
    return new SentMessage(
        newNumber,
        queue,
        flow,
        amounts,
        failure,
        isPoison,
        isEndless,
        size,
        idempotencyKey,
        publication,
        tenant,
        limits);
  }

  /** Returns the request. It omits what the broker should fill in. */
  PublishInput toInput(long origin, @Nullable PublishSequence stream) {
    TenantPlan plan = queue.tenants();
    long delayOfQueue = plan == null ? 0 : plan.delayMillis();
    MessageContent content = MessageContent.of(headers(), body()).withLimits(limits);
    if (!lane().isEmpty() && !isLaneOfScript()) {
      content = content.withLane(lane());
    }
    boolean hasRetryKey = idempotencyKey.startsWith(RETRY_PREFIX);
    PublishInput.Message message =
        new PublishInput.Message(
            tenant.isEmpty() || tenant.equals(TenantPlan.BOUND_TENANT)
                ? content
                : content.withRequestedTenant(tenant),
            hasRetryKey ? "" : idempotencyKey,
            new PublishOptions(
                publication.delayMillis() == delayOfQueue
                    ? PublishOptions.UNSET
                    : publication.delayMillis(),
                publication.ttlMillis(),
                publication.uniqueKey(),
                publication.maxDelayMillis()));
    PublishInput input = new PublishInput(queue.name(), List.of(message), origin, stream);
    if (hasRetryKey) {
      int first = Integer.parseInt(idempotencyKey.substring(RETRY_PREFIX.length()));
      input =
          input.with(
              new RetryKey(
                  RETRY_PREFIX + first / RETRY_POSITIONS,
                  RETRY_WINDOW_MILLIS,
                  List.of(first % RETRY_POSITIONS)));
    }
    return isBound() ? input.boundTo(TenantPlan.BOUND_TENANT) : input;
  }

  private String lane() {
    return queue.laneOf(number);
  }

  private boolean isLaneOfScript() {
    return queue.hasScript() && !isPoison && number % 2 == 0;
  }

  boolean isBound() {
    return !tenant.isEmpty() && flow.tenant().equals(TenantPlan.BOUND_TENANT);
  }

  /** Returns its idempotency key for the auditor, equal for all messages that are duplicates. */
  String auditedIdempotencyKey() {
    TenantPlan plan = queue.tenants();
    return audited(
        plan != null && plan.sharesIdempotencyKeys() && !isBound() ? "" : tenant, idempotencyKey);
  }

  /** Returns its options for the auditor, to which names are unique in a queue. */
  Publication.Message auditedPublication() {
    return new Publication.Message(
        publication.delayMillis(),
        publication.ttlMillis(),
        audited(tenant, publication.uniqueKey()),
        publication.maxDelayMillis());
  }

  static String audited(String tenant, String name) {
    return tenant.isEmpty() || name.isEmpty() ? name : tenant + "/" + name;
  }

  Map<String, String> headers() {
    // Sorted, since the iteration order of Map.of differs between processes.
    Map<String, String> headers = new TreeMap<>();
    headers.put(NUMBER, Long.toString(number));
    headers.put(Scripts.KEY, flow.tenant());
    headers.put(Scripts.WEIGHT, Integer.toString(flow.weight()));
    if (!lane().isEmpty() && isLaneOfScript()) {
      headers.put(Scripts.LANE, lane());
    }
    if (failure.delayMillis() != 0) {
      headers.put(Scripts.DELAY, Long.toString(failure.delayMillis()));
    }
    if (failure.deadFromAttempts() > 0) {
      headers.put(Scripts.DEAD_FROM, Integer.toString(failure.deadFromAttempts()));
    }
    String paused = failure.paused();
    if (paused != null) {
      headers.put(Scripts.PAUSED, paused);
    }
    if (!amounts.isEmpty()) {
      headers.put(Scripts.THROTTLE, joined(LimitAmount::sharedLimit));
    }
    if (amounts.stream().anyMatch(each -> each.amount() > 1)) {
      headers.put(Scripts.AMOUNTS, joined(each -> Long.toString(each.amount())));
    }
    if (isPoison) {
      headers.put(Scripts.POISON, isEndless ? Scripts.ENDLESS : "");
    }
    return headers;
  }

  private String joined(Function<LimitAmount, String> part) {
    return amounts.stream().map(part).collect(Collectors.joining(Scripts.SEPARATOR));
  }

  Bytes body() {
    ByteBuffer body = ByteBuffer.allocate(size).putLong(number).putInt(size);
    while (body.hasRemaining()) {
      body.put(filler(number, body.position()));
    }
    return Bytes.wrap(body.array());
  }

  /** Returns the number of a message, or 0 if the message was changed. */
  static long numberOf(MessageContent content) {
    Map<String, String> headers = content.headers();
    Bytes body = content.payload();
    if (body.size() < SIZE_MIN) {
      return 0;
    }
    ByteBuffer buffer = body.asByteBuffer();
    long number = buffer.getLong();
    if (buffer.getInt() != body.size()
        || !Long.toString(number).equals(headers.get(NUMBER))
        || !headers.containsKey(Scripts.KEY)
        || !headers.containsKey(Scripts.WEIGHT)) {
      return 0;
    }
    for (int i = SIZE_MIN; i < body.size(); i++) {
      if (body.at(i) != filler(number, i)) {
        return 0;
      }
    }
    return number;
  }

  private static byte filler(long number, int position) {
    return (byte) (number * 31 + position);
  }
}
