package dev.vez.engine.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.QueueId;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** No queue delays the others, however long its scripts run. */
class HookThreadPoolTest {

  private static final QueueId SLOW = new QueueId(1, 0);
  private static final QueueId FAST = new QueueId(2, 0);
  private static final QueueId OTHER = new QueueId(3, 0);

  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final VirtualProcess process = scheduler.process();
  private final HandClock clock = new HandClock();
  private final List<String> done = new ArrayList<>();
  private final Map<String, Rejection> refused = new HashMap<>();

  @Test
  void shouldRunTasksOfOneOriginInOrder() {
    HookThreadPool threads = threads(4, 100);
    for (int i = 0; i < 10; i++) {
      threads.enter(task(SLOW, "s" + i, 7, 0));
    }

    scheduler.runReady();

    assertThat(done).containsExactly("s0", "s1", "s2", "s3", "s4", "s5", "s6", "s7", "s8", "s9");
  }

  @Test
  void shouldLetAQueueThatTakesLittleTimeGoBeforeOneThatHasTakenMuch() {
    HookThreadPool threads = threads(1, 1_000);
    for (int i = 0; i < 100; i++) {
      threads.enter(task(SLOW, "s" + i, 1, SLOW_NANOS));
    }
    scheduler.runOne();
    for (int i = 0; i < 50; i++) {
      threads.enter(task(FAST, "f" + i, 1, 1_000));
    }
    scheduler.runReady();

    assertThat(done.getFirst()).isEqualTo("s0");
    assertThat(done.subList(1, 51)).allMatch(name -> name.startsWith("f"));
    assertThat(done).hasSize(150);
  }

  @Test
  void shouldTellApartQueuesWithTheSameIdInDifferentGroups() {
    HookThreadPool threads = threads(1, 1_000);
    for (int i = 0; i < 100; i++) {
      threads.enter(task(SLOW, "s" + i, 1, SLOW_NANOS));
    }
    scheduler.runOne();
    threads.enter(
        new TestTask(SLOW, "other group", 1, 1_000) {
          @Override
          public Client.OfQueue queue() {
            return new Client.OfQueue(1, SLOW);
          }
        });
    scheduler.runOne();

    assertThat(done).containsExactly("s0", "other group");
  }

  /** A queue's share is counted from the arrival of its task. Idle time earns no credit. */
  @Test
  void shouldNotGiveAQueueThatWasIdleMoreThanItsShare() {
    HookThreadPool threads = threads(1, 1_000);
    for (int i = 0; i < 100; i++) {
      threads.enter(task(SLOW, "s" + i, 1, SLOW_NANOS));
    }
    for (int i = 0; i < 50; i++) {
      scheduler.runOne();
    }
    for (int i = 0; i < 100; i++) {
      threads.enter(task(OTHER, "o" + i, 1, SLOW_NANOS));
    }
    done.clear();
    for (int i = 0; i < 40; i++) {
      scheduler.runOne();
    }

    assertThat(done.stream().filter(name -> name.startsWith("o")).count()).isBetween(19L, 21L);
  }

  @Test
  void shouldServeANewQueueBeforeThoseThatReturnAgainAndAgain() {
    HookThreadPool threads = threads(1, 1_000);
    for (int i = 0; i < 100; i++) {
      threads.enter(busyTask(i));
    }
    for (int i = 0; i < 150; i++) {
      scheduler.runOne();
      threads.enter(busyTask(Integer.parseInt(done.getLast())));
    }
    done.clear();
    threads.enter(task(FAST, "f", 1, 1_000));
    scheduler.runOne();

    assertThat(done).containsExactly("f");
  }

  private HookTask busyTask(int queue) {
    return task(new QueueId(10, queue), "" + queue, 1, SLOW_NANOS + queue);
  }

  @Test
  void shouldNotLetManyQueuesOfAClientDelayThoseOfOthers() {
    HookThreadPool threads = threads(1, 10_000);
    for (int i = 0; i < 1_000; i++) {
      threads.enter(taskOfGreedyClient(i));
    }
    for (int i = 0; i < 50; i++) {
      threads.enter(task(FAST, "f", 1, SLOW_NANOS / 10));
      done.clear();
      scheduler.runOne();
      scheduler.runOne();

      assertThat(done).contains("f");
    }
  }

  @Test
  void shouldLeaveRoomInTheBacklogToOtherClients() {
    HookThreadPool threads = threads(1, 99);
    for (int i = 0; i < 200; i++) {
      threads.enter(taskOfGreedyClient(i));
    }
    assertThat(refused).hasSize(200 - 66);
    refused.clear();

    fill(threads, FAST, 16);

    assertThat(refused).isEmpty();
  }

  private HookTask taskOfGreedyClient(int queue) {
    return new TestTask(new QueueId(10, queue), "g" + queue, 1, SLOW_NANOS) {
      @Override
      public Client client() {
        return new Client.Named("greedy");
      }
    };
  }

  /** Tenants of one queue usually have separate connections. */
  @Test
  void shouldNotLetAnOriginDelayOthersOfItsQueue() {
    HookThreadPool threads = threads(2, 1_000);
    for (int i = 0; i < 300; i++) {
      threads.enter(task(SLOW, "slow" + i, 1, SLOW_NANOS));
    }
    scheduler.runOne();
    for (int i = 0; i < 50; i++) {
      threads.enter(task(SLOW, "quick" + i, 2 + i % 3, 1_000));
    }
    scheduler.runReady();

    assertThat(done).hasSize(350);
    assertThat(done.subList(0, 52).stream().filter(name -> name.startsWith("quick"))).hasSize(50);
  }

  /** A producer that waits for each response never has a backlog. */
  @Test
  void shouldServeABacklogNextToOriginsThatReturnAgainAndAgain() {
    HookThreadPool threads = threads(2, 1_000);
    for (int i = 0; i < 100; i++) {
      threads.enter(task(SLOW, "backlog", 1, SLOW_NANOS));
    }
    for (int origin = 2; origin <= 4; origin++) {
      threads.enter(task(SLOW, "" + origin, origin, SLOW_NANOS));
    }
    while (done.size() < 80) {
      int before = done.size();
      scheduler.runOne();
      if (done.size() > before && !done.getLast().equals("backlog")) {
        threads.enter(task(SLOW, done.getLast(), Long.parseLong(done.getLast()), SLOW_NANOS));
      }
    }

    assertThat(done.stream().filter("backlog"::equals).count()).isBetween(15L, 25L);
  }

  @Test
  void shouldLeaveRoomInTheBacklogToOtherOriginsOfTheQueue() {
    HookThreadPool threads = threads(2, 100);
    for (int i = 0; i < 100; i++) {
      threads.enter(task(SLOW, "greedy" + i, 1, 0));
    }
    assertThat(refused.keySet()).hasSize(66);
    refused.clear();

    for (int i = 0; i < 11; i++) {
      threads.enter(task(SLOW, "other" + i, 2, 0));
    }
    threads.enter(task(SLOW, "third", 3, 0));

    assertThat(refused).isEmpty();
    scheduler.runReady();
    assertThat(done).hasSize(34 + 11 + 1);
  }

  /** Uses real threads, because a task in virtual time cannot hang. */
  @Test
  void shouldKeepAThreadFreeOfEachQueue() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    CompletableFuture<String> served = new CompletableFuture<>();
    List<ExecutorService> services = new ArrayList<>();
    HookThreadPool threads =
        new HookThreadPool(options(3, 1_000), clock, name -> new OneThread(services));
    try {
      for (int i = 0; i < 100; i++) {
        threads.enter(
            new TestTask(SLOW, "s" + i, i, 0) {
              @Override
              public void run() {
                awaitUninterruptibly(released);
              }
            });
      }
      threads.enter(
          new TestTask(FAST, "f", 1, 0) {
            @Override
            public void run() {
              served.complete("f");
            }
          });

      assertThat(served.get(1, TimeUnit.MINUTES)).isEqualTo("f");
      assertThat(released.getCount()).isEqualTo(1);
    } finally {
      released.countDown();
      threads.close();
      for (ExecutorService service : services) {
        assertThat(service.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
      }
    }
  }

  @Test
  void shouldKeepAThreadFreeOfEachClient() {
    HookThreadPool threads = threads(3, 1_000);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    for (int i = 0; i < 10; i++) {
      threads.enter(
          new TestTask(new QueueId(10, i), "g" + i, 1, 0) {
            @Override
            public Client client() {
              return new Client.Named("greedy");
            }

            @Override
            public void run() {
              most.accumulateAndGet(running.incrementAndGet(), Math::max);
              // The other threads go on while this one is busy.
              scheduler.runReady();
              running.decrementAndGet();
              super.run();
            }
          });
    }

    scheduler.runReady();

    assertThat(done).hasSize(10);
    assertThat(most).hasValue(2);
  }

  @Test
  void shouldLeaveRoomInTheBacklogToOtherQueues() {
    HookThreadPool threads = threads(2, 100);
    fill(threads, SLOW, 200);
    assertThat(refused).hasSize(150);
    fill(threads, FAST, 200);
    fill(threads, OTHER, 200);

    scheduler.runReady();

    assertThat(done.stream().filter(name -> name.startsWith(SLOW + "/")).count()).isEqualTo(50);
    assertThat(done.stream().filter(name -> name.startsWith(FAST + "/")).count()).isEqualTo(25);
    assertThat(done.stream().filter(name -> name.startsWith(OTHER + "/")).count())
        .isBetween(12L, 13L);
    assertThat(refused.values())
        .allSatisfy(
            reason ->
                assertThat(reason)
                    .isInstanceOfSatisfying(
                        Rejection.ResourceExhausted.class,
                        it -> assertThat(it.limit()).isEqualTo("script_backlog_requests")));
  }

  @Test
  void shouldGoOnWithAnUnfinishedTaskBeforeItsSuccessorsAndAfterOtherQueues() {
    HookThreadPool threads = threads(1, 100);
    threads.enter(
        new TestTask(SLOW, "long", 1, SLOW_NANOS) {
          private int runs;

          @Override
          public void run() {
            super.run();
            runs++;
          }

          @Override
          public boolean isUnfinished() {
            return runs < 3;
          }
        });
    threads.enter(task(SLOW, "next", 1, 0));
    threads.enter(task(FAST, "other", 1, 0));
    scheduler.runReady();

    assertThat(done).containsExactly("long", "other", "long", "long", "next");
  }

  @Test
  void shouldGoOnAfterATaskThatThrows() {
    HookThreadPool threads = threads(1, 100);
    threads.enter(
        new TestTask(SLOW, "faulty", 1, 0) {
          @Override
          public void run() {
            throw new IllegalStateException("on purpose");
          }
        });
    threads.enter(task(SLOW, "next", 1, 0));

    scheduler.runReady();

    assertThat(done).containsExactly("next");
    assertThat(scheduler.failures()).hasSize(1);
  }

  /** The threads may be busy or suspended. */
  @Test
  void shouldRejectWhatWaitsWithoutAThreadWhenItCloses() {
    HookThreadPool threads = threads(2, 100);
    threads.enter(
        new TestTask(SLOW, "unfinished", 0, 0) {
          @Override
          public boolean isUnfinished() {
            return true;
          }
        });
    scheduler.runOne();
    threads.enter(task(SLOW, "next", 0, 0));
    fill(threads, FAST, 3);

    CompletableFuture<Void> closed = threads.close().toCompletableFuture();
    threads.enter(task(FAST, "late", 1, 0));

    assertThat(refused)
        .containsOnlyKeys("unfinished", "next", FAST + "/0", FAST + "/1", FAST + "/2", "late")
        .allSatisfy((_, reason) -> assertThat(reason).isEqualTo(new Rejection.Draining()));
    assertThat(closed).isCompleted();
    scheduler.runReady();
    assertThat(done).containsExactly("unfinished");
  }

  @Test
  void shouldBeClosedOnceTheRunningScriptsHaveEnded() {
    HookThreadPool threads = threads(2, 100);
    List<CompletableFuture<Void>> closed = new ArrayList<>();
    threads.enter(
        new TestTask(SLOW, "running", 1, 0) {
          @Override
          public void run() {
            closed.add(threads.close().toCompletableFuture());
            assertThat(closed.getFirst()).isNotDone();
            super.run();
          }
        });
    threads.enter(task(SLOW, "next", 1, 0));

    scheduler.runReady();

    assertThat(done).containsExactly("running");
    assertThat(refused).containsExactly(Map.entry("next", new Rejection.Draining()));
    assertThat(closed.getFirst()).isCompleted();
  }

  @Property(tries = 200)
  void shouldRunEveryTaskOnceAndThoseOfAnOriginInOrder(@ForAll long seed) {
    VirtualScheduler random = new VirtualScheduler(new SeededRandomSource(seed));
    SeededRandomSource choices = new SeededRandomSource(seed);
    List<String> ran = new ArrayList<>();
    HookThreadPool threads =
        new HookThreadPool(
            options(1 + (int) Long.remainderUnsigned(choices.nextLong(), 4), 1_000),
            clock,
            random.process());
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      long queue = Long.remainderUnsigned(choices.nextLong(), 3);
      long origin = Long.remainderUnsigned(choices.nextLong(), 4);
      String name = queue + ":" + origin + ":" + i;
      expected.add(name);
      threads.enter(
          new TestTask(
              new QueueId(queue, 0),
              name,
              origin,
              Long.remainderUnsigned(choices.nextLong(), 1_000_000)) {
            @Override
            public void run() {
              clock.nanos += nanos();
              ran.add(name);
            }
          });
      if (choices.nextLong() > 0) {
        random.runOne();
      }
    }
    random.runReady();

    assertThat(ran).containsExactlyInAnyOrderElementsOf(expected);
    for (String lane : List.of("0:0:", "0:1:", "1:2:", "2:3:", "2:0:")) {
      assertThat(ran.stream().filter(name -> name.startsWith(lane)))
          .containsExactlyElementsOf(
              expected.stream().filter(name -> name.startsWith(lane)).toList());
    }
  }

  private void fill(HookThreadPool threads, QueueId queue, int count) {
    for (int i = 0; i < count; i++) {
      threads.enter(task(queue, queue + "/" + i, i, 0));
    }
  }

  private HookThreadPool threads(int count, int requestsMax) {
    return new HookThreadPool(options(count, requestsMax), clock, process);
  }

  private static HookOptions options(int count, int requestsMax) {
    return new HookOptions(count, requestsMax, 1_000, OnScriptError.DEFAULT, true);
  }

  private HookTask task(QueueId queue, String name, long origin, long nanos) {
    return new TestTask(queue, name, origin, nanos);
  }

  /** Takes time by advancing the clock. */
  private class TestTask implements HookTask {

    private final QueueId queue;
    private final String name;
    private final long origin;
    private final long nanos;

    TestTask(QueueId queue, String name, long origin, long nanos) {
      this.queue = queue;
      this.name = name;
      this.origin = origin;
      this.nanos = nanos;
    }

    long nanos() {
      return nanos;
    }

    @Override
    public Client.OfQueue queue() {
      return new Client.OfQueue(0, queue);
    }

    @Override
    public Client client() {
      return queue();
    }

    @Override
    public long origin() {
      return origin;
    }

    @Override
    public void run() {
      clock.nanos += nanos;
      done.add(name);
    }

    @Override
    public void refused(Rejection reason) {
      @Nullable Rejection before = refused.put(name, reason);
      assertThat(before).isNull();
    }
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /** An executor with its own thread. */
  private static final class OneThread implements SerialExecutor {

    private final ExecutorService service =
        Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

    OneThread(List<ExecutorService> services) {
      services.add(service);
    }

    @Override
    public void execute(Runnable task) {
      service.execute(task);
    }

    @Override
    public void close() {
      service.shutdown();
    }
  }

  private static final class HandClock implements Clock {

    private long nanos = Long.MAX_VALUE - 1_000_000;

    @Override
    public long wallMillis() {
      return 0;
    }

    @Override
    public long monotonicNanos() {
      return nanos;
    }
  }
}
