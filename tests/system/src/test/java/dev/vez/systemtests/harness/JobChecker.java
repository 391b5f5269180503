package dev.vez.systemtests.harness;

import dev.vez.client.Counts;
import dev.vez.domain.id.LeaseId;
import dev.vez.systemtests.harness.JobEvent.Action;
import dev.vez.systemtests.harness.JobEvent.Delivered;
import dev.vez.systemtests.harness.JobEvent.Requested;
import dev.vez.systemtests.harness.JobEvent.Result;
import dev.vez.systemtests.harness.Task.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the history of a {@link JobWorkload}.
 *
 * <p>Like a {@link Checker}, it reports nothing for a correct broker and client, however slow the
 * machine is. Any lease may expire, any delivery may arrive late, and any job may run more than
 * once. So the rules compare leases by their log positions, and use times only as bounds: a request
 * takes effect after it was sent, and before its response arrived.
 */
final class JobChecker {

  /** The guarantees. */
  enum Rule {
    /** The client reports no error, and each task runs to its end. */
    NO_LOSS,
    /** A task is one message, however often it was sent. A delivery starts at most one run. */
    NO_DUPLICATES,
    /** No lease begins after a confirmed ack. */
    ACKS,
    /** While the extended lease of a running job is valid, no other lease begins. */
    EXTENSIONS,
    /** A follow-up is one message, comes after all members, and has their exact counts. */
    BATCHES,
    /** The next step is one message, which a successful run has published with its ack. */
    CHAINS,
    /** The runs of a schedule do not overlap, and each planned time has at most one. */
    SCHEDULES,
    /** A job in an ordered lane comes after its predecessor. */
    LANES
  }

  /** Allows for the differences between the clocks of broker processes. */
  static final long CLOCK_MARGIN_MILLIS = 250;

  private static final long NEVER = Long.MAX_VALUE;

  private record Timed<T>(long at, T event) {}

  /** What is known about one message ID. */
  private static final class Message {
    final Delivered first;
    final long firstDeliveredAt;
    final NavigableMap<LeaseId, Timed<Delivered>> deliveries = new TreeMap<>();
    final Set<LeaseId> ackedLeases = new HashSet<>();
    long ackedAt = NEVER;
    int starts;
    int running;

    /** The first result other than a retry, and its time. */
    Result result = Result.RETRY;

    long endedAt = NEVER;

    Message(long at, Delivered first) {
      this.first = first;
      this.firstDeliveredAt = at;
    }

    /** Whether a handler is running, and no delivery is still waiting for one. */
    boolean isRunning() {
      return running > 0 && starts == deliveries.size();
    }

    @Override
    public String toString() {
      return first.task() + " (" + first.id() + ")";
    }
  }

  private final Map<Task, Set<String>> idsOfTasks = new LinkedHashMap<>();
  private final Set<Task> published = new HashSet<>();
  private final Map<String, Message> messages = new LinkedHashMap<>();
  private final Map<LeaseId, Message> leases = new HashMap<>();
  private final Map<Long, Timed<Requested>> requests = new HashMap<>();
  private final Map<LeaseId, Long> settledAt = new HashMap<>();
  private final List<Timed<Requested>> extensions = new ArrayList<>();
  private final Map<Long, Message> successfulRuns = new HashMap<>();
  private final Map<List<Object>, Message> plannedRuns = new HashMap<>();
  private final Map<Rule, List<String>> violations = new EnumMap<>(Rule.class);
  private final Map<Rule, Long> checks = new EnumMap<>(Rule.class);

  private JobChecker() {}

  /** Returns the findings of each {@link Rule}, in order. Unfinished tasks count as lost. */
  static List<Findings> check(List<Event> events) {
    JobChecker checker = new JobChecker();
    for (Event event : events) {
      if (event instanceof Event.OfJob(long at, JobEvent job)) {
        checker.read(at, job);
      }
    }
    checker.idsOfTasks.forEach(checker::checkTask);
    checker.messages.values().forEach(checker::checkAck);
    checker.extensions.forEach(checker::checkExtension);
    checker.checkScheduleOverlaps();
    return List.of(Rule.values()).stream().map(checker::findings).toList();
  }

  private Findings findings(Rule rule) {
    return new Findings(
        rule.name().toLowerCase(Locale.ROOT).replace('_', ' '),
        violations.getOrDefault(rule, List.of()),
        checks.getOrDefault(rule, 0L));
  }

  private void read(long at, JobEvent event) {
    switch (event) {
      case JobEvent.Published(Task task, String id) -> {
        published.add(task);
        addId(task, id);
      }
      case JobEvent.Failed(String error) -> require(Rule.NO_LOSS, false, () -> error);
      case Delivered delivery -> {
        addId(delivery.task(), delivery.id());
        Message message = messages.computeIfAbsent(delivery.id(), _ -> new Message(at, delivery));
        message.deliveries.put(delivery.lease(), new Timed<>(at, delivery));
        require(
            Rule.NO_DUPLICATES,
            leases.put(delivery.lease(), message) == null,
            () -> "lease " + delivery.lease() + " of " + message + " was delivered twice");
      }
      case Requested request -> {
        if (request.action() != Action.EXTEND) {
          settledAt.putIfAbsent(request.lease(), at);
        }
        // The broker may take back a prefetched message when its stream breaks.
        if (request.action() != Action.EXTEND || messageOf(request).isRunning()) {
          requests.put(request.request(), new Timed<>(at, request));
        }
      }
      case JobEvent.Confirmed(long request) -> confirm(at, requests.remove(request));
      case JobEvent.Started(_, String id) -> {
        Message message = message(id);
        message.running++;
        message.starts++;
        require(
            Rule.NO_DUPLICATES,
            message.starts <= message.deliveries.size(),
            () -> message + " has started more often than it was delivered");
      }
      case JobEvent.Planned(String id, long epochMillis) -> checkPlanned(message(id), epochMillis);
      case JobEvent.Ended(long run, String id, Result result) -> {
        Message message = message(id);
        message.running--;
        if (result == Result.SUCCEEDED) {
          successfulRuns.put(run, message);
        }
        if (result != Result.RETRY && message.endedAt == NEVER) {
          message.result = result;
          message.endedAt = at;
        }
      }
    }
  }

  private void addId(Task task, String id) {
    Set<String> ids = idsOfTasks.computeIfAbsent(task, _ -> new LinkedHashSet<>());
    if (!id.isEmpty()) {
      ids.add(id);
    }
  }

  private void confirm(long at, @Nullable Timed<Requested> request) {
    if (request == null) {
      return;
    }
    Message message = messageOf(request.event());
    switch (request.event().action()) {
      case ACK -> {
        message.ackedAt = Math.min(message.ackedAt, at);
        message.ackedLeases.add(request.event().lease());
      }
      case EXTEND -> extensions.add(request);
      case RETURN -> {}
    }
  }

  private void checkTask(Task task, Set<String> ids) {
    if (task.kind() == Kind.SCHEDULED) {
      return;
    }
    Rule rule =
        switch (task.kind()) {
          case SINGLE, MEMBER, ORDERED, SCHEDULED -> Rule.NO_DUPLICATES;
          case STEP -> task.index() == 0 ? Rule.NO_DUPLICATES : Rule.CHAINS;
          case FOLLOW_UP -> Rule.BATCHES;
        };
    require(rule, ids.size() <= 1, () -> task + " was published more than once: " + ids);
    Message message = messageOf(task);
    require(
        Rule.NO_LOSS,
        message != null && message.endedAt != NEVER,
        () -> task + " has not run to its end");
    if (message == null) {
      return;
    }
    if (task.kind() == Kind.FOLLOW_UP) {
      checkFollowUp(message);
    } else if (task.kind() == Kind.ORDERED && task.index() > 0) {
      requireOrder(Rule.LANES, messageOf(task.at(task.index() - 1)), message);
    } else if (task.kind() == Kind.STEP && task.index() > 0) {
      Message previous = messageOf(task.at(task.index() - 1));
      requireOrder(Rule.CHAINS, previous, message);
      require(
          Rule.CHAINS,
          Objects.equals(successfulRuns.get(message.first.parentRun()), previous),
          () -> message + " was published by a run that has not succeeded");
    }
  }

  /** A member ends in the same way in every run, so the handlers know the counts. */
  private void checkFollowUp(Message followUp) {
    long succeeded = 0;
    long failed = 0;
    Task task = new Task(Kind.MEMBER, followUp.first.task().group(), 0);
    for (; published.contains(task); task = task.at(task.index() + 1)) {
      Message member = messageOf(task);
      requireOrder(Rule.BATCHES, member, followUp);
      if (member != null && member.result == Result.DEAD) {
        failed++;
      } else {
        succeeded++;
      }
    }
    Counts expected = new Counts(0, succeeded, failed, 0, failed == 0);
    for (Timed<Delivered> delivery : followUp.deliveries.values()) {
      Counts counts = delivery.event().counts();
      require(
          Rule.BATCHES,
          expected.equals(counts),
          () -> followUp + " has " + counts + " instead of " + expected);
    }
  }

  /**
   * A delivery that arrives after the confirmation may be older than the ack, because the broker
   * accepts late acks. But it cannot be older than its credit.
   */
  private void checkAck(Message message) {
    if (message.ackedAt != NEVER) {
      require(
          Rule.ACKS,
          message.ackedLeases.size() == 1
              && message.deliveries.values().stream()
                  .allMatch(each -> each.event().creditAt() <= message.ackedAt),
          () -> message + " has returned after its ack was confirmed");
    }
  }

  /** An extension counts from when the broker applies it, which is after it was sent. */
  private void checkExtension(Timed<Requested> extension) {
    Requested request = extension.event();
    Message message = messageOf(request);
    long validNanos = TimeUnit.MILLISECONDS.toNanos(request.millis() - CLOCK_MARGIN_MILLIS);
    // A settlement that names an earlier lease ends no later one.
    long validUntil =
        Math.min(extension.at() + validNanos, settledAt.getOrDefault(request.lease(), NEVER));
    require(
        Rule.EXTENSIONS,
        message.deliveries.tailMap(request.lease(), false).values().stream()
            .allMatch(later -> later.at() >= validUntil),
        () -> message + " was delivered again while its lease " + request.lease() + " was valid");
  }

  /** Until a run has ended, it is the last run of its schedule. */
  private void checkPlanned(Message run, long epochMillis) {
    if (run.endedAt == NEVER) {
      Message other = plannedRuns.putIfAbsent(List.of(run.first.task(), epochMillis), run);
      require(
          Rule.SCHEDULES,
          other == null || other.equals(run),
          () -> other + " and " + run + " were both planned for " + epochMillis);
    }
  }

  private void checkScheduleOverlaps() {
    Map<Task, Message> lastRuns = new HashMap<>();
    messages.values().stream()
        .filter(each -> each.first.task().kind() == Kind.SCHEDULED)
        .sorted(Comparator.comparing(each -> each.deliveries.firstKey()))
        .forEachOrdered(
            run -> {
              Message previous = lastRuns.put(run.first.task(), run);
              if (previous != null) {
                requireOrder(Rule.SCHEDULES, previous, run);
              }
            });
  }

  /**
   * Requires that a message was gone before another one was leased: a handler had finished it, and
   * it got no lease afterwards.
   */
  private void requireOrder(Rule rule, @Nullable Message earlier, Message later) {
    require(
        rule,
        earlier != null
            && earlier.endedAt <= later.firstDeliveredAt
            && earlier.deliveries.lastKey().compareTo(later.deliveries.firstKey()) < 0,
        () ->
            "%s was delivered before %s had ended"
                .formatted(later, Objects.toString(earlier, "a predecessor")));
  }

  private void require(Rule rule, boolean holds, Supplier<String> violation) {
    checks.merge(rule, 1L, Long::sum);
    if (!holds) {
      violations.computeIfAbsent(rule, _ -> new ArrayList<>()).add(violation.get());
    }
  }

  private Message message(String id) {
    return Objects.requireNonNull(messages.get(id), id);
  }

  private Message messageOf(Requested request) {
    return Objects.requireNonNull(leases.get(request.lease()), "lease");
  }

  private @Nullable Message messageOf(Task task) {
    return idsOfTasks.getOrDefault(task, Set.of()).stream()
        .filter(messages::containsKey)
        .findFirst()
        .map(this::message)
        .orElse(null);
  }
}
