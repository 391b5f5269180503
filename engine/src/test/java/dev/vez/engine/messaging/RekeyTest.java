package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.SizeLimitedConsensusGroup;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.RekeyProgress;
import dev.vez.ports.api.ScriptPreview;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rekeying messages that are already in a queue, with the whole engine. */
class RekeyTest {

  private static final String QUEUE = "orders";
  private static final String GROUP_THREAD = "group-loop";

  private final TestNode node = TestNode.started();

  @BeforeEach
  void createQueue() {
    node.hooks.deciding("old", _ -> new EnqueueHookOutput("all", 1, List.of()));
    // The tenant is the first character of the header.
    node.hooks.deciding(
        "new",
        input -> {
          String header = input.headers().getOrDefault("header", "");
          if (header.startsWith("x")) {
            throw new IllegalArgumentException("no tenant");
          }
          return new EnqueueHookOutput(header.substring(0, 1), 2, List.of("api"));
        });
    node.createQueue(QUEUE, "old");
  }

  @Test
  void shouldApplyTheNewScriptToTheBacklog() {
    publish(300, "a", "b", "c");
    node.published(QUEUE, "x1");

    RekeyProgress done = rekey();

    assertThat(tenants()).isEqualTo(Map.of("a", 100, "b", 100, "c", 100, "all", 1));
    assertThat(done.changed()).isEqualTo(300);
    assertThat(done.failed()).isEqualTo(1);
    assertThat(done.failures())
        .singleElement()
        .satisfies(failure -> assertThat(failure.reason()).isNotEmpty());
  }

  /** Otherwise, they would keep the tenants from the old script. */
  @Test
  void shouldIncludeMessagesThatWaitForTheLog() {
    AtomicReference<String> key = new AtomicReference<>("old");
    node.hooks.deciding("changing", _ -> new EnqueueHookOutput(key.get(), 1, List.of()));
    update(QUEUE, "changing");
    node.process().pause(GROUP_THREAD);
    String[] messages = Collections.nCopies(300, "m").toArray(String[]::new);
    var batch = node.publishAll(QUEUE, 1, messages);
    node.scheduler.runUntil(() -> node.hooks.runs("changing") == 300);
    node.scheduler.runReady();
    key.set("new");
    var rekey = node.engine().maintenance().startRekey(QUEUE);
    node.process().resume(GROUP_THREAD);

    node.accepted(batch);
    node.accepted(rekey);
    node.scheduler.runUntil(() -> progress().isDone());

    assertThat(tenants()).isEqualTo(Map.of("new", 300));
  }

  @Test
  void shouldContinueAfterCrashes() {
    publish(600, "a", "b");
    update();
    RekeyProgress started = node.accepted(node.engine().maintenance().startRekey(QUEUE));
    assertThat(started.isDone()).isFalse();
    for (int i = 1; i < 4; i++) {
      MessageCursor before = nextToRekey();
      node.scheduler.runUntil(() -> !nextToRekey().equals(before));
      node.crashAndRestart();
    }

    node.scheduler.runUntil(() -> progress().isDone());

    assertThat(progress().id()).isEqualTo(started.id());
    assertThat(tenants()).isEqualTo(Map.of("a", 300, "b", 300));
  }

  private MessageCursor nextToRekey() {
    return node.store().image().all().stream()
        .filter(QueueRecord.class::isInstance)
        .flatMap(record -> ((QueueRecord) record).sweeps().stream())
        .map(Sweep::next)
        .findFirst()
        .orElse(MessageCursor.START);
  }

  @Test
  void shouldRekeyLeasedMessagesWhenTheyReturn() {
    publish(4, "a", "b");
    RecordingSink sink = node.consume(QUEUE, 2);
    node.scheduler.runReady();
    rekey();
    assertThat(tenants()).isEqualTo(Map.of("a", 1, "b", 1, "all", 2));

    sink.close();
    node.scheduler.advanceMillis(60_000);

    assertThat(tenants()).isEqualTo(Map.of("a", 2, "b", 2));
    RecordingSink again = node.consume(QUEUE, 10);
    node.scheduler.runReady();
    assertThat(again.deliveries()).hasSize(4);
  }

  /** The log of a cluster accepts the largest message and 1 MiB, which is 1,088 KiB or more. */
  @Test
  @Tag("extended")
  void shouldDivideLongNamesAmongEntries() {
    TestNode small = new TestNode();
    small.useConsensus(
        (group, applied, members) -> new SizeLimitedConsensusGroup(applied, 1_088 << 10));
    small.start();
    List<String> limits =
        IntStream.range(0, 16).mapToObj(i -> Character.toString('a' + i).repeat(1_024)).toList();
    small.hooks.deciding("old", _ -> new EnqueueHookOutput("all", 1, List.of()));
    small.hooks.deciding("long", _ -> new EnqueueHookOutput("new", 1, limits));
    List<String> queues = IntStream.range(0, 5).mapToObj(i -> "queue" + i).toList();
    for (String queue : queues) {
      small.createQueue(queue, "old");
      for (int i = 0; i < 100; i++) {
        small.published(queue, "message");
      }
      small.accepted(
          small.change(
              SettingsChange.override(
                  Target.ofQueue(queue), Settings.of(Setting.ON_ENQUEUE, "long"))));
    }

    queues.forEach(queue -> small.accepted(small.engine().maintenance().startRekey(queue)));

    for (String queue : queues) {
      small.scheduler.runUntil(
          () -> small.accepted(small.engine().maintenance().rekeyProgress(queue)).isDone());
      assertThat(small.accepted(small.engine().maintenance().rekeyProgress(queue)).changed())
          .isEqualTo(100);
    }
  }

  @Test
  void shouldRekeyMoreQueuesThanCanHoldAPageAtOnce() {
    List<String> queues = IntStream.range(0, 20).mapToObj(i -> "queue" + i).toList();
    for (String queue : queues) {
      node.createQueue(queue, "old");
      node.published(queue, "a");
      update(queue, "new");
    }

    for (String queue : queues) {
      RekeyProgress started = node.accepted(node.engine().maintenance().startRekey(queue));
      assertThat(started.id()).isNotEmpty();
    }

    for (String queue : queues) {
      node.scheduler.runUntil(
          () -> node.accepted(node.engine().maintenance().rekeyProgress(queue)).isDone());
      assertThat(node.stats(queue).tenants())
          .extracting(QueueStats.TenantStats::tenant)
          .containsExactly("a");
    }
  }

  /** Its scripts can be slow. */
  @Test
  void shouldNotLetTheQueuesOfOneClientDelayTheRekeysOfOthers() {
    AtomicInteger runs = new AtomicInteger();
    node.hooks.deciding(
        "tenant",
        _ -> {
          runs.incrementAndGet();
          return EnqueueHookOutput.DEFAULT;
        });
    List<String> queues = IntStream.range(0, 9).mapToObj(i -> "tenant" + i).toList();
    for (String queue : queues) {
      NewQueue plain = new NewQueue(queue, "old", "", 0);
      assertThat(node.accepted(node.engine().admin().createQueue(plain.restrictedTo("tenant"))))
          .isNotEmpty();
      for (int i = 0; i < 50; i++) {
        node.published(queue, "a");
      }
      update(queue, "tenant");
    }
    publish(1, "a");
    update();

    queues.forEach(queue -> node.engine().maintenance().startRekey(queue));
    RekeyProgress started = node.accepted(node.engine().maintenance().startRekey(QUEUE));
    node.scheduler.runUntil(() -> progress().isDone());

    assertThat(started.isDone()).isFalse();
    assertThat(runs).hasValueLessThan(4 * 50);
  }

  @Test
  void shouldShowTheAmountsThatAScriptWouldChange() {
    node.hooks.deciding(
        "estimate", _ -> new EnqueueHookOutput("all", 1, List.of("llm:tokens"), List.of(950)));
    node.createQueue("llm", "estimate");
    node.published("llm", "a");

    assertThat(
            node.accepted(node.engine().maintenance().previewScript("llm", "old", false))
                .previews())
        .extracting(ScriptPreview::present)
        .containsExactly(new EnqueueHookOutput("all", 1, List.of("llm:tokens"), List.of(950)));
  }

  @Test
  void shouldShowWhatAScriptWouldDecide() {
    publish(2, "a", "x");

    List<ScriptPreview> previews =
        node.accepted(node.engine().maintenance().previewScript(QUEUE, "new", false)).previews();

    assertThat(previews)
        .extracting(ScriptPreview::present)
        .containsOnly(new EnqueueHookOutput("all", 1, List.of()));
    assertThat(previews.getFirst().next()).isEqualTo(new EnqueueHookOutput("a", 2, List.of("api")));
    assertThat(previews.getLast().next()).isNull();
    assertThat(previews.getLast().error()).isNotEmpty();
    assertThat(tenants()).as("nothing has changed").isEqualTo(Map.of("all", 2));
    assertThat(node.rejected(node.engine().maintenance().previewScript(QUEUE, "invalid", false)))
        .isInstanceOf(Rejection.InvalidArgument.class);
  }

  @Test
  void shouldTryAScriptOnMessagesOfEachTenant() {
    node.createQueue("busy", "new");
    for (int i = 0; i < 150; i++) {
      node.published("busy", "a");
    }
    node.published("busy", "b");
    node.published("busy", "z");

    ScriptPreview.Sample sample =
        node.accepted(node.engine().maintenance().previewScript("busy", "old", false));

    assertThat(sample.depth()).isEqualTo(152);
    assertThat(sample.previews())
        .hasSizeBetween(30, ScriptPreview.MESSAGES_MAX)
        .extracting(preview -> preview.present().tenant())
        .contains("a", "b", "z");
  }

  /** Previews can take a second, if the script is slow. */
  @Test
  void shouldNotDelayOtherCallsUntilAPreviewIsComplete() {
    AtomicInteger runs = new AtomicInteger();
    node.hooks.deciding(
        "slow",
        _ -> {
          runs.incrementAndGet();
          return EnqueueHookOutput.DEFAULT;
        });
    publish(50, "a");
    CompletableFuture<Result<ScriptPreview.Sample>> preview =
        node.engine().maintenance().previewScript(QUEUE, "slow", false).toCompletableFuture();
    node.scheduler.runUntil(() -> runs.get() > 0);

    node.accepted(node.engine().settings().get(Target.ofQueue(QUEUE)));

    assertThat(preview).isNotDone();
    assertThat(node.accepted(preview).previews()).hasSize(50);
  }

  private RekeyProgress rekey() {
    update();
    RekeyProgress started = node.accepted(node.engine().maintenance().startRekey(QUEUE));
    node.scheduler.runUntil(() -> progress().isDone());
    assertThat(progress().id()).isEqualTo(started.id());
    return progress();
  }

  private void update() {
    update(QUEUE, "new");
  }

  private void update(String queue, String onEnqueueScript) {
    var _ =
        node.accepted(
            node.change(
                SettingsChange.override(
                    Target.ofQueue(queue), Settings.of(Setting.ON_ENQUEUE, onEnqueueScript))));
  }

  private RekeyProgress progress() {
    return node.accepted(node.engine().maintenance().rekeyProgress(QUEUE));
  }

  private void publish(int count, String... tenants) {
    for (int i = 0; i < count; i++) {
      node.published(QUEUE, tenants[i % tenants.length] + i);
    }
  }

  /** Number of messages of each tenant, whatever their state is. */
  private Map<String, Integer> tenants() {
    Map<String, Integer> tenants = new TreeMap<>();
    String token = "";
    do {
      var page =
          node.accepted(
              node.engine().maintenance().peek(new Peek(QUEUE, null, null, "", token, 100, false)));
      for (PeekedMessage each : page.messages()) {
        tenants.merge(each.tenant(), 1, Integer::sum);
      }
      token = page.nextPageToken();
    } while (!token.isEmpty());
    return tenants;
  }
}
