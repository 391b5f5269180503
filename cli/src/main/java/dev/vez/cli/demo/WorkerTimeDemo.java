package dev.vez.cli.demo;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The second part of {@code vez demo}: a tenant with long jobs and one with short jobs share ten
 * workers. First they take turns by messages, then by worker time, and finally the slow tenant gets
 * a concurrency limit.
 */
final class WorkerTimeDemo {

  private static final String QUEUE = "jobs";
  private static final String SLOW = "slow";
  private static final String FAST = "fast";
  private static final int WORKERS = 10;
  private static final int SLOW_LIMIT = 2;
  private static final Duration SLOW_JOB = Duration.ofSeconds(1);
  private static final Duration FAST_JOB = Duration.ofMillis(10);

  /**
   * Settling time after a change, which is not measured: long enough for all earlier jobs to
   * finish.
   */
  private static final Duration SETTLING = Duration.ofMillis(1_500);

  private static final long SAMPLE_MILLIS = 10;
  private static final int PIPELINE = 512;
  private static final int BAR_CHARS = 40;

  /** A worker holds one job besides the one that it processes. */
  private static final ConsumeOptions WORKER = ConsumeOptions.DEFAULT.withPrefetch(2);

  private final VezClient client;
  private final PrintWriter out;
  private final Duration measured;

  /** The tenant whose job each worker is running; null while the worker is idle. */
  private final AtomicReferenceArray<@Nullable String> busy = new AtomicReferenceArray<>(WORKERS);

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /**
   * @param measured duration of each measurement
   */
  WorkerTimeDemo(VezClient client, PrintWriter out, Duration measured) {
    this.client = client;
    this.out = out;
    this.measured = measured;
  }

  void run() throws InterruptedException {
    out.println();
    out.println(
        "Now two tenants share %d workers. Each job of \"%s\" takes 1 s, each job of \"%s\" 10 ms."
            .formatted(WORKERS, SLOW, FAST));
    out.println("Each tenant's share of worker time:");
    out.println();
    out.flush();
    client.declareQueue(QUEUE);
    long seconds = SETTLING.plus(measured).toSeconds() + 1;
    // Enough that neither tenant runs out of jobs, even if it had all workers.
    publish(SLOW, 3 * seconds * WORKERS);
    publish(FAST, 2 * seconds * WORKERS * SLOW_JOB.dividedBy(FAST_JOB));
    List<Consumer> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      int worker = i;
      workers.add(client.consume(QUEUE, WORKER, job -> work(worker, job)));
    }
    try {
      print("fair by messages", share());
      client.declareQueue(QUEUE, Settings.of().fairBy(Settings.FairBy.TIME));
      print("fair by time", share());
      client.declareTenant(QUEUE, SLOW, Settings.of().concurrency(SLOW_LIMIT));
      print("slow limited", share());
    } finally {
      workers.forEach(Consumer::close);
    }
    out.println();
    out.println("Each step took one setting, which the application declares or an operator sets:");
    out.println();
    out.println("  vez queue set %s --fair-by time".formatted(QUEUE));
    out.println("  vez tenant set %s %s --concurrency %d".formatted(QUEUE, SLOW, SLOW_LIMIT));
    out.flush();
  }

  private void publish(String tenant, long jobs) throws InterruptedException {
    Semaphore room = new Semaphore(PIPELINE);
    for (long i = 0; i < jobs; i++) {
      room.acquire();
      CompletionStage<Published> sent = client.send(Message.of(QUEUE, "").tenant(tenant));
      sent.whenComplete(
          (id, problem) -> {
            failure.compareAndSet(null, problem);
            room.release();
          });
    }
    room.acquire(PIPELINE);
    Throwable problem = failure.get();
    if (problem != null) {
      throw new CompletionException(problem);
    }
  }

  private void work(int worker, Job job) {
    String tenant = job.tenant();
    busy.set(worker, tenant);
    LockSupport.parkNanos((tenant.equals(SLOW) ? SLOW_JOB : FAST_JOB).toNanos());
    busy.set(worker, null);
  }

  /** Returns the fast tenant's share of the working time, from 0 to 1. */
  private double share() throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos());
    long fast = 0;
    long slow = 0;
    long end = System.nanoTime() + measured.toNanos();
    while (System.nanoTime() - end < 0) {
      for (int i = 0; i < WORKERS; i++) {
        String tenant = busy.get(i);
        fast += FAST.equals(tenant) ? 1 : 0;
        slow += SLOW.equals(tenant) ? 1 : 0;
      }
      TimeUnit.MILLISECONDS.sleep(SAMPLE_MILLIS);
    }
    return fast / (double) Math.max(1, fast + slow);
  }

  private void print(String rule, double fast) {
    int chars = (int) Math.round(fast * BAR_CHARS);
    out.println(
        String.format(
            Locale.ROOT,
            "  %-16s   slow %3.0f %%  [%s%s]  fast %3.0f %%",
            rule,
            100 * (1 - fast),
            "=".repeat(BAR_CHARS - chars),
            "-".repeat(chars),
            100 * fast));
    out.flush();
  }
}
