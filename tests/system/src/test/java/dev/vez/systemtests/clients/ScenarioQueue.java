package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import dev.vez.client.Job;
import dev.vez.client.Settings;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Attempts;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The queue of one scenario, and the driver that uses it. Its name begins its payloads. */
final class ScenarioQueue {

  final ClientDriver driver;
  final String name;
  private final ClientScenarios suite;

  /** Lets the driver declare the queue. */
  ScenarioQueue(ClientScenarios suite, Language language, String scenario, Map<String, ?> settings)
      throws IOException, InterruptedException {
    this.suite = suite;
    driver = suite.driver(language);
    name = "jobs-" + scenario + "-" + language;
    declare(Map.of("do", "declare_queue", "queue", name), settings);
  }

  /** Declares a queue with settings that the drivers do not support. */
  ScenarioQueue(ClientScenarios suite, Language language, String scenario, Settings settings)
      throws IOException, InterruptedException {
    this(suite, language, scenario, Map.of());
    suite.root().vez().declareQueue(name, settings);
  }

  void declare(Map<String, String> command, Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(command);
    all.put("settings", settings);
    assertThat(driver.ask(all).getFieldsMap()).containsKey("declared");
  }

  String payload(String job) {
    return name + " " + job;
  }

  /** Returns the ID of the message. */
  String publish(String job, Map<String, String> headers) {
    return ClientDriver.list(tryPublish(job, headers), "published").getFirst();
  }

  Struct tryPublish(String job, Map<String, String> headers) {
    return driver.answer("single", name, headers, List.of(payload(job)));
  }

  /**
   * Publishes, then looks up, cancels and looks up again with the handle. Returns the three
   * answers.
   */
  List<String> useHandle(Runnable publish) {
    synchronized (driver) { // No other scenario may replace the driver's last handle.
      publish.run();
      return List.of(
          askWithHandle("lookup", "state"),
          askWithHandle("cancel", "cancelled"),
          askWithHandle("lookup", "state"));
    }
  }

  private String askWithHandle(String command, String field) {
    Struct answer = driver.ask(Map.of("do", command, "handle", true, "wait_ms", 0));
    return ClientDriver.text(answer, answer.containsFields("rejected") ? "rejected" : field);
  }

  /** Publishes jobs that are named after their tenant: a0, a1, and so on. */
  void publishMany(String tenant, int count, Map<String, String> headers) {
    Map<String, String> all = new HashMap<>(headers);
    all.put("tenant", tenant);
    List<String> payloads = IntStream.range(0, count).mapToObj(i -> payload(tenant + i)).toList();
    assertThat(driver.publish("batch", name, all, payloads)).isEmpty();
  }

  void consume(int concurrency) {
    driver.consume(name, concurrency);
  }

  List<Struct> starts() {
    return driver.about(text -> text.startsWith(payload("")), "started");
  }

  /** A field of each start. */
  List<String> started(String field) {
    return ClientDriver.texts(starts(), field);
  }

  Map<String, ?> member(Map<String, String> headers) {
    return member("member", headers);
  }

  Map<String, ?> member(String job, Map<String, String> headers) {
    return Map.of("queue", name, "payload", payload(job), "headers", headers);
  }

  Struct batch(Map<String, String> headers, boolean fails, Object... members) {
    return batch(headers, Map.of("fails", fails), List.of(members));
  }

  Struct batch(Map<String, String> headers, Map<String, Boolean> flags, List<?> members) {
    Map<String, Object> command =
        new HashMap<>(Map.of("do", "batch", "queue", name, "fails", false));
    command.putAll(Map.of("payload", payload("follow-up"), "headers", headers, "members", members));
    command.putAll(flags);
    return driver.ask(command);
  }

  Struct declareSchedules(Object... members) {
    return driver.ask(
        Map.of("do", "declare_schedules", "queue", name, "members", List.of(members)));
  }

  Struct forceSchedules(Object... members) {
    return driver.ask(
        Map.of(
            "do", "declare_schedules", "queue", name, "members", List.of(members), "force", true));
  }

  List<String> schedulesOf(String tenant) {
    return ClientDriver.list(
        driver.ask(Map.of("do", "list_schedules", "queue", name, "tenant", tenant)), "schedules");
  }

  /** Returns the result, or the reason why the call has failed. */
  String cancelById(String tenant, String id) {
    Struct answer = driver.ask(Map.of("do", "cancel", "queue", name, "tenant", tenant, "id", id));
    return ClientDriver.text(answer, answer.containsFields("rejected") ? "rejected" : "cancelled");
  }

  Map<String, String> lookupById(String id, int waitMillis) {
    return lookup("id", id, waitMillis);
  }

  Map<String, String> lookup(String key, int waitMillis) {
    return lookup("unique_key", key, waitMillis);
  }

  private Map<String, String> lookup(String by, String job, int waitMillis) {
    Map<String, String> status = new HashMap<>();
    driver
        .ask(Map.of("do", "lookup", "queue", name, "tenant", "", by, job, "wait_ms", waitMillis))
        .getFieldsMap()
        .forEach((field, value) -> status.put(field, value.getStringValue()));
    return status;
  }

  /** Returns the outcome of a message. Polls, so that the driver can serve other commands. */
  Map<String, String> awaitEnd(String message) {
    Conditions.await(() -> List.of("SUCCEEDED", "DEAD").contains(lookup(message, 50).get("state")));
    return lookup(message, 0);
  }

  ExplainResponse explain() {
    ExplainRequest request = ExplainRequest.newBuilder().setQueue(name).build();
    return join(suite.root().call(VezAdminGrpc.getExplainMethod(), request));
  }

  List<String> tenantsStarted() {
    return ClientDriver.texts(starts(), "tenant");
  }

  /** The greatest number of jobs with this prefix that have run at the same time. */
  int mostRunning(String prefix) {
    int running = 0;
    int most = 0;
    for (Struct event :
        driver.about(text -> text.startsWith(payload(prefix)), "started", "finished")) {
      running += event.containsFields("started") ? 1 : -1;
      most = Math.max(most, running);
    }
    return most;
  }

  void awaitStart(String job) {
    driver.await("started", payload(job));
  }

  void awaitStop(String job, String reason) {
    driver.awaitStop(payload(job), reason);
  }

  /** Waits until all messages are settled, and expects no dead letters. */
  void awaitEmpty() {
    suite.awaitEmpty(driver, name);
    assertThat(suite.depth(name + ".dlq")).isZero();
  }

  /** Waits for a dead letter, and returns it to the queue. */
  void redrive() {
    RedriveRequest request = RedriveRequest.newBuilder().setDeadLetterQueue(name + ".dlq").build();
    Attempts.until(
        "a dead letter",
        ClientDriver.LIMIT,
        () -> join(suite.root().call(VezAdminGrpc.getRedriveMethod(), request)).getRedriven() > 0);
  }

  Job deadLetter() {
    return suite.root().take(name + ".dlq", 1).getFirst();
  }

  PeekedMessage awaitDelayed() {
    return await(each -> each.getRemainingMs() > Duration.ofMinutes(1).toMillis());
  }

  /** Waits until the only message of the queue meets a condition, which then keeps holding. */
  PeekedMessage await(Predicate<PeekedMessage> condition) {
    Attempts.until(
        "a message in " + name, ClientDriver.LIMIT, () -> peek().stream().anyMatch(condition));
    return peek().getFirst();
  }

  List<PeekedMessage> peek() {
    PeekMessagesRequest request = PeekMessagesRequest.newBuilder().setQueue(name).build();
    return join(suite.root().call(VezAdminGrpc.getPeekMessagesMethod(), request)).getMessagesList();
  }
}
