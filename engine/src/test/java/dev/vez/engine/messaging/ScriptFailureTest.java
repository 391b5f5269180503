package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.config.Target;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.hooks.HookOptions;
import dev.vez.engine.hooks.OnScriptError;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.ScriptStatus;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Messages whose on_enqueue script fails, and the effect on all others. */
class ScriptFailureTest {

  /**
   * Uses the body as the tenant and the shared limit. Raises an error if it begins with {@code
   * bad}; needs all steps and more if it begins with {@code endless}, half of them with {@code
   * heavy}.
   */
  private static final String SCRIPT = "by body";

  private final TestNode node = node(OnScriptError.REJECT);

  @Test
  void shouldRejectOnlyTheMessageForWhichTheScriptFails() {
    for (int i = 0; i < 10; i++) {
      assertThat(node.rejected(node.publish("q", "bad")))
          .isEqualTo(
              new Rejection.ScriptFailed("q", "the hook threw java.lang.IllegalArgumentException"));
    }

    node.published("q", "heavy");

    assertThat(tenants(node)).containsExactly("heavy");
    assertThat(node.telemetry.scriptFailures()).isEqualTo(10);
  }

  @Test
  void shouldUseDefaultsForFailuresOfSingleMessagesWhenConfigured() {
    TestNode lenient = node(OnScriptError.DEFAULT);

    lenient.published("q", "bad");
    lenient.published("q", "endless");
    lenient.published("q", "acme");

    assertThat(tenants(lenient)).containsExactlyInAnyOrder("default", "default", "acme");
  }

  @ParameterizedTest
  @EnumSource(OnScriptError.class)
  void shouldRejectMessagesIfTheScriptFailsForAllOfThem(OnScriptError onError) {
    TestNode chosen = node(onError);
    chosen.hooks.refusing(SCRIPT, "line 1: no configuration");
    for (int i = 0; i < 5; i++) {
      assertThat(chosen.rejected(chosen.publish("q", "acme")))
          .isEqualTo(new Rejection.ScriptFailed("q", "line 1: no configuration"));
    }
    assertThat(scripts(chosen, "q"))
        .containsExactly(
            new ScriptStatus("on_enqueue", ScriptStatus.State.BROKEN, "line 1: no configuration"));

    chosen.hooks.acceptingAgain(SCRIPT);
    chosen.published("q", "heavy");

    assertThat(scripts(chosen, "q"))
        .containsExactly(new ScriptStatus("on_enqueue", ScriptStatus.State.ACTIVE, ""));
  }

  @Test
  void shouldRunNoScriptWhenItStarts() {
    node.createQueue("other");
    node.hooks.refusing(SCRIPT, "took too long");
    long runs = node.hooks.runs(SCRIPT);
    long compilations = node.hooks.compilations();

    node.crashAndRestart();
    node.published("other", "m");

    assertThat(node.hooks.compilations()).isEqualTo(compilations);
    assertThat(node.hooks.runs(SCRIPT)).isEqualTo(runs);
    assertThat(scripts(node, "q"))
        .as("found out when somebody asks, without any message")
        .containsExactly(
            new ScriptStatus("on_enqueue", ScriptStatus.State.BROKEN, "took too long"));
  }

  @Test
  void shouldStartWithAScriptThatNoLongerCompiles() {
    node.hooks.forgetting(SCRIPT);
    node.crashAndRestart();

    assertThat(node.rejected(node.publish("q", "acme")))
        .isInstanceOfSatisfying(
            Rejection.ScriptFailed.class,
            it -> assertThat(it.reason()).startsWith("the script does not compile: line 1"));
    assertThat(scripts(node, "q").getFirst().state()).isEqualTo(ScriptStatus.State.BROKEN);
  }

  @Test
  void shouldServeEverythingElseWithScriptsSwitchedOff() {
    node.hooks.decidingOnFailure("to dlq", input -> new NackVerdict.DeadLetter());
    node.accepted(node.services().admin().createQueue(new NewQueue("both", SCRIPT, "to dlq", 0)));
    node.published("both", "acme");
    long compilations = node.hooks.compilations();
    node.crashAndRestart(options(new HookOptions(2, 100, 1 << 20, OnScriptError.DEFAULT, false)));
    RecordingSink sink = node.consume("both", 10, new RecordingSink().handingOver());
    node.scheduler.runReady();

    node.accepted(
        node.nack(
            "both",
            sink.deliveries().getFirst().message().id(),
            sink.deliveries().getFirst().lease(),
            "HTTP 503"));
    node.scheduler.runReady();

    assertThat(sink.bodies()).as("retried at once").containsExactly("acme", "acme");
    Rejection reason = new Rejection.ScriptFailed("both", ScriptRunner.OFF);
    assertThat(node.rejected(node.publish("both", "acme"))).isEqualTo(reason);
    assertThat(node.rejected(node.publishAll("both", 1, "acme", "b"))).isEqualTo(reason);
    assertThat(scripts(node, "both"))
        .extracting(ScriptStatus::state)
        .containsExactly(ScriptStatus.State.OFF, ScriptStatus.State.OFF);
    node.createQueue("plain");
    node.published("plain", "m");
    assertThat(node.rejected(node.services().admin().createQueue(new NewQueue("r", SCRIPT, "", 0))))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(node.hooks.compilations()).isEqualTo(compilations);
  }

  private static TestNode node(OnScriptError onError) {
    TestNode node =
        new TestNode(
            new VirtualScheduler(), options(new HookOptions(2, 100, 1 << 20, onError, true)));
    node.start();
    node.hooks
        .deciding(
            SCRIPT,
            input -> {
              String body = String.valueOf(input.headers().get("header"));
              if (body.startsWith("bad")) {
                throw new IllegalArgumentException("on purpose");
              }
              return new EnqueueHookOutput(body, 7, List.of("limit:" + body));
            })
        .taking(
            SCRIPT,
            input ->
                switch (String.valueOf(input.headers().get("header"))) {
                  case "endless" -> 101;
                  case "heavy" -> 50;
                  default -> 1;
                });
    node.createQueue("q", SCRIPT);
    return node;
  }

  private static EngineOptions options(HookOptions hooks) {
    EngineOptions base = TestNode.OPTIONS;
    return new EngineOptions(
        base.group(),
        base.payloadCacheBytesMax(),
        base.limits(),
        hooks,
        base.admin(),
        base.initialSettings(),
        base.messageCacheBytesMax(),
        base.diskReserveBytes(),
        base.drainMillis(),
        base.newestMachineVersion());
  }

  private static List<ScriptStatus> scripts(TestNode node, String queue) {
    return node.accepted(node.services().settings().get(Target.ofQueue(queue))).scripts();
  }

  private static List<String> tenants(TestNode node) {
    RecordingSink sink = node.consume("q", 100);
    node.scheduler.runReady();
    return sink.deliveries().stream().map(delivery -> delivery.tenant()).toList();
  }
}
