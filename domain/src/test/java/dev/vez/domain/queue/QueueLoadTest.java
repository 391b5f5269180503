package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.stats.QueueLoad;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The workers wanted, and the age of the oldest running job. */
class QueueLoadTest {

  private static final long TOKEN = 1_000_000;

  private final GroupFixture group = GroupFixture.withDeadLetters(GroupSettings.DEFAULT, false);

  @Test
  void shouldPredictWhatUnlimitedWorkersGet() {
    set("*", Setting.CONCURRENCY, 8);
    set("paused", Setting.PAUSED, 1);
    group.applyChange(
        new CatalogueChange.SetConcurrency("db", 5),
        new CatalogueChange.SetConcurrency("customer:*", 2));
    group.setBucket("mail", TOKEN, 3 * TOKEN);
    group.setBucket("llm", TOKEN, 1_000 * TOKEN);
    group.apply(
        group.publishMany("flood", 1, 100), // 8
        group.publish("small", "paused"), // 1
        group.throttled(QUEUE, "db-1", 1, 9, "db"), // 5 together
        group.throttled(QUEUE, "db-2", 1, 9, "db", "unlimited"),
        group.throttled(QUEUE, "acme", 1, 9, "customer:acme"), // 2
        group.throttled(QUEUE, "mailer", 1, 9, "mail"), // 3
        new PublishMessages(QUEUE, IntStream.range(0, 9).mapToObj(_ -> taking(300)).toList())); // 4

    assertThat(wanted()).as("without a worker").isEqualTo(23);
    group.reopen();
    assertThat(wanted()).as("without cached messages").isEqualTo(23);
    group.attach(10);
    assertThat(wanted()).as("with too few workers").isEqualTo(23);
    group.attach(1_000);
    assertThat(group.counts().leased()).isEqualTo(23);
    assertThat(wanted()).isEqualTo(23);
  }

  @Test
  void shouldWantOnlyTheRunningJobsOfAPausedQueue() {
    group.attach(1);
    group.apply(group.publish("a", "a", "b"));

    set("*", Setting.PAUSED, 1);

    assertThat(wanted()).isEqualTo(1);
  }

  /** A queue without workers gets no entries. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldSeeThatAPauseHasEndedWithoutAnEntry(boolean isOfLimit) {
    group.attach(1);
    group.apply(group.throttled(QUEUE, "a", 1, 3, "llm"));
    Deliver job = group.takeDelivered().getFirst();
    group.apply(nack(job, new NackVerdict.Pause(5_000, isOfLimit ? "llm" : null)));
    assertThat(wanted()).isZero();

    group.advance(5 * SECOND);

    assertThat(wanted()).isEqualTo(3);
  }

  @Test
  void shouldCountTenantsThatWaitForALimitOnceItHasTokensAgain() {
    group.setBucket("mail", TOKEN, 3 * TOKEN);
    group.apply(
        group.throttled(QUEUE, "a", 1, 9, "mail"), group.throttled(QUEUE, "b", 1, 9, "mail"));
    var worker = group.attach(100);
    List<Deliver> jobs = group.takeDelivered();
    group.apply(group.detach(worker, jobs.getLast().lease()));
    jobs.forEach(job -> group.apply(ack(job)));
    assertThat(wanted()).isZero();

    group.advance(2 * SECOND);

    assertThat(wanted()).isEqualTo(2);
    group.apply(new Tick());
    assertThat(wanted()).isEqualTo(2);
  }

  @Test
  void shouldExtrapolateLimitsPerTenantWithFewReads() {
    group.applyChange(new CatalogueChange.SetConcurrency("customer:*", 1));
    publishTwoEach(2_500, tenant -> "customer:" + tenant);
    assertThat(wanted()).isEqualTo(2_500);
    group.reopen();
    long before = group.store.messageReads;

    assertThat(wanted()).isEqualTo(2_500);
    assertThat(group.store.messageReads - before).isEqualTo(64);
  }

  @Test
  void shouldNotExtrapolateALimitThatTenantsShare() {
    group.applyChange(new CatalogueChange.SetConcurrency("db", 7));

    publishTwoEach(2_500, _ -> "db");

    assertThat(wanted()).isEqualTo(7);
  }

  @Test
  void shouldWantAWorkerIfATenantBeyondTheSampleMayStart() {
    group.setBucket("closed", 0, 0);
    publishTwoEach(2_001, tenant -> tenant < 2_000 ? "closed" : "open");

    assertThat(wanted()).isEqualTo(1);
  }

  @Test
  void shouldKnowTheOldestRunningJobAfterExtensionsAndARestart() {
    assertThat(load()).isEqualTo(QueueLoad.NONE);
    group.attach(10);
    for (int i = 0; i < 3; i++) {
      group.apply(group.publish("a"));
      group.advance(SECOND);
    }
    List<Deliver> jobs = group.takeDelivered();
    Deliver first = jobs.getFirst();
    group.apply(new ExtendLease(QUEUE, first.message().id(), first.lease(), 60_000));
    assertThat(load().oldestRunningMillis()).isEqualTo(3_000);
    group.reopen();
    assertThat(load().oldestRunningMillis()).isEqualTo(3_000);

    group.apply(nack(first)); // It is delivered again at once.

    assertThat(load()).isEqualTo(new QueueLoad(3, 2_000));
  }

  private NewMessage taking(int tokens) {
    NewMessage plain = group.message("writer", 1);
    return new NewMessage(
        plain.id(), "writer", 1, List.of("llm"), List.of(tokens), 1_000, plain.payload(), "");
  }

  private void publishTwoEach(int tenants, IntFunction<String> limit) {
    group.applyAll(
        IntStream.range(0, tenants)
            .mapToObj(i -> group.throttled(QUEUE, "tenant-" + i, 1, 2, limit.apply(i)))
            .toList());
  }

  private void set(String tenant, Setting setting, long value) {
    group.applyChange(
        new CatalogueChange.SetTenantSettings(
            QUEUE, List.of(new CatalogueChange.TenantValue(tenant, setting, value))));
  }

  private long wanted() {
    return load().workersWanted();
  }

  private QueueLoad load() {
    return group.machine.queries().load(QUEUE, group.nowMicros);
  }
}
