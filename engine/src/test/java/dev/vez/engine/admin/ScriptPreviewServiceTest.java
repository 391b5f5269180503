package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.ScriptPreview;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScriptPreviewServiceTest {

  private static final String QUEUE = "orders";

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
  void shouldApplyANewScriptOnlyToNewMessages() {
    publish(2, "a");
    var _ =
        node.accepted(
            node.change(
                SettingsChange.override(
                    Target.ofQueue(QUEUE), Settings.of(Setting.ON_ENQUEUE, "new"))));

    publish(1, "a");

    assertThat(tenants()).isEqualTo(Map.of("all", 2, "a", 1));
  }

  @Test
  void shouldShowTheAmountsThatAScriptWouldChange() {
    node.hooks.deciding(
        "estimate", _ -> new EnqueueHookOutput("all", 1, List.of("llm:tokens"), List.of(950)));
    node.createQueue("llm", "estimate");
    node.published("llm", "a");

    assertThat(
            node.accepted(node.services().maintenance().previewScript("llm", "old", false))
                .previews())
        .extracting(ScriptPreview::present)
        .containsExactly(new EnqueueHookOutput("all", 1, List.of("llm:tokens"), List.of(950)));
  }

  @Test
  void shouldShowWhatAScriptWouldDecide() {
    publish(2, "a", "x");

    List<ScriptPreview> previews =
        node.accepted(node.services().maintenance().previewScript(QUEUE, "new", false)).previews();

    assertThat(previews)
        .extracting(ScriptPreview::present)
        .containsOnly(new EnqueueHookOutput("all", 1, List.of()));
    assertThat(previews.getFirst().next()).isEqualTo(new EnqueueHookOutput("a", 2, List.of("api")));
    assertThat(previews.getLast().next()).isNull();
    assertThat(previews.getLast().error()).isNotEmpty();
    assertThat(tenants()).as("nothing has changed").isEqualTo(Map.of("all", 2));
    assertThat(node.rejected(node.services().maintenance().previewScript(QUEUE, "invalid", false)))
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
        node.accepted(node.services().maintenance().previewScript("busy", "old", false));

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
        node.services().maintenance().previewScript(QUEUE, "slow", false).toCompletableFuture();
    node.scheduler.runUntil(() -> runs.get() > 0);

    node.accepted(node.services().settings().get(Target.ofQueue(QUEUE)));

    assertThat(preview).isNotDone();
    assertThat(node.accepted(preview).previews()).hasSize(50);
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
              node.services()
                  .maintenance()
                  .peek(new Peek(QUEUE, null, null, "", token, 100, false)));
      for (PeekedMessage each : page.messages()) {
        tenants.merge(each.tenant(), 1, Integer::sum);
      }
      token = page.nextPageToken();
    } while (!token.isEmpty());
    return tenants;
  }
}
