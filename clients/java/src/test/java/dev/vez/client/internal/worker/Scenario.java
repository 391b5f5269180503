package dev.vez.client.internal.worker;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NackResult;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A shell that speaks the language of clients/conformance/worker/README.md. */
final class Scenario implements Shell {

  /** A settlement or an extension that was sent. */
  record Sent(String kind, String lease, String details) {}

  /** An event's name, its first argument, and all of its arguments as options. */
  private record Words(String name, String first, Map<String, String> options) {

    static Words of(String text) {
      List<String> words = List.of(text.strip().split(" +", -1));
      Map<String, String> options = new HashMap<>();
      for (String each : words.subList(1, words.size())) {
        String[] pair = (each + "=").split("=", -1);
        options.put(pair[0], pair[1]);
      }
      return new Words(words.getFirst(), words.size() > 1 ? words.get(1) : "", options);
    }

    boolean has(String option) {
      return options.containsKey(option);
    }

    String text(String option) {
      return options.getOrDefault(option, "");
    }

    int number(String option, int otherwise) {
      return has(option) ? Integer.parseInt(text(option)) : otherwise;
    }

    long millis(String option, long otherwise) {
      return has(option) ? micros(text(option)) / 1_000 : otherwise;
    }
  }

  private static final Map<String, Integer> FAILURES =
      Map.of("invalid", 3, "retryable", 9, "internal", 13, "unavailable", 14);

  final WorkerStateMachine machine;
  final Map<Attempt, String> names = new LinkedHashMap<>();
  final ArrayDeque<Attempt> starting = new ArrayDeque<>();
  final ArrayDeque<List<Sent>> unanswered = new ArrayDeque<>();
  boolean isManual;

  private final Map<String, Attempt> attempts = new HashMap<>();
  private final List<String> actions = new ArrayList<>();
  private Now now = new Now(0, 0);
  private long wallMillis = 1_000_000_000_000L;

  Scenario(String header) {
    Words words = Words.of(header);
    var options =
        new SubscriberOptions(
            words.number("concurrency", 1),
            words.number("prefetch", SubscriberOptions.ADAPTIVE),
            5 * Now.SECOND,
            20 * Now.SECOND,
            words.number("reported", SubscriberOptions.REPORTED_STARTS),
            Long.MAX_VALUE);
    machine = new WorkerStateMachine(this, options, now);
  }

  private static long micros(String duration) {
    long unit = duration.endsWith("us") ? 1 : duration.endsWith("ms") ? 1_000 : 1_000_000;
    return unit * Long.parseLong(duration.substring(0, duration.length() - (unit > 1_000 ? 1 : 2)));
  }

  /** Applies the events of a line, and returns the actions. */
  String step(String time, String events) {
    actions.clear();
    now = new Now(micros(time), wallMillis + micros(time) / 1_000);
    SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
    for (String event : events.split(" \\+ ", -1)) {
      apply(Words.of(event), response);
    }
    if (response.build().getSerializedSize() > 0) {
      machine.response(response.build(), now);
    }
    while (!isManual && (!starting.isEmpty() || write())) {
      while (!starting.isEmpty()) {
        begin(starting.element(), true);
      }
    }
    return String.join("; ", actions);
  }

  private void apply(Words event, SubscribeResponse.Builder response) {
    int size = event.number("bytes", 0);
    switch (event.name) {
      case "opened" -> {
        unanswered.clear();
        machine.opened(event.number("bytes", 65_536));
      }
      case "closed" ->
          machine.closed(Status.fromCodeValue(Integer.parseInt(event.first)).getCode(), "", now);
      case "deliver" -> deliver(response.addDeliveriesBuilder(), event);
      case "answer" -> answer(response.addSettledBuilder(), event);
      case "stop" -> response.addStopped(ByteString.copyFromUtf8(event.first));
      case "begin" -> begin(job(event), false);
      case "limit" ->
          machine.limit(
              job(event),
              event.millis("timeout", 0),
              event.has("last"),
              event.millis("backoff", -1));
      case "progress" -> machine.progress(job(event), ByteString.copyFromUtf8(event.text("value")));
      case "return" -> {
        Done.Builder ack = Done.newBuilder();
        if (event.has("publish")) {
          ack.addPublishBuilder().setQueue("q");
        }
        machine.returned(job(event), ack.build(), size, now);
      }
      case "fail" -> machine.returned(job(event), nack(event.text("verdict")), size, now);
      case "shutdown" -> machine.shutdown(micros(event.first), now);
      case "step" -> wallMillis += micros(event.first) / 1_000;
      case "health" -> actions.add(machine.isHealthy(now) ? "healthy" : "unhealthy");
      case "manual", "auto" -> isManual = event.name.equals("manual");
      case "tick" -> machine.tick(now);
      case "writable" -> write();
      default -> throw new IllegalArgumentException("Unknown event: " + event);
    }
  }

  private Attempt job(Words event) {
    return requireNonNull(attempts.get(event.first), event.first);
  }

  private static Nack nack(String verdict) {
    Nack.Builder nack = Nack.newBuilder().setError("error");
    if (verdict.equals("pause_limit")) {
      nack.getPauseBuilder().setLimit("api");
    } else if (!verdict.isEmpty()) {
      var field = Nack.getDescriptor().findFieldByName(verdict);
      nack.setField(field, nack.getField(field));
    }
    return nack.build();
  }

  private void deliver(Delivery.Builder delivery, Words event) {
    long visibility = event.millis("visibility", 30_000);
    delivery
        .setLeaseId(ByteString.copyFromUtf8(event.first))
        .setLosses(event.number("losses", 0))
        .setMaxAttempts(event.number("max_attempts", 0))
        .setLeaseMs(visibility)
        .setVisibilityTimeoutMs(visibility)
        .setClientDeadlineMs(now.wallMillis() + visibility - event.millis("age", 0))
        .setTimeoutMs(event.millis("timeout", 0))
        .setLastAttempt(event.has("last"))
        .setTimed(event.has("timed"))
        .setKeepsResult(event.has("keep"))
        .getMessageBuilder()
        .setId(event.first.split("#", -1)[0])
        .setType(event.text("type"))
        .getMetadataBuilder()
        .setAttempts(event.number("attempts", 0));
  }

  private void answer(SettleResponse.Builder answer, Words event) {
    List<Sent> items = unanswered.isEmpty() ? List.of() : unanswered.remove();
    if (FAILURES.containsKey(event.text("all"))) {
      fail(answer.getFailureBuilder(), event.text("all"));
    }
    for (int i = 0; i < items.size() && !event.has("all"); i++) {
      boolean isNack = items.get(i).kind.equals("nack");
      String result =
          event.options.getOrDefault(items.get(i).lease, isNack ? "retrying" : "settled");
      String decision = "unspecified";
      if (FAILURES.containsKey(result)) {
        fail(answer.addFailuresBuilder().setIndex(i).getFailureBuilder(), result);
        result = "failed";
      } else if (Set.of("retrying", "postponed", "dead", "dropped").contains(result)) {
        decision = result;
        result = "settled";
      }
      answer.addResults(SettleStatus.valueOf("SETTLE_STATUS_" + result.toUpperCase(Locale.ROOT)));
      if (isNack) {
        answer.addNackResults(
            NackResult.valueOf("NACK_RESULT_" + decision.toUpperCase(Locale.ROOT)));
      }
    }
  }

  private static void fail(dev.vez.protos.vez.v1.Failure.Builder failure, String name) {
    failure.setCode(requireNonNull(FAILURES.get(name))).setRetryable(name.equals("retryable"));
  }

  private void begin(Attempt attempt, boolean isQuiet) {
    starting.remove(attempt);
    if (!machine.begin(attempt, now)) {
      act("hold", name(attempt));
    } else if (!isQuiet) {
      act("call", name(attempt));
    }
  }

  private boolean write() {
    int position = actions.size();
    SubscribeRequest request = machine.writable(now);
    if (request == null) {
      return false;
    }
    List<Sent> items = items(request.getSettle());
    if (!items.isEmpty()) {
      unanswered.add(items);
    }
    actions.add(
        position,
        join(
            " ",
            "send",
            items.stream()
                .map(x -> join(":", x.kind + "=" + x.lease, x.details))
                .collect(joining(" ")),
            request.getStarted().isEmpty() ? "" : "started=" + request.getStarted().toStringUtf8(),
            request.hasAbandonedHandlers() ? "abandoned=" + request.getAbandonedHandlers() : "",
            request.getCredit() == 0 ? "" : "credit=" + request.getCredit()));
    return true;
  }

  private static List<Sent> items(SettleRequest settle) {
    List<Sent> all = new ArrayList<>();
    settle.getAcksList().forEach(each -> all.add(sent("ack", each)));
    for (Nack each : settle.getNacksList()) {
      String verdict = lower(each.getVerdictCase()).replace("verdict_not_set", "");
      String abandoned = each.getAbandoned() ? "abandoned" : "";
      String worked = worked(each.getWorkedMs());
      String backoff = each.hasBackoffMs() ? "after" + each.getBackoffMs() + "ms" : "";
      all.add(
          sent("nack", each.getLeaseId(), verdict, abandoned, each.getJobType(), backoff, worked));
    }
    for (var each : settle.getExtendsList()) {
      all.add(sent("extend", each.getLeaseId(), each.getProgress().toStringUtf8()));
    }
    settle
        .getDoneList()
        .forEach(x -> all.add(sent("done", x.getLeaseId(), worked(x.getWorkedMs()))));
    settle.getReleasesList().forEach(each -> all.add(sent("release", each)));
    return all;
  }

  private static Sent sent(String kind, ByteString lease, String... details) {
    return new Sent(kind, lease.toStringUtf8(), join(":", details));
  }

  private static String worked(long millis) {
    return millis == 0 ? "" : millis + "ms";
  }

  private static String join(String separator, String... words) {
    return Stream.of(words).filter(each -> !each.isEmpty()).collect(joining(separator));
  }

  private static String lower(@Nullable Enum<?> value) {
    return value == null ? "" : value.name().toLowerCase(Locale.ROOT);
  }

  private String name(Attempt attempt) {
    String name = names.computeIfAbsent(attempt, each -> each.leaseId.toStringUtf8());
    attempts.put(name, attempt);
    return name;
  }

  private void act(String... words) {
    actions.add(join(" ", words));
  }

  @Override
  public boolean allowsOneAttempt(String jobType) {
    return jobType.equals("once");
  }

  @Override
  public void connect(long delayMicros) {
    act("connect", delayMicros / 1_000 + "ms");
  }

  @Override
  public void disconnect() {
    act("disconnect");
  }

  @Override
  public void halfClose() {
    act("half_close");
  }

  @Override
  public void start(Attempt attempt) {
    starting.add(attempt);
    act("start", name(attempt));
  }

  @Override
  public void signal(Attempt attempt, StopCause reason) {
    act("signal", name(attempt), lower(reason));
  }

  @Override
  public String abandon(Attempt attempt) {
    act("abandon", name(attempt));
    return "";
  }

  @Override
  public void outcome(Attempt attempt, OutcomeKind kind, boolean isError) {
    act("outcome", name(attempt), lower(kind), isError ? "error" : "");
  }

  @Override
  public void log(Notice notice, @Nullable Attempt attempt, String detail) {
    act("log", lower(notice), attempt == null ? "" : name(attempt));
  }

  @Override
  public void end(@Nullable Failure failure) {
    act("end", lower(failure));
  }
}
