package dev.vez.systemtests.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Runs producers and consumers. They use the broker processes in a {@link Directory}, and switch to
 * the next one when a process dies.
 */
public final class Workload implements AutoCloseable {

  private static final Duration STOP_LIMIT = Duration.ofSeconds(40);

  private final Recorder recorder;
  private final Directory directory;
  private final SplittableRandom random;
  private final Semaphore quota = new Semaphore(0);
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean held;

  /**
   * @param seed seed for the random choices of the workers
   */
  public Workload(Recorder recorder, Directory directory, long seed) {
    this.recorder = recorder;
    this.directory = directory;
    this.random = new SplittableRandom(seed);
  }

  /** Allows the producers to send this many more messages in total. */
  public void allow(int messages) {
    quota.release(messages);
  }

  /**
   * Repeatedly allows the producers to send this many more messages in total, except while they are
   * {@link #hold held}, up to a maximum.
   */
  public void allowEach(Duration time, int messages, int altogether) {
    start(
        "pacemaker",
        () -> {
          int allowed = 0;
          while (allowed < altogether) {
            if (!held) {
              allow(messages);
              allowed += messages;
            }
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
          }
        });
  }

  /** Pauses the producers. */
  public void hold() {
    held = true;
    quota.drainPermits();
  }

  /** Ends {@link #hold}. */
  public void goOn() {
    held = false;
  }

  /** Starts a producer. */
  public void produce(ProducerSpec spec) {
    start(
        "producer of " + spec.queue(),
        new Producer(recorder, directory, quota, random.split(), spec));
  }

  /** Starts a consumer. */
  public void consume(String queue, Habits habits) {
    start(
        "consumer of " + queue,
        new ConsumerWorker(recorder, directory, random.split(), queue, habits));
  }

  /** Starts the heartbeat. Must be called once per broker process. */
  public void beat() {
    start("heartbeat", new Heartbeat(recorder, directory));
  }

  /** Stops all workers and waits for them. */
  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    for (Thread thread : threads) {
      try {
        if (!thread.join(STOP_LIMIT)) {
          throw new IllegalStateException("The " + thread.getName() + " does not stop");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
    threads.clear();
  }

  private void start(String name, Worker worker) {
    threads.add(
        Thread.ofVirtual()
            .name(name)
            .start(
                () -> {
                  try {
                    worker.run();
                  } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                  }
                }));
  }
}
