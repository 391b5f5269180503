package dev.vez.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.vez.cli.support.Json;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Release;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A program that uses a client, as {@code clients/conformance/README.md} describes. */
final class ClientDriver implements AutoCloseable {

  /** How long a client may take for anything on a busy machine. */
  static final Duration LIMIT = Duration.ofMinutes(1);

  private static final List<String> ANSWERS =
      List.of(
          "published",
          "declared",
          "cancelled",
          "cancelled_all",
          "stopping",
          "retried",
          "schedules",
          "batch",
          "state",
          "health",
          "relayed",
          "rejected");

  private final Process process;
  private final Thread reader;
  private final List<Struct> events = new CopyOnWriteArrayList<>();
  private final BlockingQueue<Struct> answers = new LinkedBlockingQueue<>();

  /** Each field of each event with its text, so that polling for an event is cheap. */
  private final Set<List<String>> seen = ConcurrentHashMap.newKeySet();

  /** What the client has logged, such as the errors of handlers. */
  private final List<String> log = new CopyOnWriteArrayList<>();

  /**
   * Starts the program. Skips the test if the language is not available.
   *
   * @param environment names the broker
   */
  ClientDriver(Language language, Map<String, String> environment)
      throws IOException, InterruptedException {
    this(language, Release.CURRENT, environment);
  }

  /** Starts the program with the client of another release. */
  ClientDriver(Language language, Release release, Map<String, String> environment)
      throws IOException, InterruptedException {
    this(language.command(release), release, environment);
  }

  /** Starts the driver with a custom command line, for example under a supervisor. */
  ClientDriver(List<String> command, Release release, Map<String, String> environment)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("PYTHONPATH", release.sources().resolve("clients/python").toString());
    builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
    builder.environment().putAll(environment);
    process = builder.start();
    // A virtual thread that reads a pipe keeps its carrier, and could starve the jobs of a test.
    reader = Thread.ofPlatform().daemon().start(this::read);
    Thread.ofPlatform().daemon().start(this::readLog);
  }

  private void readLog() {
    try (BufferedReader errors = process.errorReader()) {
      for (String line = errors.readLine(); line != null; line = errors.readLine()) {
        log.add(line);
        System.err.println(line.substring(0, Math.min(line.length(), 1_000)));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private void read() {
    try (BufferedReader output = process.inputReader()) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        Struct event = JavaDriver.parse(line);
        events.add(event);
        event
            .getFieldsMap()
            .forEach((kind, text) -> seen.add(List.of(kind, text.getStringValue())));
        if (ANSWERS.stream().anyMatch(event::containsFields)) {
          answers.add(event);
        }
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  /** Starts a worker. */
  void consume(String queue, int concurrency) {
    command(Map.of("do", "consume", "queue", queue, "concurrency", concurrency));
  }

  /** Starts a worker that has only the handlers of the driver's job types. */
  void consumeTyped(String queue, int concurrency) {
    command(Map.of("do", "consume", "queue", queue, "concurrency", concurrency, "typed", true));
  }

  /** Returns {@code OK}, or the reason why the liveness check fails. */
  String health() {
    Struct answer = ask(Map.of("do", "health"));
    return text(answer, answer.containsFields("rejected") ? "rejected" : "health");
  }

  /**
   * Publishes messages, and waits for the answer.
   *
   * @param how {@code single}, {@code batch}, {@code stream}, {@code typed} and so on
   * @return the reason why a message was not accepted, or an empty text
   */
  String publish(String how, String queue, Map<String, String> headers, List<String> payloads) {
    return answer(how, queue, headers, payloads)
        .getFieldsOrDefault("rejected", Value.getDefaultInstance())
        .getStringValue();
  }

  /** Publishes messages, and returns the event with the answer. */
  Struct answer(String how, String queue, Map<String, String> headers, List<String> payloads) {
    return ask(
        Map.of(
            "do", "publish", "how", how, "queue", queue, "headers", headers, "payloads", payloads));
  }

  /** Sends a command, and waits for its answer. */
  synchronized Struct ask(Map<String, ?> command) {
    command(command);
    try {
      Struct answer = answers.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
      if (answer == null) {
        throw new AssertionError("Waited " + LIMIT + " for an answer, but got " + events);
      }
      return answer;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the result, such as {@code NOT_FOUND}. */
  String cancel(String queue, String tenant, String uniqueKey) {
    return ask(Map.of("do", "cancel", "queue", queue, "tenant", tenant, "unique_key", uniqueKey))
        .getFieldsOrThrow("cancelled")
        .getStringValue();
  }

  private synchronized void command(Map<String, ?> command) {
    try {
      process.outputWriter().write(Json.of(command) + "\n");
      process.outputWriter().flush();
    } catch (IOException e) {
      throw new UncheckedIOException("The program has ended, after " + events, e);
    }
  }

  /** All events so far. */
  List<Struct> events() {
    return events;
  }

  /** The texts of all events of this kind, such as {@code finished}. */
  List<String> events(String kind) {
    return texts(events, kind);
  }

  static List<String> texts(List<Struct> events, String kind) {
    return events.stream()
        .filter(event -> event.containsFields(kind))
        .map(event -> event.getFieldsOrThrow(kind).getStringValue())
        .toList();
  }

  /** The texts in a list of an answer, such as {@code statuses}. */
  static List<String> list(Struct answer, String field) {
    assertThat(answer.getFieldsMap()).containsKey(field);
    return answer.getFieldsOrThrow(field).getListValue().getValuesList().stream()
        .map(Value::getStringValue)
        .toList();
  }

  /** A text of an answer, such as the reason in {@code rejected}. */
  static String text(Struct answer, String field) {
    assertThat(answer.getFieldsMap()).containsKey(field);
    return answer.getFieldsOrThrow(field).getStringValue();
  }

  /** Waits for an event. */
  void await(String kind, String text) {
    Conditions.await(
        kind + " " + text,
        () -> {
          if (!reader.isAlive() && !seen.contains(List.of(kind, text))) {
            throw new AssertionError("Ended before %s %s: %s".formatted(kind, text, events));
          }
          return seen.contains(List.of(kind, text));
        });
  }

  /** Waits until the events so far have arrived. They precede the answer to a later command. */
  void awaitEvents(String queue) {
    var _ = ask(Map.of("do", "cancel", "queue", queue, "tenant", "", "unique_key", "nothing"));
  }

  /** Waits until a handler reports the stop signal, and checks its reason. */
  void awaitStop(String payload, String reason) {
    await("stopped", payload);
    assertThat(texts(about(payload::equals, "stopped"), "reason")).startsWith(reason);
  }

  /**
   * Waits for the outcomes of a message, and checks that it has exactly these.
   *
   * @param expected their kinds, followed by {@code " error"} if an error tracker should see them
   * @return the texts of their errors
   */
  List<String> awaitOutcomes(String id, String... expected) {
    await("outcome", id);
    Conditions.await(
        "the outcomes " + List.of(expected), () -> outcomes(id).size() >= expected.length);
    assertThat(outcomes(id)).containsExactlyInAnyOrder(expected);
    return texts(about(id::equals, "outcome"), "error");
  }

  /** The outcomes of a message so far, as for {@link #awaitOutcomes}. */
  List<String> outcomes(String id) {
    return about(id::equals, "outcome").stream()
        .map(
            each ->
                text(each, "kind")
                    + (each.getFieldsOrThrow("is_error").getBoolValue() ? " error" : ""))
        .toList();
  }

  /** The events of these kinds whose texts match, such as the starts of some jobs. */
  List<Struct> about(Predicate<String> text, String... kinds) {
    return events.stream()
        .filter(
            event ->
                Stream.of(kinds)
                    .flatMap(kind -> texts(List.of(event), kind).stream())
                    .anyMatch(text))
        .toList();
  }

  /** Waits for a line of the log that contains all of these texts. */
  void awaitLog(String... texts) {
    Attempts.until(
        "a log line with " + List.of(texts),
        LIMIT,
        () -> log.stream().anyMatch(line -> Stream.of(texts).allMatch(line::contains)));
  }

  /** The lines of the log so far. */
  List<String> log() {
    return log;
  }

  ProcessHandle process() {
    return process.toHandle();
  }

  /** Sends a signal, such as {@code STOP}. */
  void signal(String name) throws IOException, InterruptedException {
    assertThat(
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor())
        .isZero();
  }

  /** Sends SIGTERM. */
  void terminate() {
    process.toHandle().destroy(); // Process.destroy() would close the output.
  }

  /** Waits for the end of the program and its last event, and returns its exit code. */
  int awaitExit() throws InterruptedException {
    if (!process.waitFor(LIMIT) || !reader.join(LIMIT)) {
      throw new AssertionError("The program does not end, after " + events);
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    List<ProcessHandle> children = process.children().toList();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
