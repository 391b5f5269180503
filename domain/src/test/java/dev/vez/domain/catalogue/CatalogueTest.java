package dev.vez.domain.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.codec.StateDigest;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.GroupFixture;
import dev.vez.domain.queue.MapStore;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CatalogueTest {

  private static final Settings CONFIG =
      Settings.of(Setting.ON_ENQUEUE, "script").with(Setting.VISIBILITY_TIMEOUT, 5_000);
  private static final Target ORDERS = Target.ofQueue("orders");
  private static final Target ACME = Target.ofTenant("orders", "acme");
  private static final long TOKEN = SharedLimitRecord.MICROS;

  private final MapStore store = new MapStore();
  private QueueStateMachine machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
  private long index;

  CatalogueTest() {
    apply(new BecomeLeader(GroupSettings.DEFAULT, 1));
  }

  @Test
  void shouldCreateAQueueWithItsDeadLetterQueue() {
    QueueId orders = create("orders");

    QueueId deadLetters = idOf("orders.dlq");
    assertThat(names()).containsExactly("orders", "orders.dlq");
    assertThat(store.all(QueueRecord.class))
        .containsExactlyInAnyOrder(
            new QueueRecord(orders, Settings.of(Setting.VISIBILITY_TIMEOUT, 5_000), deadLetters),
            new QueueRecord(deadLetters, Settings.NONE, QueueId.NONE));
  }

  @Test
  void shouldCreateNoDeadLetterQueueForADeadLetterQueue() {
    create("orders.dlq");
    assertThat(names()).containsExactly("orders.dlq");
  }

  @Test
  void shouldUseADeadLetterQueueThatExists() {
    QueueId deadLetters = create("orders.dlq");
    QueueId orders = create("orders");
    assertThat(names()).containsExactly("orders", "orders.dlq");
    assertThat(queue(orders).deadLetters()).isEqualTo(deadLetters);
  }

  @Test
  void shouldUseADeadLetterQueueThatIsCreatedLater() {
    QueueId orders = create("orders");
    outcome(new DeleteQueue("orders.dlq"));
    assertThat(names()).containsExactly("orders");
    assertThat(queue(orders).deadLetters()).isEqualTo(QueueId.NONE);

    QueueId deadLetters = create("orders.dlq");
    assertThat(queue(orders).deadLetters()).isEqualTo(deadLetters);
  }

  /**
   * A recovered leader does not know which entry changed the catalogue last, and reports its own
   * last entry. The other nodes must reach this index too, or they would wait for ever.
   */
  @Test
  void shouldHaveANewIndexAfterALeaderChange() {
    machine.apply(
        new LogEntry(
            index + 1,
            2,
            new Proposal(2, 1, index + 1, List.of(new BecomeLeader(GroupSettings.DEFAULT, 1)))));

    assertThat(machine.queries().catalogueIndex()).isEqualTo(index + 1);
  }

  @Test
  void shouldRejectANameThatIsTaken() {
    create("orders");
    assertThat(outcome(creation("orders"))).isEqualTo(new ChangeSettings.NameTaken());
    assertThat(outcome(creation("orders.dlq"))).isEqualTo(new ChangeSettings.NameTaken());
  }

  @Test
  void shouldReuseNamesButNotIds() {
    QueueId first = create("orders");
    assertThat(outcome(new DeleteQueue("orders"))).isEqualTo(new DeleteQueue.Deleted());
    assertThat(names()).as("its dead-letter queue is gone, too").isEmpty();
    assertThat(store.all(QueueRecord.class)).isEmpty();
    assertThat(create("orders")).isGreaterThan(first);
  }

  @Test
  void shouldReplaceAQueueWithinOneEntry() {
    create("orders");
    ApplyResult applied = apply(new DeleteQueue("orders"), creation("orders"));
    assertThat(applied.outcomes().getLast()).isInstanceOf(ChangeSettings.Changed.class);
    assertThat(store.all(QueueRecord.class)).hasSize(2);
  }

  @Test
  void shouldRejectChangesOfAnUnknownQueue() {
    assertThat(outcome(new DeleteQueue("orders"))).isEqualTo(new CommandOutcome.QueueNotFound());
    assertThat(outcome(command(SettingsChange.override(ORDERS, CONFIG))))
        .isEqualTo(new CommandOutcome.QueueNotFound());
    assertThat(outcome(command(SettingsChange.declare(ACME, Settings.of(Setting.WEIGHT, 2)))))
        .isEqualTo(new CommandOutcome.QueueNotFound());
    assertThat(store.all(SettingsRecord.class)).isEmpty();
  }

  @Test
  void shouldWriteNothingForADeclarationThatIsTheSame() {
    declare(ORDERS, CONFIG.with(Setting.PER_TENANT_RATE, TOKEN));
    List<Mutation> ofNothing = apply().mutations();

    ApplyResult again =
        apply(
            command(
                SettingsChange.declare(ORDERS, CONFIG.with(Setting.PER_TENANT_RATE, TOKEN))
                    .restrictedTo("client")));

    assertThat(again.outcomes()).singleElement().isInstanceOf(ChangeSettings.Changed.class);
    assertThat(again.mutations()).hasSameSizeAs(ofNothing);
  }

  @Test
  void shouldReplaceADeclarationExceptForOmittedScripts() {
    declare(ORDERS, CONFIG.with(Setting.PER_TENANT_CONCURRENCY, 3));
    change(SettingsChange.of(ORDERS, SettingsChange.Mode.ENSURE, Settings.NONE));
    assertThat(enforced("*").concurrency()).isEqualTo(3);

    declare(ORDERS, Settings.of(Setting.TTL, 9));
    assertThat(settings(ORDERS).own())
        .isEqualTo(Settings.of(Setting.TTL, 9).with(Setting.ON_ENQUEUE, "script"));
    assertThat(queue(idOf("orders")).settings()).isEqualTo(Settings.of(Setting.TTL, 9));
    assertThat(enforced("*")).isEqualTo(TenantSettings.NONE);

    declare(ORDERS, Settings.of(Setting.ON_ENQUEUE, ""));
    assertThat(store.all(SettingsRecord.class)).isEmpty();
  }

  @Test
  void shouldPreferTheTenantsOverrideThenThatOfEachTenantThenTheDeclarations() {
    declare(ORDERS, Settings.of(Setting.PER_TENANT_CONCURRENCY, 1));
    declare(ACME, Settings.of(Setting.CONCURRENCY, 2));
    assertThat(enforced("acme").concurrency()).isEqualTo(2);
    override(ORDERS, Settings.of(Setting.PER_TENANT_CONCURRENCY, 3));
    assertThat(enforced("acme").concurrency()).isEqualTo(3);
    override(ACME, Settings.of(Setting.CONCURRENCY, 4));
    assertThat(enforced("acme").concurrency()).isEqualTo(4);

    override(ACME, Settings.NONE, Setting.CONCURRENCY);
    assertThat(enforced("acme").concurrency()).isEqualTo(3);
    override(ORDERS, Settings.NONE, Setting.PER_TENANT_CONCURRENCY);
    assertThat(enforced("acme").concurrency()).isEqualTo(2);
    declare(ACME, Settings.NONE);
    assertThat(enforced("acme")).isEqualTo(TenantSettings.NONE);
    assertThat(enforced("*").concurrency()).isEqualTo(1);
  }

  @Test
  void shouldUseTheSameOrderForASharedLimitAndItsPrefix() {
    Target prefix = Target.ofLimit("customer:*");
    declare(Target.ofLimit("customer:acme"), Settings.of(Setting.CONCURRENCY, 9));
    declare(Target.ofLimit("customers"), Settings.of(Setting.CONCURRENCY, 9));
    declare(prefix, Settings.of(Setting.CONCURRENCY, 5));
    assertThat(limit("customer:acme").concurrency()).isEqualTo(9);

    override(prefix, Settings.of(Setting.CONCURRENCY, 2));
    assertThat(limit("customer:acme").concurrency()).isEqualTo(2);
    override(prefix, Settings.of(Setting.PAUSED, true), Setting.CONCURRENCY);
    assertThat(limit("customer:acme").concurrency()).isZero();
    assertThat(limit("customer:*").concurrency()).isZero();
    assertThat(limit("customers").concurrency()).isEqualTo(9);
    override(prefix, Settings.NONE, Setting.PAUSED);
    assertThat(limit("customer:acme").concurrency()).isEqualTo(9);
    assertThat(limit("customer:*").concurrency()).isEqualTo(5);
  }

  @Test
  void shouldGiveARateABurstOfOneSecondButAtLeastOneToken() {
    declare(ORDERS, Settings.of(Setting.PER_TENANT_RATE, 7 * TOKEN));
    assertThat(enforced("*").rate()).isEqualTo(new RateLimit(7 * TOKEN, 7 * TOKEN));
    declare(ACME, Settings.of(Setting.BURST, 20 * TOKEN));
    assertThat(enforced("acme").rate()).isEqualTo(new RateLimit(7 * TOKEN, 20 * TOKEN));

    override(ORDERS, Settings.of(Setting.PER_TENANT_RATE, TOKEN / 2));
    assertThat(enforced("*").rate()).isEqualTo(new RateLimit(TOKEN / 2, TOKEN));
    assertThat(enforced("acme").rate())
        .as("the override also replaces the declared burst")
        .isEqualTo(new RateLimit(TOKEN / 2, TOKEN));
    override(ORDERS, Settings.of(Setting.PER_TENANT_RATE, 0));
    assertThat(enforced("*").rate()).isEqualTo(new RateLimit(0, 0));
  }

  @Test
  void shouldEndThePauseOfAWorkerWhenPausedIsCleared() {
    QueueId orders = create("orders");
    NewMessage message =
        new NewMessage(new MessageId(1, 1), "acme", 1, List.of("llm"), 0, Bytes.EMPTY);
    Deliver deliver =
        delivered(
                apply(
                    new AttachConsumer(orders, new ConsumerId(1, 1), 10),
                    new PublishMessages(orders, List.of(message))))
            .getFirst();

    for (Target target : List.of(ACME, Target.ofLimit("llm"))) {
      NackVerdict pause = new NackVerdict.Pause(60_000, target.equals(ACME) ? null : "llm");
      assertThat(delivered(apply(GroupFixture.nack(deliver, pause)))).isEmpty();
      assertThat(delivered(declare(target, Settings.NONE))).isEmpty();

      deliver = delivered(override(target, Settings.NONE, Setting.PAUSED)).getFirst();
    }
  }

  @Test
  void shouldRestrictWhatAnAdminOfSomeQueuesHasChangedUntilItIsReplaced() {
    create("orders");
    Settings more =
        CONFIG.with(Setting.ON_FAILURE, "own").with(Setting.SHARED_LIMITS, List.of("orders"));

    change(SettingsChange.declare(ORDERS, more).restrictedTo("client"));
    declare(ORDERS, more.with(Setting.TTL, 1));
    assertThat(restricted()).containsExactly(Setting.SHARED_LIMITS, Setting.ON_FAILURE);
    override(ORDERS, Settings.of(Setting.ON_FAILURE, "of the operator"));
    assertThat(restricted()).containsExactly(Setting.SHARED_LIMITS);
    override(ORDERS, Settings.NONE, Setting.ON_FAILURE);
    assertThat(restricted()).containsExactly(Setting.SHARED_LIMITS, Setting.ON_FAILURE);
    declare(ORDERS, Settings.of(Setting.ON_FAILURE, "new"));
    assertThat(restricted()).isEmpty();
  }

  @Test
  void shouldChangeNothingIfTheConfigurationIsFull() {
    create("orders");
    ConfigLimits oneEntry = new ConfigLimits(1, 1_000);
    Settings two =
        Settings.of(Setting.PER_TENANT_CONCURRENCY, 5)
            .with(Setting.PER_TENANT_BACKLOG, 9)
            .with(Setting.TTL, 1);

    assertThat(outcome(new ChangeSettings(SettingsChange.override(ORDERS, two), oneEntry)))
        .isEqualTo(new SetConfig.LimitReached(SetConfig.LimitReached.Limit.ENTRIES));
    assertThat(settings(ORDERS).own()).isEqualTo(CONFIG);
    assertThat(queue(idOf("orders")).settings().has(Setting.TTL)).isFalse();

    assertThat(outcome(new ChangeSettings(SettingsChange.declare(ORDERS, two), oneEntry)))
        .as("the declaration of a queue counts towards the memory for queues")
        .isInstanceOf(ChangeSettings.Changed.class);
  }

  @Test
  void shouldLetAClientUseAtMostAsManyEntriesAsItLeavesToOthers() {
    create("orders");

    assertThat(tenantsThatFit("a")).isEqualTo(4);
    assertThat(tenantsThatFit("b")).isEqualTo(2);
    outcome(new DeleteQueue("orders"));
    create("orders");
    assertThat(tenantsThatFit("b")).isEqualTo(4);
  }

  private long tenantsThatFit(String client) {
    return IntStream.range(0, 8)
        .mapToObj(
            i ->
                SettingsChange.declare(
                    Target.ofTenant("orders", client + i), Settings.of(Setting.WEIGHT, 2)))
        .map(
            change ->
                outcome(
                    new ChangeSettings(change.restrictedTo(client), new ConfigLimits(8, 1_000))))
        .filter(ChangeSettings.Changed.class::isInstance)
        .count();
  }

  @Test
  void shouldKeepOnlyOverridesOfGlobalAdminsForTheNextQueue() {
    create("orders");
    override(ORDERS, Settings.of(Setting.PAUSED, true).with(Setting.MAX_ATTEMPTS, 5));
    declare(ACME, Settings.of(Setting.WEIGHT, 2));
    override(ACME, Settings.of(Setting.CONCURRENCY, 3));

    outcome(new DeleteQueue("orders"));
    change(SettingsChange.of(ORDERS, SettingsChange.Mode.ENSURE, Settings.NONE));

    assertThat(queue(idOf("orders")).settings()).isEqualTo(Settings.of(Setting.PAUSED, true));
    assertThat(settings(ORDERS).own()).isEqualTo(Settings.of(Setting.PAUSED, true));
    assertThat(enforced("acme")).isEqualTo(TenantSettings.NONE.with(Setting.CONCURRENCY, 3));
  }

  @Test
  void shouldRemoveWhatAClientCanOverrideWhenItsQueueIsDeleted() {
    change(SettingsChange.declare(ORDERS, CONFIG).restrictedTo("client"));
    override(ORDERS, Settings.of(Setting.MAX_ATTEMPTS, 5));
    override(ORDERS, Settings.of(Setting.PAUSED, true));

    outcome(new DeleteQueue("orders"));

    assertThat(settings(ORDERS).own()).isEqualTo(Settings.of(Setting.PAUSED, true));
    assertThat(settings(ORDERS).clientId()).isEmpty();
  }

  @Test
  void shouldKeepTheLastValueOfEachConfigurationKey() {
    set("b", "1");
    set("a", "2");
    assertThat(set("b", "3")).isEqualTo(new SetConfig.Changed());
    assertThat(config()).containsExactly(new ConfigRecord("a", "2"), new ConfigRecord("b", "3"));
  }

  @Test
  void shouldRemoveAConfigurationKeyWhoseValueIsEmpty() {
    set("a", "1");
    assertThat(set("a", "")).isEqualTo(new SetConfig.Changed());
    assertThat(set("never", "")).isEqualTo(new SetConfig.Changed());
    assertThat(config()).isEmpty();
  }

  @Test
  void shouldRejectMoreConfigurationKeysThanTheCommandAllows() {
    ConfigLimits two = new ConfigLimits(2, 1_000);
    outcome(text("a", "1", two));
    outcome(text("b", "1", two));
    assertThat(outcome(text("c", "1", two)))
        .isEqualTo(new SetConfig.LimitReached(SetConfig.LimitReached.Limit.ENTRIES));
    assertThat(outcome(text("b", "2", two))).isEqualTo(new SetConfig.Changed());
    assertThat(outcome(text("a", "", two))).isEqualTo(new SetConfig.Changed());
    assertThat(outcome(text("c", "1", two))).isEqualTo(new SetConfig.Changed());
    assertThat(config()).extracting(ConfigRecord::name).containsExactly("b", "c");
  }

  @Test
  void shouldRejectMoreBytesOfConfigurationThanTheCommandAllowsButLetItShrink() {
    outcome(text("a", "\u20ac\u20ac", new ConfigLimits(9, 7)));
    assertThat(outcome(text("a", "\u20ac\u20ac1", new ConfigLimits(9, 7))))
        .isEqualTo(new SetConfig.LimitReached(SetConfig.LimitReached.Limit.BYTES));
    assertThat(outcome(text("b", "1", new ConfigLimits(9, 8))))
        .isEqualTo(new SetConfig.LimitReached(SetConfig.LimitReached.Limit.BYTES));
    assertThat(outcome(text("a", "12345", new ConfigLimits(9, 1))))
        .as("smaller than before, although above the new limit")
        .isEqualTo(new SetConfig.Changed());
    assertThat(config()).containsExactly(new ConfigRecord("a", "12345"));
  }

  @Test
  void shouldSetAndRemoveTheLimitsOfASharedLimit() {
    Target key = Target.ofLimit("k");
    override(key, Settings.of(Setting.RATE, 3 * TOKEN).with(Setting.BURST, 7 * TOKEN));
    override(key, Settings.of(Setting.CONCURRENCY, 5));
    assertThat(limit("k").rateMicros()).isEqualTo(3 * TOKEN);
    assertThat(limit("k").burstMicros()).isEqualTo(7 * TOKEN);
    assertThat(limit("k").concurrency()).isEqualTo(5);

    override(key, Settings.NONE, Setting.RATE, Setting.BURST, Setting.CONCURRENCY);
    assertThat(store.all(SharedLimitRecord.class)).isEmpty();
    assertThat(store.all(SettingsRecord.class)).isEmpty();
  }

  @Test
  void shouldKeepASharedLimitWithASlashApartFromATenant() {
    create("orders");
    override(Target.ofLimit("orders/acme"), Settings.of(Setting.RATE, TOKEN));
    assertThat(enforced("acme")).isEqualTo(TenantSettings.NONE);

    override(ACME, Settings.of(Setting.RATE, 2 * TOKEN));
    assertThat(enforced("acme").rate()).isEqualTo(new RateLimit(2 * TOKEN, 2 * TOKEN));
    outcome(new DeleteQueue("orders"));
    assertThat(limit("orders/acme").rateMicros()).isEqualTo(TOKEN);
  }

  @Test
  void shouldChangeTheSettingsOfTheGroup() {
    set("idempotency.window_ms", " 7000 ");
    assertThat(machine.queries().settings().orElseThrow().idempotencyWindowMillis())
        .isEqualTo(7_000);
    set("idempotency.window_ms", "");
    assertThat(machine.queries().settings()).contains(GroupSettings.DEFAULT);
  }

  @Test
  void shouldGiveNewQueuesTheOverridesThatOutlastedTheirPredecessors() {
    Settings limit = Settings.of(Setting.CONCURRENCY, 8);
    create("orders");
    create("orders2");
    override(ORDERS, Settings.of(Setting.PER_TENANT_CONCURRENCY, 2));
    override(ACME, limit);
    override(Target.ofTenant("orders2", "a"), limit);
    override(Target.ofTenant("orders.dlq", "b"), limit);
    apply(new DeleteQueue("orders"), new DeleteQueue("orders2"));

    QueueId orders = create("orders");

    assertThat(queue(orders).settings().get(Setting.PER_TENANT_CONCURRENCY)).isEqualTo(2L);
    assertThat(queue(idOf("orders.dlq")).settings()).isEqualTo(Settings.NONE);
    assertThat(store.all(TenantSettingsRecord.class))
        .extracting(record -> record.queue() + " " + record.tenant())
        .containsExactlyInAnyOrder(orders + " acme", orders + " *", idOf("orders.dlq") + " b");
  }

  @Test
  void shouldNeverDeliverFromAQueueThatIsPausedWhenItIsCreated() {
    create("orders");
    override(ORDERS, Settings.of(Setting.PAUSED, true));
    outcome(new DeleteQueue("orders"));
    QueueId orders = new QueueId(index + 1, 0);
    ApplyResult applied =
        apply(
            creation("orders"),
            new AttachConsumer(orders, new ConsumerId(1, 1), 10),
            new PublishMessages(
                orders,
                List.of(new NewMessage(new MessageId(1, 1), "a", 1, List.of(), 0, Bytes.EMPTY))));
    assertThat(applied.outcomes())
        .endsWith(new AttachConsumer.Attached(), new PublishMessages.Published());
    assertThat(applied.effects()).noneMatch(Deliver.class::isInstance);
  }

  private static ChangeSettings command(SettingsChange change) {
    return new ChangeSettings(change, ConfigLimits.DEFAULT);
  }

  private static ChangeSettings creation(String name) {
    return command(SettingsChange.of(Target.ofQueue(name), SettingsChange.Mode.CREATE, CONFIG));
  }

  private ApplyResult change(SettingsChange change) {
    ApplyResult applied = apply(command(change));
    assertThat(applied.outcomes()).singleElement().isInstanceOf(ChangeSettings.Changed.class);
    return applied;
  }

  private ApplyResult declare(Target target, Settings settings) {
    return change(SettingsChange.declare(target, settings));
  }

  private ApplyResult override(Target target, Settings settings, Setting... clear) {
    return change(SettingsChange.override(target, settings, clear));
  }

  private static List<Deliver> delivered(ApplyResult applied) {
    return applied.effects().stream()
        .filter(Deliver.class::isInstance)
        .map(Deliver.class::cast)
        .toList();
  }

  private static SetConfig text(String key, String value, ConfigLimits limits) {
    return new SetConfig(key, value, limits);
  }

  private CommandOutcome set(String key, String value) {
    return outcome(text(key, value, ConfigLimits.DEFAULT));
  }

  private QueueId create(String name) {
    assertThat(outcome(creation(name))).isInstanceOf(ChangeSettings.Changed.class);
    return idOf(name);
  }

  private List<String> names() {
    return machine.queries().catalogue().queues().stream().map(CatalogueRecord::name).toList();
  }

  private QueueId idOf(String name) {
    return machine.queries().catalogue().queue(name).orElseThrow().id();
  }

  private SettingsRecord settings(Target target) {
    return store.all(SettingsRecord.class).stream()
        .filter(each -> each.target().equals(target))
        .findFirst()
        .orElseThrow();
  }

  private List<Setting> restricted() {
    return Setting.all().stream().filter(settings(ORDERS)::isRestricted).toList();
  }

  /** Returns what the scheduler has stored for a tenant, or for each tenant. */
  private TenantSettings enforced(String key) {
    return store.all(TenantSettingsRecord.class).stream()
        .filter(each -> each.tenant().equals(key))
        .map(TenantSettingsRecord::settings)
        .findFirst()
        .orElse(TenantSettings.NONE);
  }

  private SharedLimitRecord limit(String name) {
    return store.all(SharedLimitRecord.class).stream()
        .filter(each -> each.sharedLimit().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private QueueRecord queue(QueueId id) {
    return store.all(QueueRecord.class).stream()
        .filter(each -> each.id().equals(id))
        .findFirst()
        .orElseThrow();
  }

  private List<ConfigRecord> config() {
    return List.copyOf(machine.queries().catalogue().config());
  }

  private CommandOutcome outcome(Command command) {
    return apply(command).outcomes().getFirst();
  }

  /**
   * Applies an entry, checks the digest, and continues with a state machine recovered from the
   * store.
   */
  private ApplyResult apply(Command... commands) {
    index++;
    ApplyResult applied =
        machine.apply(
            new LogEntry(index, 1, new Proposal(1, index, index, Arrays.asList(commands))));
    store.write(applied.mutations());
    assertThat(machine.digest()).isEqualTo(StateDigest.recount(store));
    machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
    assertThat(machine.digest()).isEqualTo(StateDigest.recount(store));
    return applied;
  }
}
