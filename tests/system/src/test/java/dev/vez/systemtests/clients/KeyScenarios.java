package dev.vez.systemtests.clients;

import static dev.vez.systemtests.clients.ClientDriver.list;
import static dev.vez.systemtests.clients.ClientDriver.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import dev.vez.client.Message;
import dev.vez.client.OnConflict;
import dev.vez.client.Settings;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.RedriveResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the client of each language must do with unique keys and handles. */
@Execution(ExecutionMode.CONCURRENT)
abstract class KeyScenarios {

  private static final String HOUR = "3600000";
  private static final String CONFLICT = "UNIQUE_KEY_CONFLICT";

  private final ClientScenarios suite;

  KeyScenarios(ClientScenarios suite) {
    this.suite = suite;
  }

  @ParameterizedTest
  @EnumSource
  void shouldSkipOrReplaceOnlyIfAsked(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "conflict", Map.of());
    Struct first = queue.tryPublish("first", Map.of("unique_key", "k"));

    Struct failed = queue.tryPublish("failed", Map.of("unique_key", "k"));
    Struct skipped = queue.tryPublish("skipped", onConflict("skip"));
    Struct replaced = queue.tryPublish("last", onConflict("replace"));

    assertThat(list(first, "statuses")).containsExactly("created");
    assertThat(text(failed, "rejected")).isEqualTo(CONFLICT);
    assertThat(list(skipped, "statuses")).containsExactly("skipped");
    assertThat(list(skipped, "published")).isEqualTo(list(first, "published"));
    assertThat(list(replaced, "statuses")).containsExactly("replaced");
    assertThat(list(replaced, "unique_keys")).containsExactly("k");
    queue.consume(1);
    queue.awaitEmpty();
    assertThat(queue.started("started")).containsExactly(queue.payload("last"));
  }

  @ParameterizedTest
  @EnumSource
  void shouldRejectAConflictRuleWithoutAKey(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "keyless", Map.of());

    Struct answer = queue.tryPublish("job", Map.of("on_conflict", "skip"));

    assertThat(text(answer, "rejected")).isEqualTo("INVALID_ARGUMENT");
  }

  @ParameterizedTest
  @EnumSource
  void shouldRunEveryJobOfAType(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "same-type", Map.of());
    queue.publishMany("a", 5, Map.of("type", "send-email"));

    queue.consume(5);

    queue.awaitEmpty();
    assertThat(queue.started("type")).hasSize(5).containsOnly("send-email");
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepAScheduleWhoseKeyABatchOrMessageWants(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "nightly", Map.of());
    queue.publish("run", Map.of("unique_key", "k", "every_ms", HOUR));

    List<Struct> answers =
        List.of(
            queue.batch(onConflict("fail"), /* fails= */ false),
            queue.batch(onConflict("skip"), /* fails= */ false),
            queue.tryPublish("job", onConflict("replace")));

    assertThat(answers).map(each -> text(each, "rejected")).containsOnly(CONFLICT);
    assertThat(queue.lookup("k", 0)).containsEntry("state", "RECURRING");
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepABatchWhoseKeyAnotherBatchWants(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "sync", Map.of());
    Map<String, ?> member = queue.member(Map.of());
    Struct first = queue.batch(onConflict("fail"), /* fails= */ false, member);

    Struct failed = queue.batch(onConflict("fail"), /* fails= */ false, member);
    Struct skipped = queue.batch(onConflict("skip"), /* fails= */ false, member);
    // A block that fails must not cancel the batch of another producer.
    queue.batch(onConflict("skip"), /* fails= */ true, member);

    assertThat(text(first, "status")).isEqualTo("created");
    assertThat(text(failed, "rejected")).isEqualTo(CONFLICT);
    assertThat(text(skipped, "status")).isEqualTo("skipped");
    queue.consume(1);
    queue.awaitStart("follow-up");
    assertThat(queue.started("counts")).containsExactly("", "0 1 0 0 true");
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepAReleasedFollowUpWhoseKeyAnotherBatchWants(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "monday", Map.of());
    queue.batch(onConflict("fail"), /* fails= */ false);
    Conditions.await(() -> "PENDING".equals(queue.lookup("k", 0).get("state")));

    Struct failed = queue.batch(onConflict("fail"), /* fails= */ false);
    Struct replacing = queue.batch(onConflict("replace"), /* fails= */ false);

    assertThat(text(failed, "rejected")).isEqualTo(CONFLICT);
    assertThat(text(replacing, "rejected")).isEqualTo("INVALID_ARGUMENT");
    assertThat(queue.lookup("k", 0)).containsEntry("state", "PENDING");
  }

  @ParameterizedTest
  @EnumSource
  void shouldGiveAMessageAHandleOnlyIfAsked(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "bulk", Map.of());

    assertThat(queue.useHandle(() -> queue.publishMany("a", 1, Map.of())))
        .containsOnly("INVALID_ARGUMENT");
    assertThat(queue.useHandle(() -> queue.publish("job", Map.of())))
        .containsOnly("INVALID_ARGUMENT");
    assertThat(queue.useHandle(() -> queue.publish("job", Map.of("key", "request 1"))))
        .containsOnly("INVALID_ARGUMENT");
    assertThat(queue.useHandle(() -> queue.publishMany("a", 2, Map.of("keep_ms", HOUR))))
        .containsExactly("PENDING", "CANCELLED", "CANCELLED");
    Map<String, String> request = Map.of("key", "request 2", "handle", "true");
    queue.publish("original", request);
    assertThat(queue.useHandle(() -> queue.publish("duplicate", request)))
        .containsExactly("PENDING", "CANCELLED", "UNKNOWN");
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotReachANewerJobWithTheHandleOfAReplacedOne(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "old-handle", Map.of());
    Message newer = Message.of(queue.name, "newer").uniqueKey("k").onConflict(OnConflict.REPLACE);

    List<String> answers =
        queue.useHandle(
            () -> {
              queue.publish("older", Map.of("unique_key", "k", "keep_ms", HOUR));
              suite.root().vez().publish(newer);
            });

    assertThat(answers).containsExactly("REPLACED", "NOT_FOUND", "REPLACED");
    assertThat(queue.lookup("k", 0)).containsEntry("state", "PENDING");
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotSkipOrReplaceAJobOfAnotherType(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "other-type", Map.of());
    String id = queue.publish("first", Map.of("unique_key", "k", "type", "ship"));

    for (String rule : List.of("skip", "replace")) {
      Struct answer =
          queue.tryPublish("other", Map.of("unique_key", "k", "type", "bill", "on_conflict", rule));

      assertThat(text(answer, "rejected")).isEqualTo(CONFLICT);
    }
    assertThat(queue.lookupById(id, 0)).containsEntry("state", "PENDING");
  }

  @ParameterizedTest
  @EnumSource
  void shouldStartAReplacementOnlyAfterTheRunningJob(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "reindex", Map.of());
    String older = startAndReplace(queue);
    queue.publish("unrelated", Map.of());
    queue.awaitStart("unrelated");
    assertThat(queue.lookup("k", 0)).containsEntry("state", "PENDING");

    assertThat(queue.cancelById("", older)).isEqualTo("RUNNING");

    queue.awaitEmpty();
    assertThat(queue.started("started"))
        .containsExactly(
            queue.payload("older"), queue.payload("unrelated"), queue.payload("newer"));
  }

  @ParameterizedTest
  @EnumSource
  void shouldCancelAllJobsOfAKey(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "whole-key", Map.of());
    startAndReplace(queue);

    assertThat(queue.driver.cancel(queue.name, "", "k")).isEqualTo("RUNNING");

    queue.awaitStop("older", "cancelled");
    queue.awaitEmpty();
    assertThat(queue.started("started")).containsExactly(queue.payload("older"));
  }

  /** Returns the ID of the older job, which has a next step, and runs until it is stopped. */
  private static String startAndReplace(ScenarioQueue queue) {
    String id =
        queue.publish(
            "older", Map.of("unique_key", "k", "awaits_stop", "return", "then", queue.name));
    queue.consume(3);
    queue.awaitStart("older");
    queue.publish("newer", onConflict("replace"));
    return id;
  }

  @ParameterizedTest
  @EnumSource
  void shouldLeaveADeadLetterToTheOperatorWhileItsKeyIsHeld(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "stale", Map.of());
    String id =
        queue.publish("older", Map.of("unique_key", "k", "keep_ms", HOUR, "verdict", "permanent"));
    queue.consume(1);
    assertThat(queue.awaitEnd("k")).containsEntry("state", "DEAD");
    Conditions.await(() -> suite.depth(queue.name + ".dlq") == 1);
    queue.publish("newer", Map.of("unique_key", "k", "delay_ms", HOUR));

    RedriveResponse redrive =
        suite
            .root()
            .vez()
            .admin()
            .redrive(RedriveRequest.newBuilder().setDeadLetterQueue(queue.name + ".dlq").build());

    assertThat(List.of(redrive.getRedriven(), redrive.getLeft())).containsExactly(0L, 1L);
    assertThat(queue.cancelById("", id)).isEqualTo("DEAD");
    assertThat(queue.lookup("k", 0)).containsEntry("state", "SCHEDULED");
  }

  @ParameterizedTest
  @EnumSource
  void shouldAskForTheTenantIfTheQueueRequiresOne(Language language) throws Exception {
    ScenarioQueue queue =
        new ScenarioQueue(suite, language, "required", Settings.of().requireTenant(true));
    String id = queue.publish("job", Map.of("tenant", "a", "unique_key", "k"));

    Struct answer =
        queue.driver.ask(
            Map.of("do", "cancel", "queue", queue.name, "tenant", "", "unique_key", "k"));

    assertThat(text(answer, "rejected")).isEqualTo("INVALID_ARGUMENT");
    assertThat(queue.lookup("k", 0)).containsEntry("rejected", "INVALID_ARGUMENT");
    assertThat(queue.cancelById("b", id)).isEqualTo("NOT_FOUND");
    assertThat(queue.cancelById("a", id)).isEqualTo("CANCELLED");
  }

  @ParameterizedTest
  @EnumSource
  void shouldUseAHandleWhoseKeyAndTenantAScriptChose(Language language) throws Exception {
    String script = "function on_enqueue(msg) return { name = 'chosen', tenant = 'other' } end";
    ScenarioQueue queue =
        new ScenarioQueue(suite, language, "scripted", Settings.of().onEnqueue(script));

    assertThat(queue.useHandle(() -> queue.publish("job", Map.of("tenant", "acme"))))
        .containsExactly("PENDING", "CANCELLED", "UNKNOWN");
  }

  @ParameterizedTest
  @EnumSource
  void shouldLetTheNextStepTakeTheKeyOfItsJob(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "own-key", Map.of());
    queue.publish("job", Map.of("unique_key", "k", "then", queue.name, "then_key", "k"));

    queue.consume(1);

    queue.awaitStart("job next");
    assertThat(queue.started("unique_key")).containsExactly("k", "k");
  }

  @ParameterizedTest
  @EnumSource
  void shouldFollowAJobThroughAConflictOfItsNextStepAndARedrive(Language language)
      throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "redriven", Map.of());
    queue.publish("holder", Map.of("unique_key", "k", "delay_ms", HOUR));
    String id = queue.publish("job", Map.of("keep_ms", HOUR, "then", queue.name, "then_key", "k"));
    queue.consume(1);
    assertThat(queue.awaitEnd(id)).containsEntry("state", "DEAD");
    assertThat(queue.starts()).as("a retry would repeat the work").hasSize(1);

    assertThat(queue.driver.cancel(queue.name, "", "k")).isEqualTo("CANCELLED");
    queue.redrive();

    queue.awaitStart("job next");
    assertThat(queue.lookupById(id, 0)).containsEntry("state", "SUCCEEDED");
  }

  private static Map<String, String> onConflict(String rule) {
    return Map.of("unique_key", "k", "on_conflict", rule);
  }
}
