package dev.vez.simulation.workload;

import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.NamedGroup;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.cluster.SimulatedCluster;
import dev.vez.simulation.world.FaultKind;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Until faults end, moves groups and delays {@code default} on single nodes. It also creates and
 * deletes a temporary group, while clients create, fill and delete queues with that group's names.
 */
final class GroupOperator {

  private static final String GROUP = "temporary";
  private static final List<String> QUEUES =
      List.of(RunFacts.TEMPORARY + "a", RunFacts.TEMPORARY + "b");
  private static final long DELAY_MILLIS_MAX = 12_000;

  /** Calls within this time race each other. */
  private static final long RACE_MICROS_MAX = 100_000;

  private final World world;
  private final SimulatedCluster cluster;
  private final GroupPlan plan;
  private final int nodes;
  private final SeededRandom chance;
  private final ShortCalls admin;

  GroupOperator(World world, SimulatedCluster cluster, GroupPlan plan) {
    this.world = world;
    this.cluster = cluster;
    this.plan = plan;
    nodes = plan.parts().getFirst().nodes();
    chance = world.chance();
    admin = callsFor("");
  }

  void start() {
    repeat(plan.churnEveryMillis(), this::churn);
    repeat(plan.moveEveryMillis(), this::move);
    repeat(
        plan.delayEveryMillis(),
        () -> cluster.delayDefault(chance.between(1, nodes), chance.between(1, DELAY_MILLIS_MAX)));
  }

  private void repeat(long everyMillis, Runnable action) {
    if (everyMillis > 0) {
      world.afterMicros(
          chance.between(1, TimeUnit.MILLISECONDS.toMicros(everyMillis)),
          () -> {
            if (!world.faults().areOver()) {
              action.run();
              repeat(everyMillis, action);
            }
          });
    }
  }

  private void move() {
    List<NamedGroup> groups = world.groups().directory().groups();
    admin.call(
        node -> node.groups().move(chance.any(groups).name(), drawNodes()),
        _ -> world.faults().count(FaultKind.GROUP_MOVED));
  }

  private List<Long> drawNodes() {
    return LongStream.generate(() -> chance.between(1, nodes))
        .distinct()
        .limit(nodes == 5 && chance.percent(20) ? 5 : 3)
        .boxed()
        .toList();
  }

  private void churn() {
    String queue = chance.any(QUEUES);
    NamePatterns patterns = NamePatterns.ofQueues(queue);
    switch (chance.between(0, 7)) {
      case 0, 1 ->
          admin.call(
              node ->
                  node.groups()
                      .create(
                          GROUP,
                          patterns,
                          nodes > 2 && chance.percent(50) ? drawNodes() : List.of()),
              _ -> {});
      case 2 -> admin.call(node -> node.groups().addPatterns(GROUP, patterns), _ -> {});
      case 3, 4 -> {
        GroupId owner = world.groups().ownerOf(queue);
        admin.call(
            node ->
                node.groups()
                    .delete(owner.isPerQueue() ? owner.name() : GROUP, /* isForced= */ false),
            _ -> world.faults().count(FaultKind.GROUP_DELETED));
      }
      default -> {
        QUEUES.forEach(
            each -> callsFor(each).call(node -> node.admin().deleteQueue(each), _ -> {}));
        return;
      }
    }
    if (chance.percent(50)) {
      world.afterMicros(chance.skewed(0, RACE_MICROS_MAX), () -> use(queue));
    }
  }

  private void use(String queue) {
    ShortCalls calls = callsFor(queue);
    SettingsChange creation =
        SettingsChange.of(
            Target.ofQueue(queue),
            SettingsChange.Mode.CREATE,
            Settings.of(Setting.VISIBILITY_TIMEOUT, 5_000));
    // The audits tell messages apart by their payloads.
    long number = world.nextNumber();
    PublishInput.Message message =
        new PublishInput.Message(
            MessageContent.of(
                Map.of(),
                Bytes.wrap(ByteBuffer.allocate(SentMessage.SIZE_MIN).putLong(number).array())),
            "",
            new PublishOptions(PublishOptions.UNSET, 0, "", 0));
    calls.ask(
        node -> node.settings().change(creation, false),
        _ ->
            calls.call(
                node ->
                    node.messaging()
                        .publish(new PublishInput(queue, List.of(message), number, null)),
                _ -> {}));
  }

  private ShortCalls callsFor(String queue) {
    return new ShortCalls(world, new ClusterView(world, cluster, queue));
  }
}
