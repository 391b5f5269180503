package dev.vez.systemtests.clients;

import static dev.vez.systemtests.clients.ClientDriver.text;
import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Consumer;
import dev.vez.client.JobStatus;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What the client of each language must do with job types. The job types of the drivers have a
 * fixed queue, so the scenarios take turns, each with a new queue and a new worker.
 */
abstract class JobTypeScenarios {

  private static final String QUEUE = "typed";
  private static final String TYPE = "invoice-v2";
  private static final String ID = "123e4567-e89b-12d3-a456-426614174000";

  private final ClientScenarios suite;

  JobTypeScenarios(ClientScenarios suite) {
    this.suite = suite;
  }

  @BeforeEach
  void createQueue() {
    vez().declareQueue(QUEUE, Settings.of().maxAttempts(10).retryDelays(Duration.ZERO));
  }

  @AfterEach
  void deleteQueue() {
    join(suite.root().deleteQueue(QUEUE));
  }

  @ParameterizedTest
  @EnumSource
  void shouldHandleThePayloadsOfEachClient(Language language) throws Exception {
    try (ClientDriver worker = suite.start(language)) {
      List<String> valid = new ArrayList<>(List.of("newer"));
      publish(
          TYPE,
          invoice("newer")
              .replace("\"19.99\"", "19.99, \"unknown\": [1]")
              .replace("03:04:05Z", "04:04:05+01:00"),
          Map.of());
      for (Language producer : Language.values()) {
        if (producer.isAvailable()) {
          valid.add(producer.name());
          assertThat(
                  suite
                      .driver(producer)
                      .publish("typed", QUEUE, Map.of(), List.of(producer.name())))
              .isEmpty();
        }
      }

      worker.consumeTyped(QUEUE, 1);

      valid.forEach(each -> worker.await("finished", each));
      assertThat(worker.events("started")).isEqualTo(valid);
      assertThat(worker.events("type")).containsOnly(TYPE);
      assertThat(worker.events("invoice")).containsOnly("1767323045 " + ID + " 19.99");
    }
  }

  /** The old worker sees each job first, and has ten times as many slots as the new one. */
  @ParameterizedTest
  @EnumSource
  void shouldLeaveNewTypesAndValuesToANewWorkerWithoutUsingTheirOnlyAttempt(Language language)
      throws Exception {
    try (ClientDriver old = suite.start(language)) {
      vez().declareQueue(QUEUE, Settings.of().maxAttempts(1));
      Published failing = publish(TYPE, invoice("failing"), Map.of("fails", "no"));
      List<Published> newer = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        newer.add(publish("report", "{}", Map.of()));
        newer.add(publish(TYPE, invoice("dollars").replace("EUR", "USD"), Map.of()));
      }

      old.consumeTyped(QUEUE, 10);

      assertThat(awaitDead(failing, 1)).startsWith("[invoice-v2] ");
      old.awaitLog("cannot raise", TYPE);
      old.awaitLog("unknown job type", "report");
      newer.forEach(each -> old.await("outcome", each.id()));

      try (Consumer _ = vez().consume(QUEUE, 1, job -> assertThat(job.attempts()).isZero())) {
        assertThat(newer)
            .map(each -> vez().lookup(each, ClientDriver.LIMIT).state())
            .containsOnly(JobStatus.State.SUCCEEDED);
      }
      assertThat(newer).flatMap(each -> old.outcomes(each.id())).containsOnly("postponed");
      assertThat(old.events("started")).containsExactly("failing");
      assertThat(lastAttempts(old, "failing")).containsExactly(true);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldApplyTheAttemptsAndTimeoutOfAType(Language language) throws Exception {
    try (ClientDriver worker = suite.start(language)) {
      Published exhausted = publish(TYPE, invoice("exhausted"), Map.of());
      failAttempts(1);
      Published slow = publish(TYPE, invoice("slow"), Map.of("awaits_stop", "throw"));
      failAttempts(2);
      Published failing = publish(TYPE, invoice("failing"), Map.of("fails", "no paper"));
      Published retrying =
          publish(TYPE, invoice("retrying"), Map.of("verdict", "retry_after", "verdict_ms", "1"));

      worker.consumeTyped(QUEUE, 4);

      assertThat(awaitDead(failing, 2)).startsWith("[invoice-v2] ").contains("no paper");
      awaitDead(retrying, 2);
      awaitDead(exhausted, 3);
      awaitDead(slow, 2);
      worker.awaitStop("slow", "timeout");
      Conditions.await(() -> worker.events("started").size() >= 5);
      assertThat(lastAttempts(worker, "failing")).containsExactly(false, true);
      assertThat(worker.events("started")).doesNotContain("exhausted");
      assertThat(worker.log()).noneMatch(line -> line.contains("cannot raise"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldApplyTheRetryDelaysOfAType(Language language) throws Exception {
    try (ClientDriver worker = suite.start(language)) {
      vez().declareQueue(QUEUE, Settings.of().retryDelays(Duration.ofDays(1)));
      Published failing = publish("reminder", "{}", Map.of("fails", "no"));
      Published refused =
          publish("reminder", "{}", Map.of("verdict", "retry_after", "retry_after", "0"));

      worker.consumeTyped(QUEUE, 2);

      for (Published job : List.of(failing, refused)) {
        Conditions.await(() -> vez().lookup(job).attempts() == 2);
        assertThat(vez().lookup(job).dueIn().toMinutes()).isBetween(25L, 90L);
      }
      vez().admin().retryMessages(RetryMessagesRequest.newBuilder().setQueue(QUEUE).build());
      Conditions.await(() -> vez().lookup(failing).attempts() == 3);
      assertThat(vez().lookup(failing).dueIn().toMinutes())
          .as("the last delay repeats")
          .isBetween(25L, 90L);
    }
  }

  /** Fails one attempt of this many jobs, as another worker would. */
  private void failAttempts(int jobs) {
    ReceiveRequest request =
        ReceiveRequest.newBuilder().setQueue(QUEUE).setMaxMessages(1).setWaitMs(20_000).build();
    SettleRequest.Builder nacks = SettleRequest.newBuilder().setQueue(QUEUE);
    for (int i = 0; i < jobs; i++) {
      Delivery job =
          join(suite.root().call(VezServiceGrpc.getReceiveMethod(), request)).getDeliveries(0);
      nacks.addNacksBuilder().setLeaseId(job.getLeaseId());
    }
    var _ = join(suite.root().call(VezServiceGrpc.getSettleMessagesMethod(), nacks.build()));
  }

  /** Waits until a job is dead after this number of attempts, and returns its error. */
  private String awaitDead(Published job, int attempts) {
    JobStatus status = vez().lookup(job, Duration.ofMinutes(1));
    assertThat(status.state()).isEqualTo(JobStatus.State.DEAD);
    assertThat(status.attempts()).as(status.error()).isEqualTo(attempts);
    return status.error();
  }

  private static List<Boolean> lastAttempts(ClientDriver worker, String job) {
    return worker.about(job::equals, "started").stream()
        .map(event -> event.getFieldsOrThrow("last_attempt").getBoolValue())
        .toList();
  }

  /** Returns a valid payload of the type {@code invoice-v2}. */
  static String invoice(String text) {
    return """
    {"text": "%s", "at": "2026-01-02T03:04:05Z", "id": "%s", "amount": "19.99", "currency": "EUR"}
    """
        .formatted(text, ID);
  }

  private Published publish(String type, String payload, Map<String, String> headers) {
    return vez()
        .publish(Message.of(QUEUE, payload).type(type).headers(headers).keep(Duration.ofHours(1)));
  }

  private VezClient vez() {
    return suite.root().vez();
  }
}
