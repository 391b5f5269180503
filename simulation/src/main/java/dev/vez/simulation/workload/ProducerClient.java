package dev.vez.simulation.workload;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.Publication;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.Purge;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.FailurePlan;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.FaultKind;
import dev.vez.simulation.world.Faults;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages in bursts and with pauses. A message that was not accepted is sent again as a new
 * message, so it can arrive twice, as with any retry. A message with an idempotency key is repeated
 * with the same key if its outcome is unknown, and sometimes even if the outcome is known. In some
 * runs, there are messages with a delay, an expiry or a unique key. Producers share the keys. In
 * some queues without a script, messages have tenants and limits.
 */
final class ProducerClient {

  private static final int RETRY_PERCENT = 50;

  /** Share of throttled messages among those whose tenant has shared limits. */
  private static final int THROTTLED_PERCENT = 85;

  private static final long RETRY_MICROS_MAX = 1_000_000;

  /** Share of messages with an idempotency key that are repeated regardless of the answer. */
  private static final int REPEAT_PERCENT = 30;

  private static final long REPEAT_MICROS_MAX = 20_000_000;
  private static final int BURST_MAX = 60;
  private static final long DELAY_MILLIS_MAX = 30_000;

  /** Share of failures after which a tenant or limit pauses, if messages use shared limits. */
  private static final int PAUSE_PERCENT = 30;

  private static final long PAUSE_MILLIS_MAX = 10_000;
  private static final long LONG_PAUSE_MILLIS = 3_600_000;

  /** Share of requests that are unusual, among those that can be, in runs with that feature. */
  private static final int UNUSUAL_PERCENT = 15;

  private static final int AMOUNT_MAX = 40;

  /** Share of messages with a delay, an expiry or a unique key, in runs that have them. */
  private static final int SCHEDULED_PERCENT = 40;

  private static final long SCHEDULE_MILLIS_MAX = 20_000;
  private static final int NAMES = 5;
  private static final int CANCEL_PERCENT = 10;
  private static final int PURGE_PERCENT = 20;

  /** Share of messages that omit a required tenant, and of those that name a forbidden limit. */
  private static final int MISTAKE_PERCENT = 2;

  /**
   * Share of messages with an idempotency key that take the key of an earlier message of any
   * tenant.
   */
  private static final int SAME_KEY_PERCENT = 15;

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final Scenario scenario;

  /** A connection has one API key, so the bound key has its own. */
  private final Link ofAnyTenant = new Link();

  private final Link ofBoundKey = new Link();

  /** The idempotency key of the last message with one, by queue. */
  private final Map<String, String> lastKeys = new HashMap<>();

  private int left;

  ProducerClient(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.scenario = scenario;
    this.left = scenario.messagesMax() / scenario.producers();
  }

  /** Sends until faults end or all messages are sent. */
  void start() {
    long burst = chance().oneIn(5) ? chance().between(2, BURST_MAX) : 1;
    world.afterMicros(
        chance().between(0, burst * scenario.sendEveryMicros()),
        () -> {
          if (!world.faults().areOver() && left > 0) {
            if (burst > 1 && scenario.hasSchedules() && scenario.hasMaintenance()) {
              purgeSometimes(chance().any(scenario.queues()));
            }
            for (int i = 0; i < burst; i++) {
              send(chance().any(scenario.queues()));
            }
            if (scenario.hasSchedules() && chance().percent(CANCEL_PERCENT)) {
              cancel(chance().any(scenario.queues()));
            }
            start();
          }
        });
  }

  /** Removes all messages, so that the burst replaces some of them meanwhile. */
  private void purgeSometimes(QueuePlan queue) {
    Endpoint node = chance().percent(PURGE_PERCENT) ? cluster.nodeToCall() : null;
    if (node != null) {
      gateway.purge(new Connection(world, node), new Purge(queue.name(), null, 0));
    }
  }

  private void send(QueuePlan queue) {
    Faults faults = world.faults();
    boolean isPoison = faults.strikesPercent(faults.rates().hookFailurePercent());
    boolean isEndless = isPoison && chance().percent(40);
    if (isPoison && queue.hasScript()) {
      faults.count(isEndless ? FaultKind.RUNAWAY_SCRIPT : FaultKind.HOOK_FAILURE);
    }
    FlowPlan flow = chance().any(queue.flows());
    boolean isThrottled = !flow.sharedLimits().isEmpty() && chance().percent(THROTTLED_PERCENT);
    List<LimitAmount> amounts = isThrottled ? drawAmounts(flow.sharedLimits()) : List.of();
    TenantPlan plan = queue.tenants();
    String tenant = plan == null ? "" : flow.tenant();
    Map<String, Integer> limits = Map.of();
    if (plan != null) {
      limits = plan.toSend(tenant, amounts);
      amounts = plan.expected(tenant, limits);
      // The broker must reject these. Otherwise their deliveries differ from the expected ones.
      if (plan.requiresTenant() && chance().percent(MISTAKE_PERCENT)) {
        tenant = "";
      } else if (chance().percent(MISTAKE_PERCENT)) {
        limits = Map.of("misspelled", 1);
      } else if (tenant.equals(TenantPlan.BOUND_TENANT) && isUnusual()) {
        tenant = queue.flows().getFirst().tenant();
      } else if (tenant.equals(TenantPlan.BOUND_TENANT) && isUnusual()) {
        limits = plan.voluntary().isEmpty() ? limits : Map.of(plan.voluntary().getFirst() + 1, 2);
      }
    }
    if (world.group() != GroupId.DEFAULT.number()
        && queue.hasScript()
        && chance().percent(MISTAKE_PERCENT)) {
      amounts = List.of(new LimitAmount("limit-of-default", 1));
    }
    long number = world.nextNumber();
    send(
        new SentMessage(
            number,
            queue,
            flow,
            amounts,
            queue.hasFailureScript() ? drawFailure(queue, amounts) : FailurePlan.NONE,
            isPoison,
            isEndless,
            chance().skewed(SentMessage.SIZE_MIN, scenario.bodyBytesMax()),
            chance().percent(scenario.keyedPercent()) ? drawIdempotencyKey(queue, number) : "",
            scenario.hasSchedules() && chance().percent(SCHEDULED_PERCENT)
                ? drawSchedule()
                : new Publication.Message(plan == null ? 0 : plan.delayMillis(), 0, "", 0),
            tenant,
            limits));
  }

  private String drawIdempotencyKey(QueuePlan queue, long number) {
    if (scenario.has(Feature.RETRY_KEYS) && chance().percent(50)) {
      return SentMessage.RETRY_PREFIX + number;
    }
    if (queue.tenants() == null || !chance().percent(SAME_KEY_PERCENT)) {
      lastKeys.put(queue.name(), "key-" + number);
    }
    return lastKeys.getOrDefault(queue.name(), "key-" + number);
  }

  private Publication.Message drawSchedule() {
    long delayMillis = chance().percent(60) ? chance().skewed(1L, SCHEDULE_MILLIS_MAX) : 0;
    String name = chance().percent(60) ? anyName() : "";
    return new Publication.Message(
        delayMillis,
        chance().percent(30) ? chance().skewed(1L, SCHEDULE_MILLIS_MAX) : 0,
        name,
        name.isEmpty() || chance().percent(50) ? 0 : delayMillis + chance().skewed(0L, 5_000L));
  }

  private String anyName() {
    return "name-" + chance().between(1, NAMES);
  }

  private void cancel(QueuePlan queue) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      String tenant = queue.tenants() == null ? "" : chance().any(queue.flows()).tenant();
      gateway.cancel(
          new Connection(world, node), queue.name(), tenant, List.of(anyName(), anyName()));
    }
  }

  private void send(SentMessage message) {
    Link link = linkOf(message);
    Connection current = link.connection;
    if (current == null || !current.isOpen() || chance().oneIn(100)) {
      Endpoint node = cluster.nodeToCall();
      if (node == null) {
        return;
      }
      current = new Connection(world, node);
      link.connection = current;
      link.stream = chance().percent(50) ? new PublishSequence() : null;
    }
    left--;
    gateway.publish(current, link.stream, message, answer -> onAnswer(message, answer));
    if (!message.idempotencyKey().isEmpty() && chance().percent(REPEAT_PERCENT)) {
      repeatLater(message, chance().skewed(0, REPEAT_MICROS_MAX));
    }
  }

  private static final class Link {
    @Nullable Connection connection;

    /** The stream on which the connection sends its messages; null if it makes calls. */
    @Nullable PublishSequence stream;
  }

  private Link linkOf(SentMessage message) {
    return message.isBound() ? ofBoundKey : ofAnyTenant;
  }

  private void repeatLater(SentMessage message, long micros) {
    world.afterMicros(
        micros,
        () -> {
          if (!world.faults().areOver() && left > 0) {
            send(message.again(world.nextNumber()));
          }
        });
  }

  /** Draws amounts, and shared limits that inherit from a pattern. */
  private List<LimitAmount> drawAmounts(List<String> sharedLimits) {
    if (!scenario.hasSharedLimits()) {
      return sharedLimits.stream().map(key -> new LimitAmount(key, 1)).toList();
    }
    List<LimitAmount> amounts = new ArrayList<>();
    boolean areAllOne = chance().percent(50);
    for (String key : sharedLimits) {
      if (chance().percent(70)) {
        amounts.add(new LimitAmount(key, areAllOne ? 1 : chance().skewed(1, AMOUNT_MAX)));
      }
      if (amounts.isEmpty() || chance().percent(50)) {
        String oneOfMany = Scenario.underPattern(key, chance().between(1, 3));
        amounts.add(new LimitAmount(oneOfMany, areAllOne ? 1 : chance().skewed(1, AMOUNT_MAX)));
      }
    }
    return amounts;
  }

  private boolean isUnusual() {
    return scenario.has(Feature.UNUSUAL_REQUESTS) && chance().percent(UNUSUAL_PERCENT);
  }

  private FailurePlan drawFailure(QueuePlan queue, List<LimitAmount> amounts) {
    if (isUnusual()) {
      // Only a restricted script gets a shorter pause than it asks for.
      return scenario.isRestricted(queue.name()) && !amounts.isEmpty() && chance().percent(10)
          ? new FailurePlan(LONG_PAUSE_MILLIS, 2, chance().any(amounts).sharedLimit())
          : new FailurePlan(FailurePlan.BACKOFF, chance().between(0, 6), null);
    }
    if (scenario.hasSharedLimits() && chance().percent(PAUSE_PERCENT)) {
      return new FailurePlan(
          chance().skewed(1L, PAUSE_MILLIS_MAX),
          chance().percent(50) ? chance().between(1, 4) : 0,
          amounts.isEmpty() || chance().percent(50)
              ? FailurePlan.TENANT
              : chance().any(amounts).sharedLimit());
    }
    return new FailurePlan(
        chance().percent(60) ? chance().skewed(1L, DELAY_MILLIS_MAX) : 0,
        chance().percent(50) ? chance().between(1, 4) : 0,
        null);
  }

  private void onAnswer(SentMessage message, AuditedAnswer answer) {
    if (answer != AuditedAnswer.ACCEPTED) {
      // Another node may accept the message.
      linkOf(message).connection = null;
    }
    if (answer == AuditedAnswer.UNKNOWN && !message.idempotencyKey().isEmpty()) {
      repeatLater(message, chance().between(0, RETRY_MICROS_MAX));
    } else if (answer != AuditedAnswer.ACCEPTED && left > 0 && chance().percent(RETRY_PERCENT)) {
      world.afterMicros(
          chance().between(0, RETRY_MICROS_MAX),
          () -> {
            if (!world.faults().areOver()) {
              send(message.queue());
            }
          });
    }
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
