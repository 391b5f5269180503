package dev.vez.simulation.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tenants that fill two queues with all kinds of records, are erased, and return. Another tenant
 * stays in the same queues, and workers continue meanwhile. The ledgers check the log entries.
 */
final class LeavingTenants {

  private static final String PLAIN = RunFacts.ERASURE_QUEUES + "plain";
  private static final String SCRIPTED = RunFacts.ERASURE_QUEUES + "scripted";
  private static final List<String> QUEUES = List.of(PLAIN, SCRIPTED);
  private static final List<String> TENANTS =
      List.of(RunFacts.LEAVING + "a", RunFacts.LEAVING + "b");

  /** The tenant that the script chooses for some messages of all leaving tenants. */
  private static final String POOL = RunFacts.LEAVING + "pool";

  private static final String STAYING = "staying";
  private static final long LEASE_MILLIS = 2_000;
  private static final long PAUSE_MICROS_MAX = 600_000;

  private final World world;
  private final ShortCalls calls;
  private final Scenario scenario;
  private final Set<String> created = new TreeSet<>();

  /** The tenants whose producers have stopped until an erasure succeeds. */
  private final Set<String> leaving = new TreeSet<>();

  private boolean isDraining;

  LeavingTenants(World world, ClusterView cluster, Scenario scenario) {
    this.world = world;
    this.calls = new ShortCalls(world, cluster);
    this.scenario = scenario;
  }

  /** Whether other consumers must leave a queue to this client. */
  static boolean owns(String queue) {
    return queue.startsWith(RunFacts.ERASURE_QUEUES);
  }

  /** Continues until faults end. */
  void start() {
    if (scenario.has(Feature.ERASURES)) {
      world.afterMicros(
          chance().between(1, PAUSE_MICROS_MAX),
          () -> {
            if (!world.faults().areOver()) {
              act();
              start();
            }
          });
    }
  }

  /** Erases all leaving tenants and empties the queues. Returns whether the erasures have ended. */
  boolean drain(List<QueueSummary> queues) {
    if (scenario.has(Feature.ERASURES) && !isDraining) {
      isDraining = true;
      leaving.addAll(TENANTS);
    }
    leaving.forEach(this::erase);
    for (QueueSummary queue : queues) {
      if (owns(queue.name()) && queue.depth() > 0) {
        calls.receive(queue.name(), this::work);
      }
    }
    return leaving.isEmpty();
  }

  private void act() {
    String queue = chance().any(QUEUES);
    if (!created.contains(queue)) {
      create(queue);
      return;
    }
    if (chance().percent(40)) {
      calls.receive(queue, this::work);
    }
    if (chance().percent(30)) {
      publish(queue, STAYING);
    }
    String tenant = chance().any(TENANTS);
    int dice = chance().between(0, 99);
    if (leaving.contains(tenant) || dice < 10) {
      leaving.add(tenant);
      erase(tenant);
    } else if (dice < 18) {
      var change =
          SettingsChange.override(Target.ofTenant(queue, tenant), Settings.of(Setting.WEIGHT, 2L));
      calls.call(node -> node.settings().change(change, false), _ -> {});
    } else if (dice < 26) {
      String lane = anyLane();
      long millis = chance().between(1L, 8_000L);
      calls.call(node -> node.maintenance().pause(queue, tenant, lane, millis), _ -> {});
    } else {
      publish(queue, tenant);
    }
  }

  private void create(String queue) {
    Settings settings =
        Settings.of(Setting.MAX_ATTEMPTS, 2L)
            .with(Setting.ON_ENQUEUE, queue.equals(SCRIPTED) ? Scripts.BY_HEADERS : "")
            .with(Setting.VISIBILITY_TIMEOUT, LEASE_MILLIS);
    SettingsChange change = SettingsChange.declare(Target.ofQueue(queue), settings);
    calls.call(node -> node.settings().change(change, false), _ -> created.add(queue));
  }

  private void erase(String tenant) {
    calls.call(node -> node.maintenance().eraseTenant(tenant), _ -> leaving.remove(tenant));
  }

  private void publish(String queue, String tenant) {
    List<PublishInput.Message> messages = new ArrayList<>();
    for (int i = chance().skewed(1, 8); i > 0; i--) {
      String chosen = !tenant.equals(STAYING) && chance().percent(50) ? POOL : tenant;
      long number = world.nextNumber();
      MessageContent content =
          MessageContent.of(Map.of(Scripts.KEY, chosen), bytes("job " + number))
              .withRequestedTenant(tenant)
              .withLane(anyLane());
      messages.add(
          chance().percent(30)
              ? new PublishInput.Message(content, "key" + number)
              : new PublishInput.Message(content, "", drawOptions(tenant, "key" + number)));
    }
    PublishInput input = new PublishInput(queue, messages, world.nextNumber(), null);
    calls.call(node -> node.messaging().publish(input), _ -> {});
  }

  /** The staying tenant has no schedules and batches, which would never end. */
  private PublishOptions drawOptions(String tenant, String key) {
    PublishOptions keyed = PublishOptions.NONE.withKey(key, OnConflict.FAIL);
    return switch (chance().between(tenant.equals(STAYING) ? 2 : 0, 5)) {
      case 0 -> keyed.with(0, Recurrence.every(3_000));
      case 1 -> keyed.withBatch(null, chance().between(50L, 8_000L));
      case 2 -> new PublishOptions(chance().between(1L, 8_000L), PublishOptions.UNSET, "", 0);
      case 3 -> PublishOptions.NONE;
      default -> keyed.with(chance().between(1L, 8_000L), null);
    };
  }

  /** Errors and results name their tenant, so that the scan of the store finds them. */
  private void work(Delivery job) {
    String tenant = job.content().requestedTenant();
    LeasedMessage lease = new LeasedMessage(job.message().id(), job.lease());
    boolean isCalm = world.faults().areOver();
    Settlement settlement =
        !isCalm && chance().percent(50)
            ? new Settlement.Nack(lease, tenant)
            : new Settlement.Ack(
                lease, new WorkReport(WorkReport.UNKNOWN, List.of(), bytes(tenant)));
    SettleInput input = SettleInput.of(job.queue(), settlement);
    world.afterMicros(
        isCalm ? 0 : chance().between(0, 1_500 * LEASE_MILLIS),
        () ->
            calls.call(node -> node.messaging().settle(input).thenApply(Result::single), _ -> {}));
  }

  private String anyLane() {
    return chance().percent(60) ? "" : QueuePlan.laneName(chance().between(0, 2));
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(UTF_8));
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
