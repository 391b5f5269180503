package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.codec.StateDigest;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lanes with many messages and many lanes. The property {@code vez.lanes} sets the size: 100,000
 * for the documented promises.
 */
class LaneScaleTest {
  private static final int LANES = Integer.getInteger("vez.lanes", 2_000);
  private static final int BATCH = 1_000;
  private static final int WORKERS = 8;
  private static final ConsumerId CONSUMER = new ConsumerId(1, 1);

  /** Does not recount the store after each entry, which {@link GroupFixture#apply} would. */
  private final GroupFixture group = GroupFixture.withQueue();

  private final ArrayDeque<Deliver> running = new ArrayDeque<>();
  private long credit;

  enum Sharing {
    BY_MESSAGES,
    BY_TIME,
    AT_SHARED_LIMIT
  }

  @Test
  void shouldDeliverAJobWithoutALaneAtMostSecondBehindAnImport() {
    fill("acme", 10 * LANES, _ -> "import", List.of());
    start(1);
    fill("acme", 1, _ -> "", List.of());

    finish(running.remove(), 0);
    Deliver next = running.remove();
    finish(next, 0);

    assertThat(List.of(next, running.element()))
        .extracting(job -> job.message().lane().name())
        .containsExactly("import", "");
  }

  @ParameterizedTest
  @EnumSource
  void shouldGiveATenantWithLanesTheSameShare(Sharing sharing) {
    long withoutLanes = new LaneScaleTest().share(sharing, 0);

    assertThat(withoutLanes).isBetween(470L, 530L);
    for (int lanes : List.of(1, 100, LANES)) {
      assertThat(new LaneScaleTest().share(sharing, lanes))
          .as("with %d lanes", lanes)
          .isEqualTo(withoutLanes);
    }
  }

  /** Returns a tenant's share of the worker time next to a tenant without lanes, in thousandths. */
  private long share(Sharing sharing, int lanes) {
    List<String> limits = sharing == Sharing.AT_SHARED_LIMIT ? List.of("provider") : List.of();
    if (sharing == Sharing.BY_TIME) {
      group.applyChange(
          new CatalogueChange.SetTenantSettings(
              QUEUE,
              List.of(
                  new CatalogueChange.TenantValue(
                      TenantSettings.EACH_TENANT, Setting.FAIR_BY, TenantSettings.BY_TIME))));
    } else if (sharing == Sharing.AT_SHARED_LIMIT) {
      group.applyChange(new CatalogueChange.SetConcurrency("provider", 1));
    }
    fill(
        "acme",
        Math.max(lanes, 2_000),
        number -> lanes == 0 ? "" : "lane-" + number % lanes,
        limits);
    fill("zenith", 2_000, _ -> "", limits);
    start(WORKERS);

    // By time, the jobs of the tenant with lanes take five times as long.
    long acmeMillis = 0;
    long allMillis = 0;
    for (int i = 0; i < 2_000; i++) {
      Deliver job = running.remove();
      boolean isAcme = job.tenant().equals("acme");
      long millis = isAcme && sharing == Sharing.BY_TIME ? 10 : 2;
      finish(job, millis);
      acmeMillis += isAcme ? millis : 0;
      allMillis += millis;
    }

    return 1_000 * acmeMillis / allMillis;
  }

  @Test
  void shouldServeAnotherTenantWhileManyLanesAreDue() {
    for (int from = 0; from < LANES; from += BATCH) {
      apply(
          IntStream.range(from, from + BATCH)
              .mapToObj(
                  lane ->
                      new PauseDeliveries(
                          QUEUE, "acme", "lane-" + lane, 1_000, PublishMessages.UNLIMITED))
              .toList());
    }
    apply(
        List.of(
            new PublishMessages(
                QUEUE,
                List.of(
                    group.message("zenith", 1).with(new Publication.Message(1_001, 0, "", 0))))));
    group.advance(2 * SECOND);

    start(1);

    assertThat(running).extracting(Deliver::tenant).containsExactly("zenith");
    assertThat(group.store.all(LaneRecord.class)).as("one entry serves only some").isNotEmpty();
    IntStream.range(0, LANES / 100).forEach(_ -> apply(List.of(new Tick())));
    assertThat(group.store.all(LaneRecord.class)).isEmpty();
  }

  @Test
  void shouldKeepOrderThroughFailuresAndRecoveriesWithBoundedReads() {
    group.set(QUEUE, Setting.PER_LANE_CONCURRENCY, 1);
    group.set(QUEUE, Setting.KEEP_ORDER, true);
    group.set(QUEUE, Setting.MAX_ATTEMPTS, 0);
    fill("acme", 3 * LANES, number -> "order-" + number % LANES, List.of());
    start(WORKERS);
    Random random = new Random(1);
    Map<String, Long> lastDone = new HashMap<>();

    int deliveries = 0;
    for (int done = 0; done < 3 * LANES; ) {
      if (running.isEmpty()) {
        group.advance(SECOND);
        apply(List.of(new Tick()));
        continue;
      }
      Deliver job = running.remove();
      String lane = job.message().lane().name();
      long number = job.message().id().low();
      assertThat(number)
          .isEqualTo(
              lastDone.containsKey(lane) ? lastDone.get(lane) + LANES : (number - 1) % LANES + 1);
      if (random.nextInt(5) == 0) {
        apply(List.of(nack(job, new NackVerdict.Retry(random.nextInt(50))), grant(1)));
      } else {
        lastDone.put(lane, number);
        finish(job, 0);
        done++;
      }
      if (++deliveries % (LANES / 2) == 0) {
        int reads = group.store.laneReads;
        group.machine = DirectChange.recover(group.store, Long.MAX_VALUE);
        assertThat(group.store.laneReads).as("recovery reads no lanes").isEqualTo(reads);
      }
    }

    assertThat(group.store.laneReads).isLessThan(5 * deliveries);
    assertThat(group.store.all(LaneRecord.class)).isEmpty();
    assertThat(group.machine.digest()).isEqualTo(StateDigest.recount(group.store));
  }

  private void fill(String tenant, int count, IntFunction<String> lane, List<String> limits) {
    for (int from = 0; from < count; from += BATCH) {
      List<NewMessage> messages = new ArrayList<>();
      for (NewMessage message :
          group
              .throttled(
                  QUEUE, tenant, 1, Math.min(BATCH, count - from), limits.toArray(String[]::new))
              .messages()) {
        messages.add(message.inLane(lane.apply(from + messages.size())));
      }
      apply(List.of(new PublishMessages(QUEUE, messages)));
    }
  }

  private void start(int workers) {
    credit = workers;
    apply(List.of(new AttachConsumer(QUEUE, CONSUMER, credit)));
  }

  private void finish(Deliver job, long workedMillis) {
    group.advance(workedMillis == 0 ? 100 : 10_000);
    apply(
        List.of(
            new AckMessages(
                QUEUE,
                List.of(new LeasedMessage(job.message().id(), job.lease())),
                List.of(new WorkReport(workedMillis, List.of()))),
            grant(1)));
  }

  private GrantCredit grant(int more) {
    credit += more;
    return new GrantCredit(QUEUE, CONSUMER, credit, LeaseId.NONE);
  }

  private void apply(List<? extends Command> commands) {
    group.index++;
    ApplyResult applied =
        group.machine.apply(
            new LogEntry(
                group.index,
                1,
                new Proposal(1, group.index, group.nowMicros, List.copyOf(commands))));
    group.store.write(applied.mutations());
    applied.effects().stream()
        .filter(Deliver.class::isInstance)
        .map(Deliver.class::cast)
        .forEach(running::add);
  }
}
