package dev.vez.domain.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.catalogue.CatalogueChange.SetRate;
import dev.vez.domain.command.Command;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.state.MessageCache;
import dev.vez.domain.queue.state.StoredLimits;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/**
 * Invariants of token buckets for every sequence of entries. {@link LongThrottleProperties} tries
 * more.
 */
@PropertyDefaults(tries = 10)
class ThrottleProperties {

  private static final int ENTRIES = 250;
  private static final long TOKEN = 1_000_000;

  /**
   * In every period, the tokens that leases take stay within rate and burst, even with leader
   * changes and restarts. Only the last message of a burst may take more than there is, as a
   * limited debt. The reference is a bucket that is full at first and gains every fraction of a
   * token immediately.
   */
  @Property
  void shouldNeverExceedRateAndBurst(@ForAll long seed, @ForAll boolean isReopening) {
    RandomWorkload workload = new RandomWorkload(seed, false);
    Run run = new Run(workload, isReopening);
    Map<String, Long> levels = new TreeMap<>();
    long[] last = {workload.nowMicros};
    run.go(
        (applied, settings) -> {
          workload.limits.forEach(
              (key, limit) ->
                  levels.merge(
                      key,
                      limit.limit().burstMicros() * TOKEN,
                      (level, full) ->
                          Math.min(
                              full,
                              level
                                  + limit.limit().rateMicros() * (workload.nowMicros - last[0]))));
          last[0] = workload.nowMicros;
          for (Deliver deliver : run.deliveries(applied)) {
            MessageMetadata message = deliver.message();
            for (String key : Set.copyOf(message.sharedLimits())) {
              SetRate limit = workload.limits.get(key);
              if (limit != null) {
                long amount = message.amount(message.sharedLimits().indexOf(key));
                assertThat(levels.get(key)).as(key).isGreaterThanOrEqualTo(TOKEN * TOKEN);
                long debtMax =
                    Math.max(limit.limit().burstMicros(), 60 * limit.limit().rateMicros()) * TOKEN;
                levels.merge(
                    key,
                    amount * TOKEN * TOKEN,
                    (level, taken) -> Math.max(-debtMax, level - taken));
              }
            }
          }
        });
  }

  /** The same holds for the rate of tenants, also if they have no messages at times. */
  @Property
  void shouldNeverExceedTheRateOfATenant(
      @ForAll @IntRange(min = 0, max = 20) int rate,
      @ForAll @IntRange(min = 1, max = 5) int burst,
      @ForAll @Size(min = 1, max = 60) List<@IntRange(min = 0, max = 1_500) Integer> millis,
      @ForAll boolean isReopening) {
    GroupFixture group = new GroupFixture(GroupSettings.DEFAULT, 4_000, isReopening);
    group.createQueue(GroupFixture.QUEUE);
    group.applyChange(
        new CatalogueChange.SetTenantSettings(
            GroupFixture.QUEUE,
            List.of(
                new CatalogueChange.TenantValue(
                    TenantSettings.EACH_TENANT, Setting.RATE, rate * TOKEN),
                new CatalogueChange.TenantValue(
                    TenantSettings.EACH_TENANT, Setting.BURST, burst * TOKEN))));
    group.attach(100_000);
    long full = burst * TOKEN * TOKEN;
    Map<String, Long> levels = new TreeMap<>();
    for (int pause : millis) {
      group.advance(pause * 1_000L);
      levels.replaceAll((_, level) -> Math.min(full, level + rate * TOKEN * pause * 1_000));
      group.apply(group.publishMany("a", 1, 1 + pause % 7), group.publish("b"));
      List<Deliver> delivered = group.takeDelivered();
      for (Deliver deliver : delivered) {
        long left = levels.getOrDefault(deliver.tenant(), full) - TOKEN * TOKEN;
        assertThat(left).as(deliver.tenant()).isNotNegative();
        levels.put(deliver.tenant(), left);
      }
      group.apply(delivered.stream().map(GroupFixture::ack).toArray(Command[]::new));
      assertThat(group.takeDelivered()).as("deliveries without new tokens").isEmpty();
    }
  }

  /**
   * No lease starts that exceeds the concurrency limit of a shared limit, even with leader changes,
   * expired leases, restarts and changes of the limit.
   */
  @Property
  void shouldNeverExceedConcurrency(@ForAll long seed, @ForAll boolean isReopening) {
    Run run = new Run(new RandomWorkload(seed), isReopening);
    run.go(
        (applied, settings) -> {
          Set<String> served = new LinkedHashSet<>();
          run.deliveries(applied).forEach(each -> served.addAll(each.message().sharedLimits()));
          for (SharedLimitRecord limit : run.store.all(SharedLimitRecord.class)) {
            if (limit.concurrency() != Setting.UNSET && served.contains(limit.sharedLimit())) {
              assertThat(run.occupied(limit))
                  .as("messages of %s in flight", limit)
                  .isLessThanOrEqualTo(limit.concurrency());
            }
          }
        });
  }

  /**
   * If an entry leaves no work for the next one, no queue that can deliver has a flow whose first
   * message has capacity of all its limits. The only exception is capacity that is kept for a
   * starved wait list.
   */
  @Property
  void shouldDeliverAllThatHasItsTokens(@ForAll long seed, @ForAll boolean isReopening) {
    RandomWorkload workload = new RandomWorkload(seed);
    Run run = new Run(workload, isReopening);
    run.go(
        (applied, settings) -> {
          boolean isWorkLeft =
              applied.effects().stream()
                  .anyMatch(
                      effect ->
                          effect instanceof ScheduleTick wake
                              && wake.logTimeMicros() <= run.machine.logTimeMicros());
          if (!isWorkLeft) {
            run.checkNothingWaitsInVain(settings);
          }
        });
  }

  /**
   * Flows of one queue that share a bucket get tokens in proportion to their weights, within one
   * visit.
   */
  @Property
  void shouldShareABucketByWeight(
      @ForAll @Size(min = 2, max = 6) List<@IntRange(min = 1, max = 5) Integer> weights,
      @ForAll @Size(min = 1, max = 40) List<@IntRange(min = 1, max = 3_000) Integer> millis,
      @ForAll boolean isReopening) {
    GroupFixture group = new GroupFixture(GroupSettings.DEFAULT, 4_000, isReopening);
    group.createQueue(GroupFixture.QUEUE);
    group.setBucket("b", 3 * TOKEN, 4 * TOKEN);
    group.attach(100_000);
    for (int key = 0; key < weights.size(); key++) {
      group.apply(group.throttled(GroupFixture.QUEUE, "k" + key, weights.get(key), 150, "b"));
    }
    group.takeDelivered();
    Map<String, Integer> served = new TreeMap<>();
    for (int pause : millis) {
      group.tickAfter(pause * 1_000L);
      for (String key : group.takeDeliveredKeys()) {
        served.merge(key, 1, Integer::sum);
      }
    }
    // In the same period, the visits of two flows differ by at most one. Visits that were in
    // progress at the start and end are added.
    double most = 0;
    double least = Double.MAX_VALUE;
    for (int key = 0; key < weights.size(); key++) {
      double visits = served.getOrDefault("k" + key, 0) / (double) weights.get(key);
      most = Math.max(most, visits);
      least = Math.min(least, visits);
    }
    assertThat(most - least).isLessThanOrEqualTo(2);
  }

  /** Queues that share a bucket get the same number of tokens, within one. */
  @Property(tries = 100)
  void shouldShareABucketAmongQueuesInTurns(
      @ForAll @IntRange(min = 2, max = 5) int queues,
      @ForAll @Size(min = 1, max = 30) List<@IntRange(min = 1, max = 4_000) Integer> millis,
      @ForAll boolean isReopening) {
    GroupFixture group = new GroupFixture(GroupSettings.DEFAULT, 4_000, isReopening);
    group.setBucket("b", 2 * TOKEN, 5 * TOKEN);
    for (int number = 1; number <= queues; number++) {
      QueueId queue = new QueueId(number, 0);
      group.createQueue(queue);
      group.apply(group.throttled(queue, "a", number, 100, "b"));
    }
    group.setBucket("b", 0, 0);
    for (int number = 1; number <= queues; number++) {
      group.attach(new QueueId(number, 0), 100_000);
    }
    group.setBucket("b", 2 * TOKEN, 5 * TOKEN);
    Map<QueueId, Integer> served = new TreeMap<>();
    for (int pause : millis) {
      group.tickAfter(pause * 1_000L);
      group.takeDelivered().forEach(deliver -> served.merge(deliver.queue(), 1, Integer::sum));
    }
    int most = 0;
    int least = Integer.MAX_VALUE;
    for (int number = 1; number <= queues; number++) {
      int count = served.getOrDefault(new QueueId(number, 0), 0);
      most = Math.max(most, count);
      least = Math.min(least, count);
    }
    assertThat(most - least).isLessThanOrEqualTo(1);
  }

  /** A workload on one state machine. */
  private static final class Run {
    private final RandomWorkload workload;
    private final boolean isReopening;
    private final MapStore store = new MapStore();
    private QueueStateMachine machine = DirectChange.recover(store, Long.MAX_VALUE);

    Run(RandomWorkload workload, boolean isReopening) {
      this.workload = workload;
      this.isReopening = isReopening;
    }

    interface Check {
      void after(ApplyResult applied, GroupSettings settings);
    }

    void go(Check check) {
      GroupSettings settings = workload.settings();
      List<Command> commands = workload.first(settings);
      for (long index = 1; index <= ENTRIES; index++) {
        ApplyResult applied =
            machine.apply(
                new LogEntry(
                    index,
                    workload.term,
                    new Proposal(workload.term, index, workload.nowMicros, commands)));
        store.write(applied.mutations());
        if (isReopening) {
          machine = DirectChange.recover(store, new MessageCache.Limits(2_000, 3, 2, 0));
        }
        check.after(applied, settings);
        workload.feed(applied);
        commands = index == 1 ? workload.setBuckets() : workload.next();
      }
    }

    List<Deliver> deliveries(ApplyResult applied) {
      return applied.effects().stream()
          .filter(Deliver.class::isInstance)
          .map(Deliver.class::cast)
          .toList();
    }

    void checkNothingWaitsInVain(GroupSettings settings) {
      List<LeaseRecord> leases = store.all(LeaseRecord.class);
      Map<QueueId, Long> leased =
          leases.stream().collect(Collectors.groupingBy(LeaseRecord::queue, Collectors.counting()));
      Set<QueueId> deliverable = new LinkedHashSet<>();
      for (ConsumerRecord consumer : store.all(ConsumerRecord.class)) {
        if (consumer.delivered() < consumer.creditUpTo()
            && mayLease(leased.getOrDefault(consumer.queue(), 0L), leases.size(), settings)) {
          deliverable.add(consumer.queue());
        }
      }
      if (store.all(FlowRecord.class).stream().anyMatch(flow -> flow.limits().isStarved())) {
        return;
      }
      Map<String, SharedLimitRecord> limits = new TreeMap<>();
      store.all(SharedLimitRecord.class).forEach(each -> limits.put(each.sharedLimit(), each));
      for (FlowRecord flow : store.all(FlowRecord.class)) {
        if (flow.pending() > 0
            && deliverable.contains(flow.queue())
            && flow.limits().checkAtMicros() == 0
            && !TenantSettingsTest.isAtLimit(store, flow)) {
          MessageRecord head =
              store.readMessages(flow.queue(), flow.tenant(), flow.first(), 1).getFirst();
          assertThat(head.message().sharedLimits())
              .as("limits of the first message of %s, out of %s", flow, limits)
              .anyMatch(key -> limits.containsKey(key) && isFull(limits.get(key)));
        }
      }
    }

    /** Whether a queue can certainly have another lease. */
    private boolean mayLease(long ofQueue, int ofGroup, GroupSettings settings) {
      int max = settings.leasesPerGroupMax();
      return (2 * ofQueue < max - ofGroup || ofQueue * store.all(QueueRecord.class).size() < max)
          && ofQueue < settings.leasesPerQueueMax();
    }

    private boolean isFull(SharedLimitRecord limit) {
      return !StoredLimits.hasCapacity(limit, machine.logTimeMicros(), occupied(limit));
    }

    long occupied(SharedLimitRecord limit) {
      return store.all(LeaseRecord.class).stream()
          .filter(lease -> lease.id().index() >= limit.slotsSince())
          .filter(lease -> lease.message().sharedLimits().contains(limit.sharedLimit()))
          .count();
    }
  }
}
