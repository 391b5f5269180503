package dev.vez.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Struct;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.JobState;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.clients.FuzzedBroker.Queue;
import dev.vez.systemtests.clients.FuzzedBroker.Traffic;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whatever a broker sends, each client's calls end, its requests are paced, its work is bounded,
 * and it works again once the broker behaves.
 *
 * <p>Each fault of a subscription has a queue of its own, so that all run at once. Meanwhile, the
 * faults of the other calls run one after the other. That keeps a core busy, so only one client is
 * fuzzed at a time. {@code -Dvez.seed=N} repeats a random run.
 */
@Timeout(600)
final class FuzzedBrokerIT {

  private static final int CONCURRENCY = 2;
  private static final String RECOVERED = "recovered";

  /** Clients wait at least 10 ms before a retry. A timer may fire a little early. */
  private static final Duration RETRY_GAP_MIN = Duration.ofMillis(8);

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldSurviveEachFault(Language language) throws Exception {
    try (FuzzedBroker broker = new FuzzedBroker();
        ClientDriver driver = start(language, broker)) {
      List<Fault> faults = new ArrayList<>(List.of(Faults.NO_HEADERS, Faults.FLOOD, Faults.STOPS));
      faults.addAll(Faults.ofResponses());
      faults.addAll(Faults.ofStreams());
      faults.addAll(Faults.ofFields(SubscribeResponse.getDescriptor()));
      long start = System.nanoTime();
      Map<String, Queue> queues = subscribe(broker, driver, faults);
      Queue endless =
          broker.queue(
              "endless",
              Faults.SETTLEMENTS_FAIL,
              () -> Stream.generate(() -> FuzzedBroker.delivery("endless", Map.of())));
      queues.put(Faults.SETTLEMENTS_FAIL.name(), endless);
      driver.consume("endless", CONCURRENCY);

      checkCalls(broker, driver, Faults::ofFields);

      assertThat(endless.traffic().deliveries()).as("jobs with unconfirmed acks").isLessThan(2_000);
      assertThat(driver.events("started")).as("jobs beyond the credit").doesNotContain("flood");
      checkTrafficAndHeal(queues, start);

      concat(Faults.ofResponses(), concat(Faults.ofStreams(), List.of(Faults.NO_HEADERS)))
          .forEach(each -> check(broker, driver, VezServiceGrpc.getPublishMethod(), each));
      Faults.ofResponses()
          .forEach(each -> check(broker, driver, VezServiceGrpc.getCancelMethod(), each));
      LookupResponse pending =
          LookupResponse.newBuilder().setState(JobState.JOB_STATE_PENDING).build();
      check(
          broker,
          driver,
          VezServiceGrpc.getLookupMethod(),
          Fault.ofResponse("does not wait", (exchange, _) -> exchange.send(pending)));

      awaitRecovery(queues);
    }
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldSurviveRandomCombinationsOfFaults(Language language) throws Exception {
    long first = Long.getLong("vez.seed", new Random().nextInt(Integer.MAX_VALUE));
    for (long seed = first; seed < first + 5; seed++) {
      System.out.println("Fuzzing the " + language + " client with -Dvez.seed=" + seed);
      Random random = new Random(seed);
      try (FuzzedBroker broker = new FuzzedBroker();
          ClientDriver driver = start(language, broker)) {
        long start = System.nanoTime();
        Map<String, Queue> queues =
            subscribe(
                broker,
                driver,
                Faults.ofRandomFields(SubscribeResponse.getDescriptor(), 100, random));

        checkCalls(broker, driver, type -> Faults.ofRandomFields(type, 30, random));

        checkTrafficAndHeal(queues, start);
        awaitRecovery(queues);
      }
    }
  }

  @Tag("ci")
  @Execution(ExecutionMode.CONCURRENT)
  @ParameterizedTest
  @EnumSource
  void shouldReadTheRetryAfterHeaderAsAMinimumInEveryVerdict(Language language) throws Exception {
    long week = Duration.ofDays(7).toMillis();
    Map<String, Long> valid =
        Map.of(
            "0",
            0L,
            " 120 ",
            120_000L,
            "1.5",
            1_500L,
            "99999999",
            week,
            "Wed, 21 Oct 2015 07:28:00 GMT",
            0L,
            DateTimeFormatter.RFC_1123_DATE_TIME.format(
                ZonedDateTime.now(ZoneOffset.UTC).plusYears(1).withDayOfMonth(10)),
            week,
            "Wednesday, 21-Oct-15 07:28:00 GMT",
            0L,
            "Sun Nov  6 08:49:37 1994",
            0L);
    List<String> invalid = List.of("", "-1", "1e3", "0x10", "NaN", "1 GMT", "soon", "1800000000");
    List<Delivery> jobs = new ArrayList<>();
    for (String verdict : List.of("retry_after", "snooze", "pause")) {
      for (String header : concat(List.copyOf(valid.keySet()), invalid)) {
        jobs.add(
            FuzzedBroker.delivery(
                verdict + header, Map.of("verdict", verdict, "retry_after", header)));
      }
    }
    jobs.add(FuzzedBroker.delivery("exact", Map.of("verdict", "retry_after", "verdict_ms", "5")));
    try (FuzzedBroker broker = new FuzzedBroker();
        ClientDriver driver = start(language, broker)) {
      Map<String, Nack> nacks = broker.queue("q", Fault.NONE, jobs::stream).nacks;
      driver.consume("q", CONCURRENCY);
      Conditions.await("a nack for each job from " + language, () -> nacks.size() == jobs.size());

      Function<String, Nack> nack = name -> nacks.getOrDefault(name, Nack.getDefaultInstance());
      valid.forEach(
          (header, millis) -> {
            var retry = nack.apply("retry_after" + header).getRetryAfter();
            var pause = nack.apply("pause" + header).getPause();
            var snooze = nack.apply("snooze" + header);
            assertThat(
                    List.of(
                        retry.getDelayMs(), pause.getDurationMs(), snooze.getSnooze().getDelayMs()))
                .as(header)
                .containsOnly(millis);
            assertThat(List.of(retry.getMinimum(), pause.getMinimum(), snooze.hasSnooze()))
                .as(header)
                .containsOnly(true);
          });
      for (String header : invalid) {
        assertThat(
                Stream.of("retry_after", "snooze", "pause")
                    .map(verdict -> nack.apply(verdict + header).getVerdictCase()))
            .as(header)
            .containsOnly(Nack.VerdictCase.VERDICT_NOT_SET);
      }
      assertThat(nack.apply("exact").getRetryAfter().getDelayMs()).isEqualTo(5);
      assertThat(nack.apply("exact").getRetryAfter().getMinimum()).isFalse();
    }
  }

  private static ClientDriver start(Language language, FuzzedBroker broker) throws Exception {
    return new ClientDriver(
        language, Map.of("VEZ_ADDR", broker.address(), "DRIVER_TIMEOUT_MS", "300"));
  }

  // Subscriptions

  /** Starts a consumer for each fault, and returns their queues by the names of the faults. */
  private static Map<String, Queue> subscribe(
      FuzzedBroker broker, ClientDriver driver, List<Fault> faults) {
    Map<String, Queue> queues = new LinkedHashMap<>();
    for (int i = 0; i < faults.size(); i++) {
      String name = "q" + i;
      queues.put(
          name + ": " + faults.get(i).name(),
          broker.queue(name, faults.get(i), FuzzedBrokerIT::jobs));
      driver.consume(name, CONCURRENCY);
    }
    return queues;
  }

  /** Causes an ack, an extension with progress, and enough nacks to occupy all handlers. */
  private static Stream<Delivery> jobs() {
    Map<String, String> nacked = Map.of("verdict", "snooze", "verdict_ms", "1000");
    return Stream.of(
            Map.of("returns", "a"), Map.of("takes_ms", "300", "progress", "p"), nacked, nacked)
        .map(headers -> FuzzedBroker.delivery("job", headers));
  }

  private static void checkTrafficAndHeal(Map<String, Queue> queues, long startNanos) {
    queues.forEach(
        (name, queue) -> {
          Conditions.await("a stream for " + name, () -> queue.traffic().requests() > 0);
          Traffic traffic = queue.traffic();
          long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + 1;
          assertThat((long) traffic.streams())
              .as("streams for " + name)
              .isLessThan(10 + 3 * seconds);
          assertThat((long) traffic.requests())
              .as("requests for " + name)
              .isLessThan(20 + 30 * seconds + 3L * traffic.deliveries());
          queue.heal(RECOVERED);
        });
  }

  private static void awaitRecovery(Map<String, Queue> queues) {
    queues.forEach(
        (name, queue) ->
            Conditions.await("a job after " + name, () -> queue.acks.contains(RECOVERED)));
  }

  // Calls

  private static void checkCalls(
      FuzzedBroker broker, ClientDriver driver, Function<Descriptor, List<Fault>> faults) {
    faults
        .apply(PublishResponse.getDescriptor())
        .forEach(each -> check(broker, driver, VezServiceGrpc.getPublishMethod(), each));
    FuzzedBroker.UNARY.entrySet().stream()
        .sorted(Comparator.comparing(each -> each.getKey().getFullMethodName()))
        .forEach(
            unary ->
                faults
                    .apply(unary.getValue().getDescriptorForType())
                    .forEach(each -> check(broker, driver, unary.getKey(), each)));
  }

  private static void check(
      FuzzedBroker broker, ClientDriver driver, MethodDescriptor<?, ?> method, Fault fault) {
    String what = method.getBareMethodName() + " with " + fault.name();
    // Clients keep a backoff for each queue, which must not grow from one fault to the next.
    Map<String, Object> command = command(method, "q" + Integer.toHexString(what.hashCode()));
    broker.inject(method, fault);

    Struct answer = ask(driver, command, what);

    List<Long> attempts = broker.heal();
    if (!attempts.isEmpty()) {
      assertThat(Duration.ofNanos(attempts.getLast() - attempts.getFirst()))
          .as("time for %d attempts of %s", attempts.size(), what)
          .isGreaterThanOrEqualTo(RETRY_GAP_MIN.multipliedBy(attempts.size() - 1));
    }
    // The client either reports an error that does not blame the caller, or a true result.
    assertThat(ClientDriver.texts(List.of(answer), "rejected"))
        .as(what)
        .doesNotContain("INVALID_ARGUMENT");
    assertThat(ClientDriver.texts(List.of(answer), "cancelled")).as(what).isSubsetOf("CANCELLED");
    assertThat(ClientDriver.texts(List.of(answer), "state")).as(what).isSubsetOf("SUCCEEDED");
    if (answer.containsFields("published")) {
      assertThat(ClientDriver.list(answer, "published")).as(what).hasSize(1).doesNotContain("");
      assertThat(ClientDriver.list(answer, "statuses")).as(what).containsExactly("created");
    }
    Conditions.await(
        "success after " + what, () -> !ask(driver, command, what).containsFields("rejected"));
  }

  private static Struct ask(ClientDriver driver, Map<String, Object> command, String what) {
    try {
      return driver.ask(command);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("No answer to " + what + "; see the client's log", e);
    }
  }

  private static Map<String, Object> command(MethodDescriptor<?, ?> method, String queue) {
    Map<String, Object> command =
        new HashMap<>(
            Map.of("queue", queue, "tenant", "t", "unique_key", "n", "headers", Map.of()));
    command.putAll(
        switch (String.valueOf(method.getBareMethodName())) {
          case "Publish" -> Map.of("do", "publish", "how", "single", "payloads", List.of("a"));
          case "Lookup" -> Map.of("do", "lookup", "wait_ms", 20_000);
          case "Cancel" -> Map.of("do", "cancel");
          case "CancelAll" -> Map.of("do", "cancel_all");
          case "StopJob" -> Map.of("do", "stop_job", "id", "id", "drop", false);
          case "CloseBatch" ->
              Map.of("do", "batch", "payload", "a", "members", List.of(), "fails", false);
          case "Declare" -> Map.of("do", "declare_queue", "settings", Map.of("max_attempts", 3));
          default -> throw new IllegalArgumentException(method.getFullMethodName());
        });
    return command;
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
