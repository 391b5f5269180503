package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.EraseTenant;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.JobStopped;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RequestedTenantParser;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.record.ErasureProgress;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The state machine is recovered after every entry, and an entry may read 20 rows. */
class TenantEraserTest {

  private static final int MOVES = 20;
  private static final long HOUR_MILLIS = 3_600_000;

  /** Matches the erased tenant, but neither "acme2" nor "acm". */
  private static final Pattern ACME = Pattern.compile("acme(?!2)");

  private final GroupFixture group =
      new GroupFixture(new GroupSettings(1, 1_000, 1_000, 1_000, 100, MOVES, 3), 1 << 20, true);
  private final List<Effect> effects = new ArrayList<>();
  private final QueueId queue =
      declare(
          "jobs",
          Settings.of(Setting.SHARED_LIMITS, List.of("customer:{tenant}"))
              .with(Setting.PER_LANE_RATE, 1L));
  private int keys;

  @Test
  void shouldLeaveNoRecordOfTheTenantAndAllRecordsOfOthers() {
    List.of("acm", "acme", "acme2").forEach(tenant -> useEveryFeature(tenant, tenant));
    declareSchedules("acm", "acme", "acme2");
    List<StateRecord> others = records(false);
    assertThat(records(true).stream().map(it -> it.key().type().name()))
        .contains("MESSAGE", "PAYLOAD", "LEASE", "FLOW", "DELAYED", "UNIQUE_KEY", "LANE")
        .contains("LANE_MESSAGE", "LANE_TIMER", "IDEMPOTENCY_KEY", "KEY_CHECK", "SETTINGS")
        .contains("TENANT_SETTINGS", "SHARED_LIMIT", "SCHEDULES");
    assertThat(group.store.all(FailureHistoryRecord.class)).hasSize(3);

    TenantErased erased = erase();

    assertThat(erased.isComplete()).isTrue();
    assertThat(erased.messages()).isEqualTo(58);
    assertThat(records(true)).isEmpty();
    assertThat(group.store.all(FailureHistoryRecord.class)).hasSize(2);
    assertThat(group.store.all(PayloadRecord.class)).hasSize(2 * 58);
    assertThat(group.store.all(SchedulesRecord.class).getFirst().uniqueKeys())
        .containsExactly("3:acm:nightly", "5:acme2:nightly");
    assertThat(records(false)).containsAll(others.stream().filter(this::isOfOthers).toList());
    assertThat(effects).filteredOn(JobStopped.class::isInstance).hasSize(1);
    assertThat(erase().messages()).as("messages of a second erasure").isZero();
  }

  @Test
  void shouldEraseWhatAScriptHasGivenToAnotherTenant() {
    useEveryFeature("acme", "shared");
    NewMessage other = message("acme2", "shared");
    group.apply(new PublishMessages(queue, List.of(other)));

    assertThat(erase().isComplete()).isTrue();

    assertThat(records(true)).isEmpty();
    assertThat(group.store.all(PayloadRecord.class))
        .extracting(PayloadRecord::payload)
        .containsExactly(other.payload());
  }

  @Test
  void shouldEraseWhatAScriptHasGivenToTheTenant() {
    useEveryFeature("", "acme");

    assertThat(erase().isComplete()).isTrue();

    assertThat(records(true)).isEmpty();
    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
    assertThat(group.store.all(UniqueKeyRecord.class)).isEmpty();
  }

  @Test
  void shouldForgetTheTokensThatTheTenantHasTakenFromAPattern() {
    override(Target.ofLimit("customer:*"), Settings.of(Setting.RATE, 1L));
    for (String tenant : List.of("acme", "acme2")) {
      NewMessage plain = message(tenant, tenant);
      List<String> limits = List.of("customer:" + tenant);
      publish(new NewMessage(plain.id(), tenant, 1, limits, 1_000, plain.payload()));
    }
    lease(2).forEach(job -> group.apply(ack(job)));
    assertThat(records(true)).singleElement().isInstanceOf(SharedLimitRecord.class);

    erase();

    assertThat(group.store.all(SharedLimitRecord.class))
        .extracting(SharedLimitRecord::sharedLimit)
        .containsExactlyInAnyOrder("customer:*", "customer:acme2");
  }

  @Test
  void shouldForgetHowManyKeysABoundApiKeyHasStored() {
    override(Target.ofQueue("jobs"), Settings.of(Setting.PER_TENANT_BACKLOG, 10L));
    RetryKey retry = new RetryKey(key("acme"), HOUR_MILLIS, List.of());
    List<NewMessage> one = List.of(message("acme", "acme"));
    group.apply(new PublishMessages(queue, one, Long.MAX_VALUE, retry, /* isBound= */ true));
    group.apply(ack(lease(1).getFirst()));
    assertThat(records(true)).anyMatch(FlowRecord.class::isInstance);

    assertThat(erase().isComplete()).isTrue();

    assertThat(records(true)).isEmpty();
  }

  @Test
  void shouldKeepALimitOfAllTenantsThatHasTheNameOfTheTenantsLimit() {
    declare("other", Settings.of(Setting.SHARED_LIMITS, List.of("customer:acme")));
    override(Target.ofLimit("customer:acme"), Settings.of(Setting.CONCURRENCY, 5L));

    erase();

    assertThat(group.store.all(SharedLimitRecord.class))
        .extracting(SharedLimitRecord::sharedLimit)
        .containsExactly("customer:acme");
  }

  @Test
  void shouldStartNoJobOfTheTenantInQueuesThatItHasNotReached() {
    useEveryFeature("acme", "acme");
    QueueId later = declare("later", Settings.NONE);
    group.apply(new PublishMessages(later, List.of(message("acme", "acme"), message("b", "b"))));

    group.apply(new EraseTenant("acme"), new AttachConsumer(later, new ConsumerId(1, 99), 5));

    assertThat(group.takeDeliveredKeys()).containsExactly("b");
  }

  @Test
  void shouldFindAMessageThatMovesToAQueueThatItHasLeft() {
    QueueId later = declare("later", Settings.NONE);
    group.apply(new PublishMessages(later, List.of(message("acme", "shared"))));
    group.apply(new EraseTenant("acme"));
    while (erasure().at().queue().compareTo(queue) <= 0) {
      group.apply(new StartSweep(queue, new SweepTask.Retry(null, "", null)));
    }
    group.apply(new PublishMessages(queue, List.of(message("acme", "shared"))));

    assertThat(erase().isComplete()).isTrue();
    assertThat(records(true)).isEmpty();
  }

  @Test
  void shouldEndAndSaySoIfTheTenantKeepsPublishing() {
    group.apply(new EraseTenant("acme"));
    for (int entry = 0; entry < 100 && result().isEmpty(); entry++) {
      var publish = new PublishMessages(queue, List.of(message("acme", "acme")));
      effects.addAll(group.apply(publish).effects());
    }

    assertThat(result().orElseThrow().isComplete()).isFalse();
  }

  @Test
  void shouldJoinTheSameErasureAndRejectAnother() {
    override(Target.ofTenant("jobs", "other"), Settings.of(Setting.WEIGHT, 2L));
    CommandOutcome first = group.outcome(new EraseTenant("acme"));

    assertThat(group.apply(new EraseTenant("acme"), new EraseTenant("other")).outcomes())
        .containsExactly(first, new EraseTenant.AlreadyRunning());
    assertThat(group.store.all(TenantSettingsRecord.class))
        .anyMatch(it -> it.tenant().equals("other"));
  }

  /** Cancellation keeps outcomes, so that waiting callers see it. Erasure removes them. */
  @Test
  void shouldRemoveTheOutcomesThatACancellationKeeps() {
    publish(message("acme", "acme").with(kept("acme")));
    group.apply(new StartSweep(queue, SweepTask.Purge.cancelling("acme")));
    IntStream.range(0, 5).forEach(_ -> group.apply(new Tick()));
    assertThat(group.store.all(JobRecord.class))
        .extracting(JobRecord::details)
        .containsExactly(JobDetails.Outcome.CANCELLED);

    erase();

    assertThat(records(true)).isEmpty();
  }

  /** Erases "acme", with a new leader in every other entry. */
  private TenantErased erase() {
    effects.clear();
    ApplyResult applied = group.apply(new EraseTenant("acme"));
    effects.addAll(applied.effects());
    for (int entry = 0; result().isEmpty(); entry++) {
      assertThat(entry).isLessThan(1_000);
      assertThat(applied.effects()).contains(new ScheduleTick(group.nowMicros));
      group.term += entry % 2;
      applied =
          group.apply(entry % 2 == 0 ? new Tick() : new BecomeLeader(GroupSettings.DEFAULT, 1));
      assertThat(applied.mutations())
          .filteredOn(it -> it instanceof Mutation.Remove(RecordKey.OfPayload _))
          .hasSizeLessThanOrEqualTo(MOVES);
      effects.addAll(applied.effects());
    }
    return result().orElseThrow();
  }

  private Optional<TenantErased> result() {
    return effects.stream()
        .filter(TenantErased.class::isInstance)
        .map(TenantErased.class::cast)
        .findFirst();
  }

  private ErasureProgress erasure() {
    return Optional.ofNullable(group.store.all(GroupRecord.class).getFirst().erasure())
        .orElseThrow();
  }

  /** Leaves 57 messages, schedules and outcomes in the queue and its dead-letter queue. */
  private void useEveryFeature(String requested, String chosen) {
    override(Target.ofTenant("jobs", chosen), Settings.of(Setting.WEIGHT, 3L));
    for (int i = 0; i < 3; i++) {
      publish(message(requested, chosen).with(kept(requested)).inLane("used" + i));
    }
    List<Deliver> running = lease(3);
    group.apply(ack(running.get(0)), nack(running.get(1), new NackVerdict.DeadLetter()));
    Settings paused = Settings.of(Setting.PAUSED, true);
    group.apply(change(SettingsChange.declare(Target.ofTenant("jobs", chosen), paused)));
    override(Target.ofLimit("customer:" + chosen), Settings.of(Setting.CONCURRENCY, 5L));
    List<NewMessage> many = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      NewMessage plain = message(requested, chosen);
      many.add(
          new NewMessage(
                  chosen, plain.metadata(), plain.payload(), key(requested), plain.publication())
              .inLane(i < 30 ? "lane" + i % 25 : ""));
    }
    var request =
        new PublishMessages(
            queue, many, Long.MAX_VALUE, new RetryKey(key(requested), HOUR_MILLIS, List.of()));
    group.apply(request);
    publish(message(requested, chosen).with(new Publication.Message(HOUR_MILLIS, 0, "", 0)));
    NewMessage followUp =
        message(requested, chosen)
            .with(new Publication.FollowUp(key(requested), HOUR_MILLIS, 0, null, false));
    BatchRef batch = new BatchRef(queue, followUp.publication().uniqueKey(), followUp.id());
    publish(followUp);
    publish(message(requested, chosen).with(Publication.Message.PLAIN.withBatch(batch)));
    group.apply(new CloseBatch(batch, false));
    group.apply(
        new PauseDeliveries(queue, chosen, "", HOUR_MILLIS, Long.MAX_VALUE),
        new PauseDeliveries(queue, chosen, "empty", HOUR_MILLIS, Long.MAX_VALUE));
  }

  private void declareSchedules(String... tenants) {
    List<NewMessage> schedules = new ArrayList<>();
    for (String tenant : tenants) {
      String key = RequestedTenantParser.keyPrefix(tenant) + ":nightly";
      var rule = new Publication.Schedule(key, Recurrence.every(HOUR_MILLIS), HOUR_MILLIS, -1);
      schedules.add(message(tenant, tenant).with(rule));
    }
    group.apply(
        new DeclareSchedules(queue, schedules, Long.MAX_VALUE, 1, DeclareSchedules.Mode.FORCE));
  }

  private List<Deliver> lease(int count) {
    group.attach(queue, count);
    return group.takeDelivered();
  }

  private Publication kept(String requested) {
    return new Publication.Message(0, 0, key(requested), 0, HOUR_MILLIS, null, OnConflict.FAIL);
  }

  private String key(String requested) {
    return RequestedTenantParser.keyPrefix(requested) + "key" + keys++;
  }

  private NewMessage message(String requested, String chosen) {
    String content =
        "\032\004body"
            + (char) (RequestedTenantParser.TENANT_FIELD << 3 | 2)
            + (char) requested.length()
            + requested;
    return new NewMessage(
            group.message(chosen, 1).id(),
            chosen,
            1,
            List.of(),
            1_000,
            Bytes.wrap(content.getBytes(UTF_8)))
        .with(new Tracking(requested, ""));
  }

  private void publish(NewMessage message) {
    group.apply(new PublishMessages(queue, List.of(message)));
  }

  private QueueId declare(String name, Settings settings) {
    group.apply(change(SettingsChange.declare(Target.ofQueue(name), settings)));
    return group.machine.queries().catalogue().queue(name).orElseThrow().id();
  }

  private void override(Target target, Settings settings) {
    assertThat(group.outcome(change(SettingsChange.override(target, settings))))
        .isInstanceOf(ChangeSettings.Changed.class);
  }

  private static Command change(SettingsChange change) {
    return new ChangeSettings(change, ConfigLimits.DEFAULT);
  }

  /** Scans the whole store for the records that name the tenant, or for the others. */
  private List<StateRecord> records(boolean namesTenant) {
    List<StateRecord> found = new ArrayList<>();
    for (RecordKey.Type type : RecordKey.Type.values()) {
      group.store.scan(type, found::add);
    }
    return found.stream().filter(it -> ACME.matcher(textOf(it)).find() == namesTenant).toList();
  }

  private boolean isOfOthers(StateRecord record) {
    return textOf(record).contains("acm");
  }

  private static String textOf(StateRecord record) {
    return record.key() + new String(new RecordCodec().encode(record).toByteArray(), ISO_8859_1);
  }
}
