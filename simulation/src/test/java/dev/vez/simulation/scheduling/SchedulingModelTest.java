package dev.vez.simulation.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.message.WorkReport;
import dev.vez.simulation.scheduling.SchedulingModel.Message;
import dev.vez.simulation.scheduling.SchedulingModel.TenantState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state machine schedules as the model does, and the model obeys the laws of scheduling. */
class SchedulingModelTest {

  private static final int STEPS = 300;
  private static final int STEPS_WITH_LIMITS = 1_500;

  @Test
  void shouldDeliverInTheOrderOfTheModel() {
    compare(20, /* isReopening= */ false);
    new Run(1, /* isReopening= */ true).go();
    new Run(2, /* isReopening= */ true).go();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("simulation")
  void shouldDeliverInTheOrderOfTheModelInManyRuns(boolean isReopening) {
    compare(isReopening ? 20 : 120, isReopening);
  }

  private static void compare(int runs, boolean isReopening) {
    int starvations = 0;
    for (int seed = 0; seed < runs; seed++) {
      Run run = new Run(seed, isReopening);
      run.go();
      starvations += run.model.limits.starvations;
    }
    assertThat(starvations).as("times at which limits kept capacity").isPositive();
  }

  /** Random operations on one queue: messages, acks, credit, and changes of all settings. */
  private static final class Run {
    private final int seed;
    private final Random random;
    private final int keys;
    private final SchedulingModel model = new SchedulingModel();
    private final ScheduledQueue queue;

    /** Deliveries by number. */
    private final TreeMap<Long, Deliver> inFlight = new TreeMap<>();

    private final Laws laws = new Laws(model);
    private long now = 1;
    private long deliveries;

    /** Half of the runs are always fair by messages. */
    private final boolean isByTimeAllowed;

    /** Shared limits in use. Half of the runs that are fair by messages have some. */
    private final List<String> sharedLimits;

    Run(int seed, boolean isReopening) {
      this.seed = seed;
      this.isByTimeAllowed = seed % 2 == 0;
      this.random = new Random(seed);
      this.sharedLimits = seed % 4 == 1 ? List.of("x", "y") : List.of();
      this.keys = sharedLimits.isEmpty() ? 1 + random.nextInt(6) : 4;
      this.queue = new ScheduledQueue(isReopening);
    }

    void go() {
      for (int step = 0; step < (sharedLimits.isEmpty() ? STEPS : STEPS_WITH_LIMITS); step++) {
        now += random.nextInt(3) == 0 ? random.nextInt(100_000) : random.nextInt(3_000);
        queue.advanceTo(now);
        model.advanceTo(now);
        List<Deliver> delivered = step(step);
        laws.beforeDeliveries();
        List<String> expected = model.deliver(deliveries);
        assertThat(delivered.stream().map(Deliver::tenant))
            .as("deliveries of seed %s at step %s", seed, step)
            .isEqualTo(expected);
        laws.check(expected, isByTimeAllowed);
        queue.checkReasons(model);
        for (Deliver each : delivered) {
          inFlight.put(deliveries++, each);
        }
      }
    }

    private List<Deliver> step(int index) {
      String name = "key-" + random.nextInt(keys);
      TenantState key = model.key(name);
      int choice = random.nextInt(isByTimeAllowed ? 21 : 20);
      if (!sharedLimits.isEmpty()) {
        // Settings change rarely, so that messages wait for several limits for long.
        int change = random.nextInt(200);
        if (change == 0 || index < 10) {
          return changeLimit(sharedLimits.get(random.nextInt(sharedLimits.size())));
        }
        choice = change == 1 ? choice : random.nextInt(15);
      }
      if (choice < 6) {
        int weight = 1 + random.nextInt(4);
        List<Message> batch = new ArrayList<>();
        for (int count = 1 + random.nextInt(5); count > 0; count--) {
          batch.add(message(name));
        }
        batch.forEach(each -> model.publish(name, weight, each));
        return queue.publish(name, weight, batch);
      } else if (choice < 10) {
        int more = 1 + random.nextInt(6);
        model.grant(more);
        return queue.grant(more);
      } else if (choice < 15 && !inFlight.isEmpty()) {
        long number = List.copyOf(inFlight.keySet()).get(random.nextInt(inFlight.size()));
        Deliver settled = Objects.requireNonNull(inFlight.remove(number));
        long worked = random.nextBoolean() ? WorkReport.UNKNOWN : random.nextInt(100);
        model.settle(settled.tenant(), number, worked);
        return queue.settle(settled, worked);
      }
      Integer value = random.nextInt(3) == 0 ? null : random.nextInt(4);
      long written = value == null ? Setting.UNSET : value;
      return switch (choice) {
        case 15 -> {
          model.concurrencyOfEach = value;
          model.settingsChanged();
          yield queue.set(TenantSettings.EACH_TENANT, Setting.CONCURRENCY, written);
        }
        case 16 -> {
          key.isPaused = value != null && value > 1;
          model.settingsChanged();
          yield queue.set(name, Setting.PAUSED, key.isPaused ? 1 : Setting.UNSET);
        }
        case 17 -> {
          model.isPaused = value != null && value > 2;
          yield queue.set(
              TenantSettings.EACH_TENANT, Setting.PAUSED, model.isPaused ? 1 : Setting.UNSET);
        }
        case 18 -> {
          boolean isRemoved = value == null || value == 0;
          model.setWeight(key, isRemoved ? null : value);
          yield queue.set(name, Setting.WEIGHT, isRemoved ? Setting.UNSET : written);
        }
        case 20 -> {
          model.setFairByTime(random.nextBoolean());
          yield queue.set(
              TenantSettings.EACH_TENANT,
              Setting.FAIR_BY,
              model.isByTime() ? TenantSettings.BY_TIME : TenantSettings.BY_MESSAGES);
        }
        default -> {
          key.concurrency = value;
          model.settingsChanged();
          yield queue.set(name, Setting.CONCURRENCY, written);
        }
      };
    }

    /** Returns a message that usually needs the same limits as others of its tenant. */
    private Message message(String name) {
      int needs = random.nextInt(20) == 0 ? random.nextInt(4) : name.hashCode();
      return new Message(
          sharedLimits.stream()
              .filter(each -> (needs >> sharedLimits.indexOf(each) & 1) == 1)
              .toList(),
          random.nextInt(10) == 0 ? 5 : 1);
    }

    private List<Deliver> changeLimit(String sharedLimit) {
      Integer value = random.nextInt(5) == 0 ? null : 5 + random.nextInt(10);
      if (random.nextBoolean()) {
        Integer max = value == null ? null : value / 5;
        model.limits.setConcurrency(sharedLimit, max);
        return queue.setConcurrency(sharedLimit, max);
      }
      int burst = 1 + random.nextInt(2);
      model.limits.setRate(sharedLimit, value, burst);
      return queue.setRate(sharedLimit, value, burst);
    }
  }

  /** The laws, checked from the outside. */
  private static final class Laws {
    private final SchedulingModel model;

    /** For each eligible key, how much each other key has been served since it was last served. */
    private final TreeMap<String, TreeMap<String, Integer>> overtaken = new TreeMap<>();

    Laws(SchedulingModel model) {
      this.model = model;
    }

    /** A key that is not eligible has no claim to a turn. */
    void beforeDeliveries() {
      model.keys.values().stream()
          .filter(key -> !model.isEligible(key))
          .forEach(key -> overtaken.remove(key.name));
    }

    void check(List<String> delivered, boolean isByTimeAllowed) {
      for (String name : delivered) {
        overtaken.remove(name);
        for (TenantState other : model.keys.values()) {
          if (!isByTimeAllowed && !other.name.equals(name) && model.isEligible(other)) {
            int served =
                overtaken
                    .computeIfAbsent(other.name, _ -> new TreeMap<>())
                    .merge(name, 1, Integer::sum);
            assertThat(served)
                .as("messages of %s while %s was eligible", name, other.name)
                .isLessThan(2 * WEIGHT_MAX);
          }
        }
      }
      for (TenantState key : model.keys.values()) {
        if (delivered.contains(key.name)) {
          Integer limit = key.concurrency == null ? model.concurrencyOfEach : key.concurrency;
          assertThat(key.inFlight)
              .as("messages of %s in flight", key.name)
              .isLessThanOrEqualTo(limit == null ? Integer.MAX_VALUE : limit);
        }
        assertThat(model.hasCredit() && model.isEligible(key))
            .as("%s is eligible although a consumer is idle", key.name)
            .isFalse();
      }
    }
  }

  /** Weights of messages and configured weights are at most this. */
  private static final int WEIGHT_MAX = 4;
}
