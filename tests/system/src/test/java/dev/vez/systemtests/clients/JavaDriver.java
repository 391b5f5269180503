package dev.vez.systemtests.clients;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import dev.vez.app.config.LogFormat;
import dev.vez.app.logging.Logs;
import dev.vez.cli.support.Json;
import dev.vez.client.CancelResult;
import dev.vez.client.ClientOptions;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Counts;
import dev.vez.client.Decline;
import dev.vez.client.HandlerTester;
import dev.vez.client.Instrumentation;
import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import dev.vez.client.JobStatus;
import dev.vez.client.JobType;
import dev.vez.client.LaneLimits;
import dev.vez.client.Limits;
import dev.vez.client.Message;
import dev.vez.client.OnConflict;
import dev.vez.client.Outcome;
import dev.vez.client.Pause;
import dev.vez.client.Permanent;
import dev.vez.client.Published;
import dev.vez.client.RetryAfter;
import dev.vez.client.Settings;
import dev.vez.client.Snooze;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import dev.vez.protos.vez.v1.StopJobRequest;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Runs the Java client for the conformance suite, as the drivers of the other languages do. */
final class JavaDriver {

  private static final AtomicInteger STARTED = new AtomicInteger();
  private static final Queue<byte[]> LEAKED = new ConcurrentLinkedQueue<>();
  private static final CountDownLatch FAILED = new CountDownLatch(1);

  /** What the last publish or batch has returned. Only for the thread that executes commands. */
  private static @Nullable Published lastHandle;

  private JavaDriver() {}

  /** The job type that all drivers know. */
  @JobType(name = "invoice-v2", queue = "typed", maxAttempts = 2, timeoutSeconds = 2)
  public record Invoice(String text, Instant at, UUID id, BigDecimal amount, Currency currency) {

    static Invoice of(String text) {
      return new Invoice(
          text,
          Instant.parse("2026-01-02T03:04:05Z"),
          UUID.fromString("123e4567-e89b-12d3-a456-426614174000"),
          new BigDecimal("19.99"),
          Currency.EUR);
    }
  }

  /** An enum to which a newer release may add a value. */
  public enum Currency {
    EUR
  }

  /** A job that must never start twice. */
  @JobType(name = "payment", queue = "typed", maxAttempts = 1)
  public record Payment() {}

  /** A job that is retried at once, and then every hour. */
  @JobType(
      name = "reminder",
      queue = "typed",
      retryDelaysSeconds = {0, 3_600})
  public record Reminder() {}

  /** The type of {@code clients/conformance/payloads.txt}. */
  @JobType(name = "sample", queue = "typed")
  public record Sample(
      String title,
      long count,
      long serial,
      double weight,
      boolean urgent,
      BigDecimal amount,
      Instant due,
      List<String> tags,
      Map<String, Integer> scores,
      Address address,
      @Nullable String remark) {

    static String relay(String payload) {
      HandlerTester tester = new HandlerTester();
      try {
        Sample received =
            tester.run(_ -> {}, Message.of("typed", payload)).job().json(Sample.class);
        return tester.run(_ -> {}, Message.of(received)).job().text();
      } catch (Decline | IllegalArgumentException e) {
        return "rejected: " + e.getMessage();
      }
    }
  }

  /** A nested object. */
  public record Address(int zip) {}

  /** The payload of messages that are published as JSON. */
  public record Text(String text) {}

  public static void main(String[] args) throws InterruptedException {
    Logs.start(Level.WARN, LogFormat.TEXT); // The command line's classes turn logging off.
    VezClient client =
        VezClient.fromEnvironment(
            ClientOptions.DEFAULT
                .withTimeout(millis(System.getenv(), "DRIVER_TIMEOUT_MS", 30_000))
                .withInstrumentation(Instrumentation.DEFAULT.withOutcomeHook(JavaDriver::report))
                .withIdempotency(!"false".equals(System.getenv("DRIVER_IDEMPOTENT"))));
    Thread.ofPlatform().daemon().start(() -> obey(client));
    FAILED.await(); // Without a consumer, run() would return at once.
    try (client) {
      client.run();
    }
  }

  private static void obey(VezClient client) {
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (Iterator<String> lines = commands.lines().iterator(); lines.hasNext(); ) {
      try {
        execute(client, parse(lines.next()));
      } catch (IllegalArgumentException invalid) {
        say(Map.of("rejected", "INVALID_ARGUMENT"));
      } catch (VezException | CompletionException failure) {
        say(Map.of("rejected", reasonOf(failure)));
      }
    }
    Runtime.getRuntime().halt(1); // The test has ended.
  }

  private static void execute(VezClient client, Struct command) {
    String queue = text(command, "queue");
    String tenant = text(command, "tenant");
    switch (text(command, "do")) {
      case "declare_queue" -> {
        client.declareQueue(queue, settings(command));
        say(Map.of("declared", queue));
      }
      case "declare_tenant" -> {
        client.declareTenant(queue, tenant, settings(command));
        say(Map.of("declared", tenant));
      }
      case "declare_limit" -> {
        client.declareLimit(text(command, "limit"), settings(command));
        say(Map.of("declared", text(command, "limit")));
      }
      case "cancel" -> {
        CancelResult result =
            flag(command, "handle")
                ? client.cancel(Objects.requireNonNull(lastHandle))
                : command.containsFields("id")
                    ? client.cancelById(queue, tenant, text(command, "id"))
                    : client.cancel(queue, tenant, text(command, "unique_key"));
        say(Map.of("cancelled", result.name()));
      }
      case "cancel_all" -> say(Map.of("cancelled_all", client.cancelAll(queue, tenant)));
      case "stop_job" -> {
        client
            .admin()
            .stopJob(
                StopJobRequest.newBuilder()
                    .setQueue(queue)
                    .setMessageId(text(command, "id"))
                    .setDrop(flag(command, "drop"))
                    .build());
        say(Map.of("stopping", text(command, "id")));
      }
      case "declare_schedules" -> {
        if (flag(command, "force")) {
          client.forceSchedules(queue, members(command).toList());
        } else {
          client.declareSchedules(queue, members(command).toList());
        }
        say(Map.of("declared", queue));
      }
      case "retry" -> {
        var request = RetryMessagesRequest.newBuilder().setQueue(queue).setTenant(tenant).build();
        say(Map.of("retried", client.admin().retryMessages(request).getRetried()));
      }
      case "list_schedules" -> {
        var request =
            PeekMessagesRequest.newBuilder()
                .setQueue(queue)
                .setTenant(tenant)
                .setState(MessageState.MESSAGE_STATE_RECURRING)
                .build();
        var found = client.admin().peekMessages(request).getMessagesList();
        say(Map.of("schedules", found.stream().map(PeekedMessage::getUniqueKey).toList()));
      }
      case "health" -> {
        client.health();
        say(Map.of("health", "OK"));
      }
      case "relay" -> {
        List<Value> payloads = command.getFieldsOrThrow("payloads").getListValue().getValuesList();
        say(
            Map.of(
                "relayed",
                payloads.stream().map(Value::getStringValue).map(Sample::relay).toList()));
      }
      case "batch" -> batch(client, queue, command);
      case "lookup" -> lookup(client, queue, command);
      case "consume" -> consume(client, queue, command);
      default -> publish(client, queue, command);
    }
  }

  private static Stream<Message> members(Struct command) {
    return command.getFieldsOrThrow("members").getListValue().getValuesList().stream()
        .map(Value::getStructValue)
        .map(
            each ->
                withOptions(Message.of(text(each, "queue"), text(each, "payload")), headers(each)));
  }

  private static void batch(VezClient client, String queue, Struct command) {
    Map<String, String> headers = headers(command);
    Published followUp =
        client.batch(
            withOptions(Message.of(queue, text(command, "payload")), headers),
            millis(headers, "batch_timeout_ms", 3_600_000),
            batch -> {
              members(command).forEach(batch::publish);
              if (flag(command, "cancels")) {
                var _ =
                    client.cancel(
                        queue,
                        headers.getOrDefault("tenant", ""),
                        headers.getOrDefault("unique_key", ""));
              }
              if (flag(command, "fails")) {
                throw new IllegalArgumentException("the import has failed");
              }
            });
    lastHandle = followUp;
    say(Map.of("batch", followUp.uniqueKey(), "status", statusOf(followUp)));
  }

  private static String statusOf(Published published) {
    return published.status().name().toLowerCase(Locale.ROOT);
  }

  private static void lookup(VezClient client, String queue, Struct command) {
    Duration wait = Duration.ofMillis((long) command.getFieldsOrThrow("wait_ms").getNumberValue());
    JobStatus status =
        flag(command, "handle")
            ? client.lookup(Objects.requireNonNull(lastHandle), wait)
            : command.containsFields("id")
                ? client.lookupById(queue, text(command, "tenant"), text(command, "id"), wait)
                : client.lookup(queue, text(command, "tenant"), text(command, "unique_key"), wait);
    say(
        Map.of(
            "state", status.state().name(),
            "error", status.error(),
            "result", status.result(String.class).orElse(""),
            "progress", status.progress(String.class).orElse(""),
            "cron", status.cron(),
            "counts", textOf(status.counts())));
  }

  private static String textOf(Optional<Counts> counts) {
    return counts
        .map(
            all ->
                "%d %d %d %d %b"
                    .formatted(
                        all.unfinished(),
                        all.succeeded(),
                        all.failed(),
                        all.dropped(),
                        all.allSucceeded()))
        .orElse("");
  }

  private static Map<String, String> headers(Struct command) {
    Map<String, String> headers = new HashMap<>();
    command
        .getFieldsOrThrow("headers")
        .getStructValue()
        .getFieldsMap()
        .forEach((name, value) -> headers.put(name, value.getStringValue()));
    return headers;
  }

  private static String text(Struct object, String name) {
    return object.getFieldsOrDefault(name, Value.getDefaultInstance()).getStringValue();
  }

  private static boolean flag(Struct object, String name) {
    return object.getFieldsOrDefault(name, Value.getDefaultInstance()).getBoolValue();
  }

  private static Duration millis(Map<String, String> values, String name, long otherwise) {
    String value = values.get(name);
    return Duration.ofMillis(value == null ? otherwise : Long.parseLong(value));
  }

  private static Settings settings(Struct command) {
    Settings settings = Settings.of();
    for (var each :
        command.getFieldsOrThrow("settings").getStructValue().getFieldsMap().entrySet()) {
      Value value = each.getValue();
      int number = (int) value.getNumberValue();
      settings =
          switch (each.getKey()) {
            case "visibility_timeout_ms" -> settings.visibilityTimeout(Duration.ofMillis(number));
            case "timeout_ms" -> settings.timeout(Duration.ofMillis(number));
            case "max_attempts" -> settings.maxAttempts(number);
            case "retry_delays_ms" ->
                settings.retryDelays(
                    value.getListValue().getValuesList().stream()
                        .map(delay -> Duration.ofMillis((long) delay.getNumberValue()))
                        .toArray(Duration[]::new));
            case "concurrency" -> settings.concurrency(number);
            case "weight" -> settings.weight(number);
            case "shared_limits" ->
                settings.sharedLimits(
                    value.getListValue().getValuesList().stream()
                        .map(Value::getStringValue)
                        .toArray(String[]::new));
            case "per_tenant" ->
                settings.perTenant(
                    Limits.of()
                        .concurrency(
                            (int)
                                value
                                    .getStructValue()
                                    .getFieldsOrThrow("concurrency")
                                    .getNumberValue()));
            case "per_lane" ->
                settings.perLane(
                    LaneLimits.of()
                        .concurrency(
                            (int)
                                value
                                    .getStructValue()
                                    .getFieldsOrThrow("concurrency")
                                    .getNumberValue()));
            default -> throw new IllegalStateException("Unknown setting " + each.getKey());
          };
    }
    return settings;
  }

  private static void consume(VezClient client, String queue, Struct command) {
    ConsumeOptions options =
        ConsumeOptions.DEFAULT
            .withConcurrency((int) command.getFieldsOrThrow("concurrency").getNumberValue())
            .withShutdownTimeout(millis(System.getenv(), "DRIVER_SHUTDOWN_MS", 20_000));
    JobHandler handler =
        flag(command, "typed") ? typedRoute() : JobHandler.returning(JavaDriver::handleText);
    var _ =
        client
            .consume(queue, options, handler)
            .ended()
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    say(Map.of("ended", reasonOf(failure)));
                    FAILED.countDown();
                  }
                });
  }

  private static void report(Job job, Outcome outcome) {
    String error = Objects.toString(outcome.error(), "");
    say(
        Map.of(
            "outcome",
            job.id(),
            "kind",
            outcome.kind().name().toLowerCase(Locale.ROOT),
            "error",
            "%.200s".formatted(error),
            "is_error",
            outcome.isError()));
  }

  private static JobHandler typedRoute() {
    // On a busy machine, loading Jackson would use up the timeout of the first job.
    var _ =
        new HandlerTester()
            .run(JobHandler.of(Invoice.class, (_, _) -> {}), Message.of(Invoice.of("")));
    return JobHandler.route(
        JobHandler.returning(Invoice.class, JavaDriver::handleInvoice),
        JobHandler.of(Payment.class, (job, _) -> handle(job, "payment", Map.of())),
        JobHandler.of(Reminder.class, (job, _) -> handle(job, "reminder", Map.of())));
  }

  private static Object handleInvoice(Job job, Invoice invoice) throws InterruptedException {
    String fields = invoice.at().getEpochSecond() + " " + invoice.id() + " " + invoice.amount();
    return handle(job, invoice.text(), Map.of("invoice", fields));
  }

  private static Object handleText(Job job) throws InterruptedException {
    return handle(
        job,
        job.headers().containsKey("json") ? job.json(Text.class).text() : job.text(),
        Map.of());
  }

  private static Object handle(Job job, String name, Map<String, String> details)
      throws InterruptedException {
    Map<String, String> headers = job.headers();
    STARTED.incrementAndGet();
    Map<String, Object> started = new HashMap<>(details);
    started.putAll(
        Map.of(
            "started",
            name,
            "attempts",
            job.attempts(),
            "last_attempt",
            job.isLastAttempt(),
            "tenant",
            job.tenant(),
            "trace",
            currentTrace(),
            "unique_key",
            job.uniqueKey(),
            "type",
            job.type(),
            "lane",
            job.lane(),
            "progress",
            job.progress(String.class).orElse(""),
            "counts",
            textOf(job.counts())));
    started.put(
        "run", job.plannedAt().map(at -> job.schedule() + " " + at.getEpochSecond()).orElse(""));
    say(started);
    addEffects(job, name);
    if (headers.containsKey("leaks_mb")) {
      LEAKED.add(new byte[Integer.parseInt(headers.get("leaks_mb")) << 20]);
    }
    if (headers.containsKey("kills")) {
      Runtime.getRuntime().halt(128 + 9); // As after SIGKILL.
    }
    while (STARTED.get() < Integer.parseInt(headers.getOrDefault("together", "0"))) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    TimeUnit.MILLISECONDS.sleep(millis(headers, "takes_ms", 0).toMillis());
    new CompletableFuture<Void>() // Unlike sleep, join ignores interruption.
        .completeOnTimeout(null, millis(headers, "blocks_ms", 0).toMillis(), TimeUnit.MILLISECONDS)
        .join();
    if (headers.containsKey("awaits_stop")) {
      awaitStop(job, name);
    }
    fail(headers);
    say(Map.of("finished", name));
    return switch (headers.getOrDefault("returns", "")) {
      case "invalid" -> new NoJson();
      case "huge" -> "x".repeat(70_000);
      case String text -> text;
    };
  }

  private static void addEffects(Job job, String name) {
    Map<String, String> headers = job.headers();
    if (headers.containsKey("progress")) {
      job.setProgress(headers.get("progress"));
    }
    if (headers.containsKey("then")) {
      String padding = " ".repeat(Integer.parseInt(headers.getOrDefault("then_bytes", "0")));
      Message next =
          Message.of(headers.get("then"), name + " next" + padding)
              .header("takes_ms", "300")
              .uniqueKey(headers.getOrDefault("then_key", ""))
              .onConflict(onConflict(headers, "then_on_conflict"));
      String lane = headers.get("then_lane");
      job.chain(lane == null ? next : next.lane(lane.equals("none") ? "" : lane));
    }
    if (headers.containsKey("fan_out")) {
      job.batch(
          Message.of(job.queue(), name + " done"),
          batch -> {
            for (int i = 0; i < Integer.parseInt(headers.get("fan_out")); i++) {
              batch.publish(Message.of(job.queue(), name + " member"));
            }
          });
    }
  }

  private static void awaitStop(Job job, String name) {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException stopped) {
      String reason = job.stopReason().orElseThrow().name().toLowerCase(Locale.ROOT);
      say(Map.of("stopped", name, "reason", reason));
    }
    if (!"return".equals(job.headers().get("awaits_stop"))) {
      job.checkStop();
    }
  }

  private static void fail(Map<String, String> headers) {
    String header = headers.get("retry_after");
    if (header != null) {
      throw switch (headers.getOrDefault("verdict", "")) {
        case "snooze" -> Snooze.fromHeader(header);
        case "pause" -> Pause.fromHeader(header, headers.getOrDefault("limit", ""));
        default -> RetryAfter.fromHeader(header);
      };
    }
    Duration duration = millis(headers, "verdict_ms", 0);
    Exception cause = headers.containsKey("cause") ? new IOException(headers.get("cause")) : null;
    switch (headers.getOrDefault("verdict", "")) {
      case "retry_after" -> throw new RetryAfter(duration, cause);
      case "snooze" -> throw new Snooze(duration);
      case "pause" -> throw new Pause(duration, headers.getOrDefault("limit", ""));
      case "permanent" -> throw new Permanent("bad request");
      default -> {}
    }
    if (headers.containsKey("fails")) {
      throw new IllegalStateException(headers.get("fails"), cause);
    }
    switch (headers.getOrDefault("fails_with", "")) {
      case "invalid_text" -> throw new IllegalStateException("Ann " + (char) 0xD83D);
      case "huge_text" -> throw new IllegalStateException("\u20ac".repeat(3_500_000));
      case "stack_trace" -> throw new IllegalStateException("a defect");
      case "no_text" -> throw new Unprintable();
      case "fatal" -> {
        Thread.currentThread().interrupt();
        throw new StackOverflowError("fatal");
      }
      default -> {}
    }
  }

  /** A value with a cycle, which JSON cannot represent. */
  public static final class NoJson {
    public NoJson getSelf() {
      return this;
    }
  }

  private static final class Unprintable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      throw new UnsupportedOperationException();
    }
  }

  private static void publish(VezClient client, String queue, Struct command) {
    Map<String, String> headers = headers(command);
    String how = text(command, "how");
    ByteBuffer buffer = ByteBuffer.allocate(1_024);
    List<Message> messages = new ArrayList<>();
    for (Value each : command.getFieldsOrThrow("payloads").getListValue().getValuesList()) {
      Object payload = how.equals("json") ? new Text(each.getStringValue()) : each.getStringValue();
      if (how.equals("reuse")) {
        payload = buffer.clear().put(each.getStringValue().getBytes(StandardCharsets.UTF_8)).flip();
        headers.put("index", Integer.toString(messages.size()));
      }
      Message message =
          withOptions(
              how.equals("typed")
                  ? Message.of(Invoice.of(each.getStringValue()))
                  : Message.of(queue, payload),
              headers);
      messages.add(how.equals("one_invalid") ? message.uniqueKey(each.getStringValue()) : message);
    }
    List<Published> results;
    try (Scope _ = trace(headers.getOrDefault("trace", "")).makeCurrent()) {
      // publishAll uses send, so it also stands for a stream.
      results =
          how.equals("single") || how.equals("typed")
              ? messages.stream().map(client::publish).toList()
              : client.publishAll(messages);
    }
    lastHandle = results.getLast();
    say(
        Map.of(
            "published",
            results.stream().map(Published::id).toList(),
            "statuses",
            results.stream().map(JavaDriver::statusOf).toList(),
            "unique_keys",
            results.stream().map(Published::uniqueKey).toList()));
  }

  private static Message withOptions(Message plain, Map<String, String> headers) {
    Message message =
        plain
            .headers(headers)
            .tenant(headers.getOrDefault("tenant", ""))
            .uniqueKey(headers.getOrDefault("unique_key", ""))
            .onConflict(onConflict(headers, "on_conflict"))
            .idempotencyKey(headers.getOrDefault("key", ""))
            .lane(headers.getOrDefault("lane", ""))
            .handle(Boolean.parseBoolean(headers.get("handle")))
            .keep(millis(headers, "keep_ms", 0));
    if (headers.containsKey("type")) {
      message = message.type(headers.get("type"));
    }
    if (headers.containsKey("every_ms")) {
      message = message.every(millis(headers, "every_ms", 0));
    }
    if (headers.containsKey("cron")) {
      message = message.cron(headers.get("cron"), ZoneId.of(headers.getOrDefault("zone", "UTC")));
    }
    if (headers.containsKey("delay_ms")) {
      message = message.delay(millis(headers, "delay_ms", 0));
    }
    String limit = headers.get("limit");
    return limit == null ? message : message.limit(limit, 1);
  }

  private static OnConflict onConflict(Map<String, String> headers, String name) {
    return OnConflict.valueOf(headers.getOrDefault(name, "fail").toUpperCase(Locale.ROOT));
  }

  private static String currentTrace() {
    Map<String, String> headers = new HashMap<>();
    W3CTraceContextPropagator.getInstance()
        .inject(Context.current(), headers, (_, name, value) -> headers.put(name, value));
    return headers.getOrDefault("traceparent", "");
  }

  /**
   * Returns a context with the trace of a {@code traceparent}, such as {@code 00-TRACE-SPAN-01}.
   */
  private static Context trace(String traceparent) {
    String[] parts = traceparent.split("-", -1);
    return parts.length < 4
        ? Context.root()
        : Context.root()
            .with(
                Span.wrap(
                    SpanContext.createFromRemoteParent(
                        parts[1], parts[2], TraceFlags.getSampled(), TraceState.getDefault())));
  }

  private static String reasonOf(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof VezException known) {
      return known.reason().isEmpty() ? known.code().name() : known.reason();
    }
    return failure.toString();
  }

  private static synchronized void say(Map<String, ?> event) {
    System.out.println(Json.of(event));
  }

  /** Parses a JSON object. */
  static Struct parse(String line) {
    Struct.Builder parsed = Struct.newBuilder();
    try {
      JsonFormat.parser().merge(line, parsed);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("Expected a JSON object, but got " + line, e);
    }
    return parsed.build();
  }
}
