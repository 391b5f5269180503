package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.TestNode;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueueMemoryLimitTest {

  /** Enough for four queues with their dead-letter queues. */
  private final TestNode node = new TestNode(new VirtualScheduler(), options(8 << 10));

  @BeforeEach
  void start() {
    node.start();
  }

  /** They could otherwise prevent all nodes from starting, by creating queues. */
  @Test
  void shouldLeaveMemoryToOthersIfAnAdminOfSomeQueuesCreatesMany() {
    node.accepted(create(new NewQueue("a.1", "", "", 0).restrictedTo("a")));
    node.accepted(create(new NewQueue("a.2", "", "", 0).restrictedTo("a")));
    assertTooMany(create(new NewQueue("a.3", "", "", 0).restrictedTo("a")));

    node.accepted(create(new NewQueue("b.1", "", "", 0).restrictedTo("b")));
    assertTooMany(create(new NewQueue("b.2", "", "", 0).restrictedTo("b")));
    node.createQueue("b.2");
    assertTooMany(create(new NewQueue("b.3", "", "", 0)));
    assertThat(node.rejected(create(new NewQueue("b.2", "", "", 0))))
        .isInstanceOf(Rejection.QueueAlreadyExists.class);

    node.accepted(node.services().admin().deleteQueue("b.1"));
    node.crashAndRestart();
    assertTooMany(create(new NewQueue("a.3", "", "", 0).restrictedTo("a")));
    node.createQueue("b.3");
  }

  @Test
  void shouldCountScriptsAlsoAfterARestart() {
    node.createQueue("orders", script(200));
    node.crashAndRestart();

    assertTooMany(create(new NewQueue("other", "", "", 0)));
    node.accepted(update(""));
    node.createQueue("other");
  }

  @Test
  void shouldAcceptAtTheLimitOnlyScriptsThatNeedNoMoreMemory() {
    node.createQueue("orders", script(200));
    String longer = script(300);

    assertTooMany(update(longer));
    node.accepted(update(script(199)));
    node.accepted(update(script(200)));
    assertTooMany(update(longer));
    // An admin of some queues must leave more to others.
    node.accepted(
        node.change(
            SettingsChange.declare(
                    Target.ofQueue("orders"), Settings.of(Setting.ON_ENQUEUE, script(199)))
                .restrictedTo("a")));
  }

  /** Otherwise, an admin of many such queues could use up the memory, because each has a share. */
  @Test
  void shouldLeaveHalfToOthersIfAnAdminOfSomeQueuesEnlargesThoseWithoutAClient() {
    TestNode larger = new TestNode(new VirtualScheduler(), options(32 << 10));
    larger.start();
    larger.hooks.deciding("x", _ -> new EnqueueHookOutput("key", 1, List.of()));
    for (int i = 0; i < 7; i++) {
      larger.createQueue("q" + i);
    }
    SettingsChange update =
        SettingsChange.declare(Target.ofQueue("q0"), Settings.of(Setting.ON_ENQUEUE, "x"));

    assertThat(larger.rejected(larger.change(update.restrictedTo("a"))))
        .isInstanceOfSatisfying(
            Rejection.ResourceExhausted.class,
            it -> assertThat(it.problem()).contains("within half of 32768"));
    larger.accepted(larger.services().admin().deleteQueue("q6"));
    larger.accepted(larger.change(update.restrictedTo("a")));
  }

  private String script(int length) {
    String script = "x".repeat(length);
    node.hooks.deciding(script, _ -> new EnqueueHookOutput("key", 1, List.of()));
    return script;
  }

  private CompletionStage<Result<String>> create(NewQueue queue) {
    return node.services().admin().createQueue(queue);
  }

  private CompletionStage<Result<SettingsAdmin.View>> update(String script) {
    return node.change(
        SettingsChange.declare(Target.ofQueue("orders"), Settings.of(Setting.ON_ENQUEUE, script)));
  }

  private <T> void assertTooMany(CompletionStage<Result<T>> call) {
    assertThat(node.rejected(call))
        .isInstanceOfSatisfying(
            Rejection.ResourceExhausted.class,
            it -> assertThat(it.limit()).isEqualTo("queue_bytes"));
  }

  private static EngineOptions options(long queueBytesMax) {
    EngineOptions usual = TestNode.OPTIONS;
    RequestLimits limits = usual.limits();
    return new EngineOptions(
        usual.group(),
        usual.payloadCacheBytesMax(),
        new RequestLimits(
            limits.messageBytesMax(),
            limits.headersMax(),
            limits.headerNameBytesMax(),
            limits.nameBytesMax(),
            limits.sharedLimitsMax(),
            limits.scriptBytesMax(),
            queueBytesMax,
            limits.tenantBytesMax()),
        usual.hooks(),
        usual.admin(),
        usual.initialSettings(),
        usual.messageCacheBytesMax(),
        usual.diskReserveBytes(),
        usual.drainMillis(),
        usual.newestMachineVersion());
  }
}
