package dev.vez.app.clients;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import dev.vez.app.cli.support.Json;
import dev.vez.app.config.LogFormat;
import dev.vez.app.logging.Logs;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Delivery;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.SendOptions;
import dev.vez.client.SentMessage;
import dev.vez.client.SubscribeOptions;
import dev.vez.client.TlsOptions;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.CancelResult;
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
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.slf4j.event.Level;

/** Runs the Java client for the conformance suite, as the drivers of the other languages do. */
final class JavaDriver {

  private static final AtomicInteger STARTED = new AtomicInteger();

  private JavaDriver() {}

  public static void main(String[] args) throws IOException {
    Logs.start(Level.WARN, LogFormat.TEXT); // The command line's classes turn logging off.
    List<BrokerAddress> addresses = BrokerAddress.parseAll(variable("VEZ_ADDR", ""));
    Duration timeout = millis("DRIVER_TIMEOUT_MS", ProducerOptions.DEFAULT.timeout());
    ClientOptions defaults = ClientOptions.DEFAULT;
    ClientOptions options =
        new ClientOptions(defaults.connectTimeout(), timeout, defaults.maxMessageBytes())
            .withApiKey(variable("VEZ_API_KEY", ""));
    String authorities = variable("VEZ_TLS_CA_CERT", "");
    if (addresses.getFirst().secure() && !authorities.isEmpty()) {
      options = options.withTls(new TlsOptions(Path.of(authorities), null, null));
    }
    VezClient client = VezClient.of(addresses, options);
    Producer producer =
        client.producer(
            ProducerOptions.DEFAULT
                .withTimeout(timeout)
                .withIdempotency(Boolean.parseBoolean(variable("DRIVER_IDEMPOTENT", "true"))));
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      Struct command = parse(line);
      try {
        switch (command.getFieldsOrThrow("do").getStringValue()) {
          case "consume" -> consume(client, command);
          case "cancel" -> cancel(client, command);
          default -> publish(producer, command);
        }
      } catch (IllegalArgumentException invalid) {
        say(Map.of("rejected", "INVALID_ARGUMENT"));
      }
    }
    Runtime.getRuntime().halt(1); // The test has ended.
  }

  private static String variable(String name, String otherwise) {
    return System.getenv().getOrDefault(name, otherwise);
  }

  private static Duration millis(String name, Duration otherwise) {
    String value = variable(name, "");
    return value.isEmpty() ? otherwise : Duration.ofMillis(Long.parseLong(value));
  }

  private static void cancel(VezClient client, Struct command) {
    CancelResult result =
        client
            .cancel(
                command.getFieldsOrThrow("queue").getStringValue(),
                List.of(command.getFieldsOrThrow("name").getStringValue()))
            .toCompletableFuture()
            .join()
            .getFirst();
    say(Map.of("cancelled", result.name().replace("CANCEL_RESULT_", "")));
  }

  private static void consume(VezClient client, Struct command) {
    Consumer consumer =
        client.subscribe(
            command.getFieldsOrThrow("queue").getStringValue(),
            SubscribeOptions.DEFAULT
                .withConcurrency((int) command.getFieldsOrThrow("concurrency").getNumberValue())
                .withShutdownTimeout(
                    millis("DRIVER_SHUTDOWN_MS", SubscribeOptions.DEFAULT.shutdownTimeout())),
            JavaDriver::handle);
    var _ =
        consumer
            .ended()
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    say(Map.of("ended", reasonOf(failure)));
                  }
                });
  }

  private static void handle(Delivery delivery) throws InterruptedException {
    String name = delivery.message().payload().toStringUtf8();
    Map<String, String> headers = delivery.message().headers();
    STARTED.incrementAndGet();
    say(
        Map.of(
            "started",
            name,
            "attempts",
            delivery.message().attempts(),
            "tenant",
            headers.getOrDefault("tenant", ""),
            "trace",
            currentTrace()));
    while (STARTED.get() < Integer.parseInt(headers.getOrDefault("together", "0"))) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    TimeUnit.MILLISECONDS.sleep(Integer.parseInt(headers.getOrDefault("takes_ms", "0")));
    new CompletableFuture<Void>() // Unlike sleep, join ignores interruption.
        .completeOnTimeout(
            null, Long.parseLong(headers.getOrDefault("blocks_ms", "0")), TimeUnit.MILLISECONDS)
        .join();
    switch (headers.getOrDefault("fails_with", "")) {
      case "invalid_text" -> throw new IllegalStateException("Ann " + (char) 0xD83D);
      case "huge_text" -> throw new IllegalStateException("\u20ac".repeat(3_500_000));
      case "no_text" -> throw new Unprintable();
      case "fatal" -> {
        Thread.currentThread().interrupt();
        throw new StackOverflowError("fatal");
      }
      default -> {}
    }
    if (headers.containsKey("fails")) {
      throw new IllegalStateException(headers.get("fails"));
    }
    say(Map.of("finished", name));
  }

  private static final class Unprintable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      throw new UnsupportedOperationException();
    }
  }

  /** The producer always sends in batches, so all ways to publish are the same. */
  private static void publish(Producer producer, Struct command) {
    Map<String, String> headers =
        command.getFieldsOrThrow("headers").getStructValue().getFieldsMap().entrySet().stream()
            .collect(
                Collectors.toMap(
                    Map.Entry::getKey,
                    each -> each.getValue().getStringValue(),
                    (a, _) -> a,
                    HashMap::new));
    SendOptions options =
        SendOptions.DEFAULT
            .withDelay(Duration.ofMillis(Long.parseLong(headers.getOrDefault("delay_ms", "0"))))
            .withName(headers.getOrDefault("name", ""))
            .withIdempotencyKey(headers.getOrDefault("key", ""));
    boolean reuses = command.getFieldsOrThrow("how").getStringValue().equals("reuse");
    List<CompletionStage<SentMessage>> answers = new ArrayList<>();
    try (Scope _ = trace(headers.getOrDefault("trace", "")).makeCurrent()) {
      for (Value payload : command.getFieldsOrThrow("payloads").getListValue().getValuesList()) {
        if (reuses) { // A ByteString is immutable, so only the map can be reused.
          headers.put("index", Integer.toString(answers.size()));
        }
        answers.add(
            producer.send(
                command.getFieldsOrThrow("queue").getStringValue(),
                headers,
                ByteString.copyFromUtf8(payload.getStringValue()),
                options));
      }
    }
    headers.clear();
    try {
      List<SentMessage> sent =
          answers.stream().map(each -> each.toCompletableFuture().join()).toList();
      say(
          Map.of(
              "published",
              sent.stream().map(SentMessage::id).toList(),
              "duplicates",
              sent.stream().map(SentMessage::isDuplicate).toList()));
    } catch (CompletionException failure) {
      say(Map.of("rejected", reasonOf(failure)));
    }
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
    return failure.getCause() instanceof VezException known && !known.reason().isEmpty()
        ? known.reason()
        : failure.toString();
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
