package dev.vez.engine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;

/** The catalogue and the queues agree after every power loss. */
@PropertyDefaults(tries = 50)
class CatalogueCrashProperties {

  private static final int ROUNDS = 12;
  private static final int STEPS_PER_ROUND_MAX = 12;
  private static final int NAMES = 6;

  @Property
  void shouldNeverLetTheCatalogueAndTheGroupContradictEachOther(@ForAll long seed) {
    new Run(seed).run();
  }

  /** One run, chosen by its seed. */
  private static final class Run {

    private final SeededRandomSource chances;
    private final TestNode node;

    /**
     * Whether each queue exists according to the last answer. Missing if a later change may have
     * been made.
     */
    private final Map<String, Boolean> answered = new LinkedHashMap<>();

    private final Map<String, CompletableFuture<Result<String>>> creations = new LinkedHashMap<>();
    private final Map<String, CompletableFuture<Result<Done>>> deletions = new LinkedHashMap<>();
    private long nextTimeoutMillis = 1_000;

    Run(long seed) {
      chances = new SeededRandomSource(seed);
      node = new TestNode(new VirtualScheduler(new SeededRandomSource(seed + 1)), TestNode.OPTIONS);
    }

    void run() {
      node.start();
      for (int round = 0; round < ROUNDS; round++) {
        for (int step = upTo(STEPS_PER_ROUND_MAX); step > 0; step--) {
          for (int i = upTo(4); i > 0; i--) {
            act();
          }
          runSome();
          note();
        }
        crashAndRestart();
        assertAgreement();
      }
    }

    /** Runs some tasks. The disk may be slow meanwhile. */
    private void runSome() {
      if (upTo(2) == 0) {
        node.process().pause("group-sync");
      }
      for (int i = upTo(10); i > 0; i--) {
        node.scheduler.runOne();
      }
      if (upTo(2) == 0) {
        node.process().resume("group-sync");
      }
    }

    /**
     * Starts changes. There is only one change of a name at a time, so that its answer determines
     * whether the queue exists.
     */
    private void act() {
      String name = "q" + upTo(NAMES);
      if (creations.containsKey(name) || deletions.containsKey(name)) {
        return;
      }
      answered.remove(name);
      if (upTo(3) > 0) {
        NewQueue queue = new NewQueue(name, "", "", nextTimeoutMillis++);
        creations.put(name, node.services().admin().createQueue(queue).toCompletableFuture());
      } else {
        deletions.put(name, node.services().admin().deleteQueue(name).toCompletableFuture());
      }
    }

    private void note() {
      creations
          .entrySet()
          .removeIf(
              call ->
                  call.getValue().isDone()
                      && noted(
                          call.getKey(),
                          call.getValue().join(),
                          new Rejection.QueueAlreadyExists(call.getKey()),
                          true));
      deletions
          .entrySet()
          .removeIf(
              call ->
                  call.getValue().isDone()
                      && noted(
                          call.getKey(),
                          call.getValue().join(),
                          new Rejection.QueueNotFound(call.getKey()),
                          false));
    }

    /**
     * Records whether a queue exists after an answer. This is known even if the change was not
     * needed.
     */
    private boolean noted(String name, Result<?> result, Rejection whereNotNeeded, boolean exists) {
      if (result instanceof Result.Rejected<?>(var reason)) {
        assertThat(reason).isEqualTo(whereNotNeeded);
      }
      answered.put(name, exists);
      return true;
    }

    private void crashAndRestart() {
      node.crash(unsynced -> upTo(unsynced + 1));
      node.replaceProcess();
      creations.clear();
      deletions.clear();
      node.start();
      node.scheduler.runReady();
    }

    private Settings storedSettings(String queue) {
      return node.store()
          .image()
          .find(new RecordKey.OfSettings(Target.ofQueue(queue)))
          .map(record -> ((SettingsRecord) record).own())
          .orElse(Settings.NONE);
    }

    private void assertAgreement() {
      List<CatalogueRecord> catalogue =
          node.store().image().all(RecordKey.Type.CATALOGUE).stream()
              .map(CatalogueRecord.class::cast)
              .toList();
      assertThat(node.store().image().all(RecordKey.Type.QUEUE))
          .map(QueueRecord.class::cast)
          .containsExactlyInAnyOrderElementsOf(
              catalogue.stream()
                  .map(
                      each ->
                          new QueueRecord(
                              each.id(),
                              storedSettings(each.name()),
                              catalogue.stream()
                                  .filter(other -> other.name().equals(each.name() + ".dlq"))
                                  .map(CatalogueRecord::id)
                                  .findAny()
                                  .orElse(QueueId.NONE)))
                  .toList());
      Set<String> names = new HashSet<>(catalogue.stream().map(CatalogueRecord::name).toList());
      answered.forEach(
          (name, exists) -> assertThat(names.contains(name)).as(name).isEqualTo(exists));
      assertThat(node.scheduler.failures()).isEmpty();
    }

    private int upTo(int bound) {
      return (int) Long.remainderUnsigned(chances.nextLong(), bound);
    }
  }
}
