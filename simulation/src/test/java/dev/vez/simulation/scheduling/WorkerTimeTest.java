package dev.vez.simulation.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues that are fair by time, with workers in virtual time. */
class WorkerTimeTest {

  private static final long MILLI = 1_000;
  private static final long SECOND = 1_000 * MILLI;

  /** Jobs of 10 ms and of 1 s. */
  private static final Map<String, Long> FAST_AND_SLOW = Map.of("fast", 10 * MILLI, "slow", SECOND);

  private final ScheduledQueue queue = new ScheduledQueue(false);

  private WorkerPool pool(int workers, int held, boolean isReporting, Map<String, Long> work) {
    return new WorkerPool(queue, workers, held, isReporting, work::get);
  }

  private void useTime() {
    queue.set(TenantSettings.EACH_TENANT, Setting.FAIR_BY, TenantSettings.BY_TIME);
  }

  @ParameterizedTest
  @CsvSource({
    // Workers, messages that each holds, whether they report their working time.
    "1, 1, true",
    "10, 1, true",
    "10, 1, false",
    "10, 2, true",
  })
  @Tag("ci")
  void shouldDivideWorkerTimeEqually(int workers, int held, boolean isReporting) {
    useTime();
    queue.publish("fast", 1, 60_000);
    queue.publish("slow", 1, 2_000);
    WorkerPool pool = pool(workers, held, isReporting, FAST_AND_SLOW);
    pool.start();
    pool.runUntil(100 * SECOND);
    assertThat(pool.share("fast")).isCloseTo(0.5, within(0.05));
  }

  /** This is why the setting exists. */
  @Test
  void shouldGiveTheSlowKeyNearlyEverythingIfFairByMessages() {
    queue.publish("fast", 1, 10_000);
    queue.publish("slow", 1, 10_000);
    WorkerPool pool = pool(10, 1, true, FAST_AND_SLOW);
    pool.start();
    pool.runUntil(100 * SECOND);
    assertThat(pool.share("fast")).isLessThan(0.02);
  }

  @Test
  @Tag("simulation")
  void shouldDivideWorkerTimeByWeight() {
    useTime();
    queue.publish("fast", 3, 100_000);
    queue.publish("slow", 1, 1_000);
    WorkerPool pool = pool(10, 1, true, FAST_AND_SLOW);
    pool.start();
    pool.runUntil(100 * SECOND);
    assertThat(pool.share("fast")).isCloseTo(0.75, within(0.05));
  }

  @ParameterizedTest
  @ValueSource(strings = {"fast", "slow"})
  void shouldGiveAllWorkersToAKeyOnItsOwn(String key) {
    useTime();
    queue.publish(key, 1, 20_000);
    WorkerPool pool = pool(10, 1, true, FAST_AND_SLOW);
    pool.start();
    pool.runUntil(10 * SECOND);
    assertThat(pool.worked(key)).isGreaterThanOrEqualTo(10 * 10 * SECOND);
  }

  /** A new key is charged while its first messages run, before anything is known about them. */
  @Test
  void shouldKeepServingAFastKeyWhenANewSlowOneJoins() {
    useTime();
    queue.publish("fast", 1, 60_000);
    WorkerPool pool = pool(10, 1, true, FAST_AND_SLOW);
    pool.start();
    pool.runUntil(10 * SECOND);
    pool.take(queue.publish("slow", 1, 1_000));
    for (int step = 1; step <= 100; step++) {
      pool.takeStarted();
      pool.runUntil(10 * SECOND + step * 50L * MILLI);
      assertThat(pool.takeStarted()).as("in 50 ms, at step %s", step).contains("fast");
    }
  }

  /** Worker time that nobody else wanted is not a debt. */
  @Test
  @Tag("simulation")
  void shouldNotPunishAKeyForWorkersThatWereFree() {
    useTime();
    queue.publish("slow", 1, 100);
    WorkerPool pool = pool(10, 1, true, FAST_AND_SLOW);
    pool.start();
    pool.runUntil(9 * SECOND + 1);
    long before = pool.worked("slow");
    pool.take(queue.publish("fast", 1, 100_000));
    pool.take(queue.publish("slow", 1, 1_000));
    pool.runUntil(109 * SECOND);
    double slow = pool.worked("slow") - before;
    assertThat(slow / (slow + pool.worked("fast"))).isCloseTo(0.5, within(0.05));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldApplyToALiveQueueWithBacklogAndLeases(boolean isReopening) {
    ScheduledQueue live = new ScheduledQueue(isReopening);
    live.publish("fast", 1, 3_000);
    live.publish("slow", 1, 3_000);
    WorkerPool pool = new WorkerPool(live, 4, 1, true, FAST_AND_SLOW::get);
    pool.start();
    pool.runUntil(3 * SECOND);
    pool.take(live.set(TenantSettings.EACH_TENANT, Setting.FAIR_BY, TenantSettings.BY_TIME));
    long fast = pool.worked("fast");
    long slow = pool.worked("slow");
    pool.runUntil(13 * SECOND);
    assertThat(pool.worked("fast") - fast)
        .isCloseTo(pool.worked("slow") - slow, within(5 * SECOND));
    pool.take(live.set(TenantSettings.EACH_TENANT, Setting.FAIR_BY, TenantSettings.BY_MESSAGES));
    pool.runUntil(15 * SECOND);
    pool.takeStarted();
    pool.runUntil(20 * SECOND);
    List<String> started = pool.takeStarted();
    long fastStarted = started.stream().filter("fast"::equals).count();
    assertThat(fastStarted).isCloseTo(started.size() / 2, within(1L));
  }

  /**
   * Any mix of keys gets equal worker time by weight, to within 5 % over a hundred of the longest
   * jobs, whatever the durations are.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  @Tag("simulation")
  void shouldDivideWorkerTimeFairlyBetweenAnyKeys(int seed) {
    Random random = new Random(seed);
    int keys = 2 + random.nextInt(4);
    int workers = 1 + random.nextInt(8);
    Map<String, Long> work = new TreeMap<>();
    useTime();
    long longest = 0;
    for (int i = 0; i < keys; i++) {
      long micros = MILLI * (1 + random.nextInt(random.nextBoolean() ? 20 : 500));
      longest = Math.max(longest, micros);
      work.put("key-" + i, micros);
    }
    long end = 100 * longest;
    int[] weights = new int[keys];
    int total = 0;
    int next = 0;
    for (Map.Entry<String, Long> each : work.entrySet()) {
      int weight = 1 + random.nextInt(3);
      weights[next++] = weight;
      total += weight;
      // Enough for all workers.
      queue.publish(each.getKey(), weight, (int) (workers * end / each.getValue()) + 100);
    }
    WorkerPool pool = pool(workers, 1 + random.nextInt(2), true, work);
    pool.start();
    pool.runUntil(end);
    for (int i = 0; i < keys; i++) {
      double fair = weights[i] / (double) total;
      assertThat(pool.share("key-" + i) / fair)
          .as(
              "share of key-%s with jobs of %s µs, divided by its fair one",
              i, work.get("key-" + i))
          .isCloseTo(1, within(0.05));
    }
  }
}
