package dev.vez.cli.queue;

import com.google.protobuf.ByteString;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.FileReadFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.client.Message;
import dev.vez.client.OnConflict;
import dev.vez.client.Producer;
import dev.vez.client.Published;
import dev.vez.ports.delivery.BrokerHeaders;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez publish}. */
@Command(
    name = "publish",
    description = "Publishes a message and prints its ID once the message is durable.",
    footer = {
      "",
      "`vez lookup` and `vez cancel` accept the ID; with --count, that needs --handle. Duplicates,"
          + " skips and replacements are reported on standard error.",
      "",
      "Examples:",
      "  vez publish orders 'hello' --tenant acme",
      "  id=$(vez publish mail '{}' --type send-mail --delay 1h); vez cancel mail $id",
      "  vez publish llm 'summarize 42' --tenant acme --limit llm:tokens=950",
      "  vez publish mail 'invoice 42 is due' --delay 2h --unique-key invoice-42",
      "  vez publish index 'doc 7' --unique-key doc-7 --on-conflict skip",
      "  vez publish mail 'your code is 1234' --ttl 5m",
      "  vez publish sync '' --unique-key daily --cron '0 2 * * *' --zone Asia/Tokyo",
      "  vez publish reports 'nightly report' --idempotency-key report-2026-12-24"
    })
public final class PublishCommand extends BrokerCommand {

  /** Maximum number of concurrent calls with {@code --count}. */
  private static final int PIPELINE = 256;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PAYLOAD",
      description = "Payload, as text.")
  private @Nullable String text;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the payload from a file instead; - for standard input.")
  private @Nullable Path file;

  @Option(names = "--tenant", paramLabel = "TENANT", description = "Tenant the message belongs to.")
  private @Nullable String tenant;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description = "Job type, by which a worker chooses its handler.")
  private @Nullable String type;

  @Option(names = "--lane", paramLabel = "LANE", description = "Lane within the tenant.")
  private String lane = "";

  @Option(
      names = "--limit",
      paramLabel = "NAME=AMOUNT",
      description = "Amount the message takes from one of the queue's shared limits; repeatable.")
  private Map<String, Long> limits = new LinkedHashMap<>();

  @Option(names = "--header", paramLabel = "NAME=VALUE", description = "Header; repeatable.")
  private Map<String, String> headers = new LinkedHashMap<>();

  @Option(
      names = "--delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Delay delivery by this long, such as 2h.")
  private @Nullable Duration delay;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Delay delivery until this time, such as 2026-12-24T09:00 (local time) or"
              + " 2026-12-24T09:00:00Z.")
  private @Nullable String at;

  private @Nullable Instant deliverAt;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Time to live, such as 5m: drop the message if it is still undelivered this long"
              + " after its delay; 0 for never.")
  private @Nullable Duration ttl;

  @Option(
      names = "--unique-key",
      paramLabel = "KEY",
      description = "Key that only one unfinished message of the queue and tenant can hold.")
  private @Nullable String uniqueKey;

  @Option(
      names = "--on-conflict",
      paramLabel = "ACTION",
      description = "If the unique key is held: fail (default), skip or replace.")
  private @Nullable OnConflict onConflict;

  @Option(
      names = "--max-delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "With --on-conflict replace: maximum total delay across all replacements.")
  private Duration maxDelay = Duration.ZERO;

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Create a recurring schedule with this interval, such as 15m. Requires --unique-key.")
  private @Nullable Duration every;

  @Option(
      names = "--cron",
      paramLabel = "EXPRESSION",
      description =
          "Create a recurring schedule from a five-field cron expression. Requires --unique-key.")
  private @Nullable String cron;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "Time zone of --cron, such as Europe/Berlin (default: UTC).")
  private @Nullable String zone;

  @Option(
      names = "--jitter",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Delay each run of the schedule by a fixed offset below this duration, such as 10m.")
  private @Nullable Duration jitter;

  @Option(
      names = "--catch-up",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Make up for each run that the schedule has missed within this time, such as 7d"
              + " (default: an outage leaves one run).")
  private @Nullable Duration catchUp;

  @Option(
      names = "--handle",
      description = "Let `vez lookup` and `vez cancel` find the ID (default, except with --count).")
  private boolean handle;

  @Option(
      names = "--keep",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Keep the outcome and result this long for `vez lookup`.")
  private @Nullable Duration keep;

  @Option(
      names = "--idempotency-key",
      paramLabel = "KEY",
      description = "Skip publishing if a message with this key was already accepted.")
  private String idempotencyKey = "";

  @Option(names = "--count", paramLabel = "N", description = "Number of copies (default: 1).")
  private int count = 1;

  @Override
  protected void check() {
    if ((text == null) == (file == null)) {
      throw usageError("specify either PAYLOAD or --file FILE (- for standard input)");
    }
    if ("".equals(tenant)) {
      throw usageError("--tenant must not be empty");
    }
    for (String header : headers.keySet()) {
      if (BrokerHeaders.contains(header)) {
        throw usageError("--header: only the broker can set " + header + "; choose another name");
      }
    }
    if (count < 1) {
      throw usageError("--count must be at least 1");
    }
    if (delay != null && at != null) {
      throw usageError("--delay cannot be combined with --at");
    }
    if (every != null && cron != null) {
      throw usageError("--every cannot be combined with --cron");
    }
    if ((jitter != null || catchUp != null) && every == null && cron == null) {
      throw usageError(
          (jitter == null ? "--catch-up" : "--jitter") + " requires --every or --cron");
    }
    if (zone != null && cron == null) {
      throw usageError("--zone requires --cron");
    }
    checkUniqueKey();
    deliverAt = at == null ? null : time(at);
    try {
      Message _ = message(ByteString.EMPTY);
    } catch (IllegalArgumentException outOfRange) {
      throw usageError(String.valueOf(outOfRange.getMessage()));
    }
  }

  private void checkUniqueKey() {
    if ("".equals(uniqueKey)) {
      throw usageError("--unique-key must not be empty");
    }
    if (uniqueKey == null && (every != null || cron != null || onConflict != null)) {
      throw usageError("--every, --cron and --on-conflict require --unique-key");
    }
    if (!maxDelay.isZero() && onConflict != OnConflict.REPLACE) {
      throw usageError("--max-delay requires --on-conflict replace");
    }
  }

  private Message message(ByteString payload) {
    Message message =
        Message.of(queue, payload)
            .headers(headers)
            .idempotencyKey(idempotencyKey)
            .maxDelay(maxDelay);
    if (type != null) {
      message = message.type(type);
    }
    if (uniqueKey != null) {
      message = message.uniqueKey(uniqueKey);
    } else if (handle || count == 1) {
      message = message.handle(true);
    }
    if (onConflict != null) {
      message = message.onConflict(onConflict);
    }
    if (!lane.isEmpty()) {
      message = message.lane(lane);
    }
    if (tenant != null) {
      message = message.tenant(tenant);
    }
    for (Map.Entry<String, Long> limit : limits.entrySet()) {
      try {
        message = message.limit(limit.getKey(), limit.getValue());
      } catch (IllegalArgumentException invalid) {
        throw usageError("--limit: " + invalid.getMessage());
      }
    }
    if (every != null) {
      message = message.every(every);
    }
    if (cron != null) {
      message = message.cron(cron, zoneId());
    }
    if (jitter != null) {
      message = message.jitter(jitter);
    }
    if (catchUp != null) {
      message = message.catchUp(catchUp);
    }
    if (keep != null) {
      message = message.keep(keep);
    }
    if (ttl != null) {
      message = message.ttl(ttl);
    }
    if (delay != null) {
      return message.delay(delay);
    }
    return deliverAt == null ? message : message.at(deliverAt);
  }

  private ZoneId zoneId() {
    try {
      return ZoneId.of(zone == null ? "UTC" : zone);
    } catch (DateTimeException unknown) {
      throw usageError("--zone must be a time zone such as Europe/Berlin, but is " + zone);
    }
  }

  private Instant time(String text) {
    try {
      Instant time =
          text.endsWith("Z")
              ? Instant.parse(text)
              : LocalDateTime.parse(text).atZone(ZoneId.systemDefault()).toInstant();
      if (time.isBefore(Instant.now())) {
        throw usageError("--at must be in the future, but is " + text);
      }
      return time;
    } catch (DateTimeParseException e) {
      throw usageError(
          "--at must be a time such as 2026-12-24T09:00 or 2026-12-24T09:00:00Z, but is " + text);
    }
  }

  @Override
  protected void run(BrokerSession session) {
    Message message = message(payload());
    Queue<CompletionStage<Published>> underWay = new ArrayDeque<>();
    try (Producer producer = session.producer()) {
      for (int sent = 0; sent < count; sent++) {
        if (underWay.size() == PIPELINE) {
          printNext(session, underWay);
        }
        underWay.add(producer.send(message));
      }
      while (!underWay.isEmpty()) {
        printNext(session, underWay);
      }
    }
  }

  private void printNext(BrokerSession session, Queue<CompletionStage<Published>> underWay) {
    Published sent = session.await(underWay.remove());
    print(
        PublishResult.newBuilder()
            .setMessageId(sent.id())
            .setStatus(PublishStatus.valueOf("PUBLISH_STATUS_" + sent.status().name()))
            .setUniqueKey(sent.uniqueKey())
            .setHasHandle(sent.hasHandle())
            .build(),
        _ -> printForPeople(sent));
  }

  /** Standard output contains only the ID, so that a shell script can capture it. */
  private void printForPeople(Published sent) {
    out().println(sent.id());
    String key = "\"" + TerminalText.of(sent.uniqueKey()) + "\"";
    switch (sent.status()) {
      case CREATED, PENDING -> {}
      case DUPLICATE -> note("Duplicate: nothing was published; the ID is the earlier message's");
      case SKIPPED -> note("Skipped: the message with this ID already holds the key " + key);
      case REPLACED ->
          note(
              every == null && cron == null
                  ? "Replaced the message that held the key " + key
                  : "Updated the schedule " + key);
    }
    if (count == 1 && !sent.uniqueKey().isEmpty() && !sent.uniqueKey().equals(uniqueKey)) {
      note("The queue's script chose the key " + key);
    }
  }

  private ByteString payload() {
    Path from = file;
    if (from == null) {
      return ByteString.copyFromUtf8(text == null ? "" : text);
    }
    boolean standardInput = from.toString().equals("-");
    try (InputStream in = standardInput ? System.in : Files.newInputStream(from)) {
      return ByteString.readFrom(in);
    } catch (IOException e) {
      throw FileReadFailure.failure("the payload from " + from, e);
    }
  }
}
