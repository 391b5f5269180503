package dev.vez.systemtests.clients;

import static dev.vez.systemtests.clients.ClientDriver.text;
import static dev.vez.systemtests.clients.ClientDriver.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.google.protobuf.Struct;
import dev.vez.client.LaneLimits;
import dev.vez.client.Limits;
import dev.vez.client.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the client of each language must do if a chain or batch meets another feature. */
@Execution(ExecutionMode.CONCURRENT)
abstract class ChainAndBatchScenarios {

  private static final Map<String, String> IMPORT =
      Map.of("unique_key", "import", "keep_ms", "3600000");
  private static final Settings ONE_PER_LANE =
      Settings.of().perLane(LaneLimits.of().concurrency(1));

  private final ClientScenarios suite;

  ChainAndBatchScenarios(ClientScenarios suite) {
    this.suite = suite;
  }

  @ParameterizedTest
  @EnumSource
  void shouldPassOnTheLaneUnlessAMessageSetsOne(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "inherited", Map.of());
    queue.publish("same", Map.of("lane", "a", "then", queue.name, "fan_out", "1"));
    queue.publish("other", Map.of("lane", "a", "then", queue.name, "then_lane", "b"));
    queue.publish("none", Map.of("lane", "a", "then", queue.name, "then_lane", "none"));

    queue.consume(5);

    Map.of(
            "same next",
            "a",
            "same member",
            "a",
            "same done",
            "a",
            "other next",
            "b",
            "none next",
            "")
        .forEach(
            (job, lane) -> {
              queue.awaitStart(job);
              assertThat(texts(queue.driver.about(queue.payload(job)::equals, "started"), "lane"))
                  .as(job)
                  .containsExactly(lane);
            });
  }

  @ParameterizedTest
  @EnumSource
  void shouldPassOnTheTenantThatAScriptChose(Language language) throws Exception {
    String script = "function on_enqueue(msg) return { tenant = msg.headers.customer } end";
    ScenarioQueue queue =
        new ScenarioQueue(suite, language, "chosen", Settings.of().onEnqueue(script));
    ScenarioQueue next = new ScenarioQueue(suite, language, "chosen-next", Map.of());
    queue.publish("job", Map.of("customer", "acme", "then", next.name, "then_key", "k"));

    queue.consume(1);

    queue.awaitEmpty();
    assertThat(next.peek())
        .map(each -> each.getMessage().getMetadata().getTenant())
        .containsExactly("acme");
    assertThat(next.lookup("k", 0))
        .as("keys follow the requested tenant")
        .containsEntry("state", "PENDING");
  }

  @ParameterizedTest
  @EnumSource
  void shouldPublishNothingForACancelledJobAndSaySo(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "cancelled-then", Map.of());
    String id =
        queue.publish(
            "job", Map.of("then", queue.name, "awaits_stop", "return", "keep_ms", "3600000"));
    queue.consume(1);
    queue.awaitStart("job");

    assertThat(queue.cancelById("", id)).isEqualTo("RUNNING");

    queue.driver.awaitLog("was cancelled", "not published", id);
    queue.awaitEmpty();
    assertThat(queue.starts()).hasSize(1);
    assertThat(queue.lookupById(id, 0)).containsEntry("state", "SUCCEEDED");
    queue.driver.awaitOutcomes(id, "succeeded");
    assertThat(queue.driver.log())
        .filteredOn(line -> line.contains(id) && !line.startsWith("  ")) // Node.js indents fields.
        .singleElement(STRING)
        .doesNotContain("lease", "twice");
  }

  @ParameterizedTest
  @EnumSource
  void shouldDropTheMembersOfACancelledBatchAndFreeItsKey(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "restart", ONE_PER_LANE);
    queue.batch(
        IMPORT,
        /* fails= */ false,
        queue.member("running", Map.of("lane", "a", "unique_key", "k", "awaits_stop", "return")),
        queue.member("dropped", Map.of("lane", "a")));
    queue.consume(1);
    queue.awaitStart("running");

    assertThat(queue.driver.cancel(queue.name, "", "import")).isEqualTo("CANCELLED");

    assertThat(queue.lookup("import", 0)).containsEntry("state", "CANCELLED");
    assertThat(text(queue.batch(IMPORT, /* fails= */ false), "status")).isEqualTo("created");
    assertThat(queue.driver.cancel(queue.name, "", "k")).isEqualTo("RUNNING");
    queue.awaitEmpty();
    queue.awaitStart("follow-up");
    assertThat(queue.started("started"))
        .containsExactly(queue.payload("running"), queue.payload("follow-up"));
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotRunAMemberOfACancelledBatchAfterItsTimeout(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "late-member", Map.of());
    Struct answer =
        queue.batch(
            Map.of("unique_key", "import", "batch_timeout_ms", "2000"),
            /* fails= */ false,
            queue.member(Map.of("unique_key", "late", "delay_ms", "2500")));
    assertThat(text(answer, "status")).isEqualTo("created");

    assertThat(queue.driver.cancel(queue.name, "", "import")).isEqualTo("CANCELLED");

    assertThat(queue.lookup("late", 0)).containsEntry("state", "CANCELLED");
    queue.consume(1);
    queue.awaitEmpty();
    assertThat(queue.starts()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void shouldSkipTheNextStepOfAMemberForAJobOutsideTheBatch(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "outside", Map.of());
    queue.publish("holder", Map.of("unique_key", "k", "delay_ms", "3600000"));
    queue.batch(
        IMPORT,
        /* fails= */ false,
        queue.member(Map.of("then", queue.name, "then_key", "k", "then_on_conflict", "skip")));

    queue.consume(1);

    queue.awaitStart("follow-up");
    assertThat(queue.started("counts")).containsExactly("", "0 1 0 1 false");
    assertThat(queue.lookup("k", 0)).containsEntry("state", "SCHEDULED");
  }

  @ParameterizedTest
  @EnumSource
  void shouldFailABlockWhoseBatchIsCancelled(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "cancelled-block", Map.of());

    for (List<?> members : List.of(List.of(), List.of(queue.member(Map.of())))) {
      Struct answer = queue.batch(IMPORT, Map.of("cancels", true), members);

      assertThat(text(answer, "rejected")).isEqualTo("BATCH_CLOSED");
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldFailABlockWhoseBatchTimesOutAndNotReportSuccess(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "timed-out", Map.of());
    ScenarioQueue full =
        new ScenarioQueue(suite, language, "full", Settings.of().perTenant(Limits.of().backlog(1)));
    full.publish("obstacle", Map.of("tenant", "a"));

    Struct answer =
        queue.batch(
            Map.of("tenant", "a", "batch_timeout_ms", "1000"),
            /* fails= */ false,
            full.member(Map.of()));

    assertThat(text(answer, "rejected")).isEqualTo("BATCH_CLOSED");
    queue.redrive();
    queue.consume(1);
    queue.awaitStart("follow-up");
    assertThat(queue.started("counts")).containsExactly("0 0 0 0 false");
  }

  @ParameterizedTest
  @EnumSource
  void shouldFeedABatchThroughASmallBacklogInLaneOrder(Language language) throws Exception {
    ScenarioQueue queue =
        new ScenarioQueue(
            suite, language, "backlog", ONE_PER_LANE.perTenant(Limits.of().backlog(20)));
    List<String> lanes = List.of("a", "b", "c", "d");
    List<Map<String, ?>> members = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      for (String lane : lanes) {
        members.add(queue.member(lane + i, Map.of("lane", lane, "takes_ms", "5")));
      }
    }
    queue.consume(lanes.size());

    Struct answer = queue.batch(Map.of("tenant", "acme"), Map.of(), members);

    assertThat(text(answer, "status")).isEqualTo("created");
    queue.awaitStart("follow-up");
    assertThat(queue.started("counts")).endsWith("0 160 0 0 true");
    for (String lane : lanes) {
      assertThat(queue.started("started"))
          .filteredOn(each -> each.startsWith(queue.payload(lane)))
          .containsExactlyElementsOf(
              IntStream.range(0, 40).mapToObj(i -> queue.payload(lane + i)).toList());
    }
  }
}
