package dev.vez.systemtests.harness;

import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.InterceptedClients;
import dev.vez.client.Job;
import dev.vez.client.LaneLimits;
import dev.vez.client.Message;
import dev.vez.client.Permanent;
import dev.vez.client.Published;
import dev.vez.client.RetryAfter;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.systemtests.harness.JobEvent.Result;
import dev.vez.systemtests.harness.Task.Kind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * An application that uses the Java client: single jobs, some of which outlast their leases,
 * chains, batches, ordered lanes and schedules. Its clients outlive the broker processes, and
 * reconnect and retry by themselves. {@link JobChecker} checks its history.
 */
public final class JobWorkload implements AutoCloseable {

  private static final Duration VISIBILITY = Duration.ofSeconds(2);

  /** Outlasts a lease, and two intervals of a schedule. */
  private static final Duration SLOW_JOB = Duration.ofMillis(2_500);

  /** Longer than any outage that a campaign tolerates, so that no call may fail. */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(15);

  private static final Duration WAIT_LIMIT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int BACKLOG_MAX = 300;
  private static final int WORKERS = 2;
  private static final int TENANTS = 4;
  private static final int LANES = 3;
  private static final int SCHEDULES = 3;
  private static final int BURST = 8;
  private static final int STEPS = 4;

  /** Members that the producer publishes. The last of them publishes one more. */
  private static final int MEMBERS = 6;

  private static final int DEAD_MEMBER = 2;

  private final History history;
  private final String jobs;
  private final String lanes;
  private final List<VezClient> clients = new ArrayList<>();
  private final VezClient producer;
  private final List<Thread> threads = new ArrayList<>();
  private final Set<Task> published = ConcurrentHashMap.newKeySet();
  private final Set<Task> ended = ConcurrentHashMap.newKeySet();
  private final Set<String> started = ConcurrentHashMap.newKeySet();
  private final AtomicInteger singles = new AtomicInteger();
  private final AtomicLong runs = new AtomicLong();
  private volatile boolean isHeld;
  private volatile boolean isStopped;

  /**
   * Creates the clients, without connecting.
   *
   * @param name prefix of the queues, which must be empty
   */
  public JobWorkload(History history, List<BrokerAddress> addresses, String name) {
    this.history = history;
    this.jobs = name + "-jobs";
    this.lanes = name + "-lanes";
    JobTap tap = new JobTap(history);
    for (int i = 0; i <= WORKERS; i++) {
      clients.add(
          InterceptedClients.of(addresses, ClientOptions.DEFAULT.withTimeout(CALL_TIMEOUT), tap));
    }
    this.producer = clients.getFirst();
  }

  /** Declares the queues and schedules, and starts the load. The broker must be running. */
  public void start() {
    Settings settings =
        Settings.of().visibilityTimeout(VISIBILITY).maxAttempts(0).retryDelays(POLL);
    producer.declareQueue(jobs, settings);
    producer.declareQueue(lanes, settings.keepOrder(true).perLane(LaneLimits.of().concurrency(1)));
    for (int i = 0; i < SCHEDULES; i++) {
      Task task = new Task(Kind.SCHEDULED, i, 0);
      producer.publish(message(jobs, task).uniqueKey(task.toString()).every(Duration.ofSeconds(1)));
    }
    for (VezClient worker : clients.subList(1, clients.size())) {
      worker.consume(jobs, 16, this::handle);
      worker.consume(lanes, LANES, this::handle);
    }
    produce(150, _ -> publishSingles(jobs, BURST));
    produce(150, chain -> publish(jobs, new Task(Kind.STEP, chain, 0)));
    produce(300, this::publishBatch);
    IntStream.range(0, LANES)
        .forEach(lane -> produce(150, i -> publish(lanes, new Task(Kind.ORDERED, lane, i))));
  }

  /** Pauses or resumes the producers. */
  public void hold(boolean holds) {
    isHeld = holds;
  }

  /** Waits until the workers have finished another job. */
  public void awaitProgress() {
    int before = ended.size();
    await("another job to end", () -> ended.size() > before);
  }

  /**
   * Continues until every rule has something to check, stops the producers and schedules, and waits
   * until all jobs are done.
   *
   * @param address of a running broker process
   */
  public void drain(BrokerAddress address) {
    await(
        "every rule to be exercised",
        () -> JobChecker.check(history.events()).stream().allMatch(rule -> rule.judged() > 0));
    isStopped = true;
    await("the producers to stop", () -> threads.stream().noneMatch(Thread::isAlive));
    for (int i = 0; i < SCHEDULES; i++) {
      Task task = new Task(Kind.SCHEDULED, i, 0);
      var _ = producer.cancel(jobs, tenant(task), task.toString());
    }
    awaitEmpty(address);
  }

  /**
   * Runs some more jobs after {@link #drain} and a restart. Messages that the restart has brought
   * back are delivered too.
   */
  public void drainAgain(BrokerAddress address) {
    publishSingles(jobs, TENANTS);
    publishSingles(lanes, TENANTS);
    awaitEmpty(address);
  }

  private void awaitEmpty(BrokerAddress address) {
    try (TestClient client = TestClient.of(address)) {
      await(
          "all jobs to end",
          () ->
              ended.containsAll(published)
                  && Drain.isEmpty(client, jobs)
                  && Drain.isEmpty(client, lanes));
    }
  }

  /**
   * Runs a scenario, and checks the history. If the scenario fails, for example because a lost job
   * never ends, the error includes what the checker has found.
   *
   * @param file where to write the history after a failure
   */
  public Verdict check(Path file, Runnable scenario) {
    try {
      scenario.run();
    } catch (AssertionError | RuntimeException failure) {
      history.writeTo(file);
      try {
        Verdict.onJobs(history).assertNothingFound(file);
      } catch (AssertionError violations) {
        failure.addSuppressed(violations);
      }
      throw failure;
    }
    Verdict verdict = Verdict.onJobs(history);
    verdict.assertNothingFound(file);
    return verdict;
  }

  @Override
  public void close() {
    isStopped = true;
    threads.forEach(Thread::interrupt);
    clients.forEach(VezClient::close);
  }

  // Producers

  /** Calls {@code step} with 0, 1, 2 and so on, with random pauses. */
  private void produce(int pauseMillisMax, IntConsumer step) {
    Runnable loop =
        () -> {
          try {
            for (int next = 0; !isStopped; ) {
              if (!isHeld && history.hasRoom() && published.size() - ended.size() < BACKLOG_MAX) {
                step.accept(next++);
              }
              Elapse.of(Duration.ofMillis(ThreadLocalRandom.current().nextInt(pauseMillisMax)));
            }
          } catch (RuntimeException failure) {
            history.add(new JobEvent.Failed("a producer has failed: " + failure));
          }
        };
    threads.add(Thread.ofPlatform().daemon().name("job-producer").start(loop));
  }

  private void publishSingles(String queue, int count) {
    List<Task> tasks =
        IntStream.range(0, count)
            .mapToObj(_ -> new Task(Kind.SINGLE, singles.getAndIncrement(), 0))
            .toList();
    List<Published> accepted =
        producer.publishAll(tasks.stream().map(task -> message(queue, task)).toList());
    for (int i = 0; i < count; i++) {
      expect(tasks.get(i), accepted.get(i));
    }
  }

  private void publish(String queue, Task task) {
    expect(task, producer.publish(message(queue, task)));
  }

  private void publishBatch(int group) {
    Task followUp = new Task(Kind.FOLLOW_UP, group, 0);
    List<Task> members =
        IntStream.range(0, MEMBERS).mapToObj(i -> new Task(Kind.MEMBER, group, i)).toList();
    Published accepted =
        producer.batch(
            message(jobs, followUp),
            batch -> members.forEach(each -> batch.publish(message(jobs, each))));
    members.forEach(each -> expect(each, ""));
    expect(followUp, accepted);
  }

  /** A repeated request must not be taken for another message with the same key. */
  private void expect(Task task, Published accepted) {
    if (accepted.status() != Published.Status.CREATED) {
      history.add(new JobEvent.Failed(task + " was published as " + accepted.status()));
    }
    expect(task, accepted.id());
  }

  private void expect(Task task, String id) {
    history.add(new JobEvent.Published(task, id));
    published.add(task);
  }

  /** Each step of a chain takes over the unique key of its predecessor. */
  private static Message message(String queue, Task task) {
    Message message = Message.of(queue, task.toString()).tenant(tenant(task));
    return switch (task.kind()) {
      case ORDERED -> message.lane("lane-" + task.group());
      case STEP -> message.uniqueKey("chain-" + task.group());
      case SINGLE, MEMBER, FOLLOW_UP, SCHEDULED -> message;
    };
  }

  /** The lanes share a tenant. */
  private static String tenant(Task task) {
    return "tenant-" + (task.kind() == Kind.ORDERED ? 0 : task.group() % TENANTS);
  }

  // Workers

  private void handle(Job job) throws InterruptedException {
    long run = runs.incrementAndGet();
    Task task = Task.parse(job.text());
    history.add(new JobEvent.Started(run, job.id()));
    Result result = Result.RETRY;
    try {
      if (task.kind() == Kind.SCHEDULED) {
        producer
            .lookup(jobs, tenant(task), task.toString())
            .lastRun()
            .ifPresent(time -> history.add(new JobEvent.Planned(job.id(), time.toEpochMilli())));
      }
      // Only the first run is slow, so that the job ends even if it keeps losing its lease.
      if (isSlow(task) && started.add(job.id())) {
        Thread.sleep(SLOW_JOB);
      }
      Task next = task.at(task.index() + 1);
      boolean hasNext =
          (task.kind() == Kind.STEP && next.index() < STEPS)
              || (task.kind() == Kind.MEMBER && next.index() == MEMBERS);
      if (hasNext) {
        job.chain(message(jobs, next).header(JobTap.PARENT_HEADER, Long.toString(run)));
      }
      if (ThreadLocalRandom.current().nextInt(10) == 0) {
        throw new RetryAfter(Duration.ofMillis(20));
      }
      if (task.kind() == Kind.MEMBER && task.index() == DEAD_MEMBER && task.group() % 4 == 0) {
        result = Result.DEAD;
        throw new Permanent("this member always fails");
      }
      if (hasNext) {
        expect(next, "");
      }
      result = Result.SUCCEEDED;
    } finally {
      history.add(new JobEvent.Ended(run, job.id(), result));
      if (result != Result.RETRY && task.kind() != Kind.SCHEDULED) {
        ended.add(task);
      }
    }
  }

  private boolean isSlow(Task task) {
    return !isStopped
        && switch (task.kind()) {
          case SINGLE -> task.group() % 40 == 0;
          case MEMBER -> task.group() % 10 == 0 && task.index() == 0;
          case SCHEDULED -> task.group() == 0;
          case STEP, FOLLOW_UP, ORDERED -> false;
        };
  }

  private static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + WAIT_LIMIT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError("Waited " + WAIT_LIMIT + " for " + what);
      }
      Elapse.of(POLL);
    }
  }
}
