package dev.vez.domain.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.codec.StateDigest;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.CreateQueue;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.command.EnqueueMessages;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.command.UpdateQueue;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.KeySetting;
import dev.vez.domain.config.ParsedConfigEntry;
import dev.vez.domain.config.QueueConfig;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.MapStore;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.KeySettingsRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.TokenBucketRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogueTest {

  private static final QueueConfig CONFIG = new QueueConfig("script", "", 5_000);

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
            new QueueRecord(deadLetters, 30_000));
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
    assertThat(outcome(new CreateQueue("orders", CONFIG)))
        .isEqualTo(new CreateQueue.NameTaken("orders"));
    assertThat(outcome(new CreateQueue("orders.dlq", CONFIG)))
        .isEqualTo(new CreateQueue.NameTaken("orders.dlq"));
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
    ApplyResult applied = apply(new DeleteQueue("orders"), new CreateQueue("orders", CONFIG));
    assertThat(applied.outcomes().getLast()).isEqualTo(new CreateQueue.Created(idOf("orders")));
    assertThat(store.all(QueueRecord.class)).hasSize(2);
  }

  @Test
  void shouldRejectChangesOfAnUnknownQueue() {
    assertThat(outcome(new DeleteQueue("orders"))).isEqualTo(new CommandOutcome.QueueNotFound());
    assertThat(outcome(new UpdateQueue("orders", null, null, 0, false, List.of())))
        .isEqualTo(new CommandOutcome.QueueNotFound());
  }

  @Test
  void shouldChangeOnlyTheGivenPartsOfAConfiguration() {
    QueueId orders = create("orders");

    outcome(new UpdateQueue("orders", null, "failure", 0, false, List.of()));
    assertThat(configOf("orders")).isEqualTo(new QueueConfig("script", "failure", 5_000));
    assertThat(queue(orders).settings().number(Setting.VISIBILITY_TIMEOUT)).isEqualTo(5_000);

    outcome(new UpdateQueue("orders", "", null, 7_000, false, List.of()));
    assertThat(configOf("orders")).isEqualTo(new QueueConfig("", "failure", 7_000));
    assertThat(queue(orders).settings().number(Setting.VISIBILITY_TIMEOUT)).isEqualTo(7_000);
  }

  @Test
  void shouldNeverLiftTheRestrictionOfAScriptThatRemains() {
    create("orders");

    outcome(new UpdateQueue("orders", null, null, 9_000, true, List.of()));
    assertThat(configOf("orders").isRestricted()).as("no new script").isFalse();
    outcome(new UpdateQueue("orders", null, "restricted", 0, true, List.of()));
    assertThat(configOf("orders").isRestricted()).isTrue();
    outcome(new UpdateQueue("orders", "new", null, 0, false, List.of()));
    assertThat(configOf("orders").isRestricted()).as("the other script remains").isTrue();
    outcome(new UpdateQueue("orders", "new", "new", 0, false, List.of()));
    assertThat(configOf("orders").isRestricted()).isFalse();
  }

  @Test
  void shouldUpdateAQueueAndItsLimitsOrNothing() {
    QueueId orders = create("orders");
    ConfigLimits oneEntry = new ConfigLimits(1, 1_000);
    SetConfig maxAttempts = maxAttempts("5", 5, oneEntry);

    assertThat(
            outcome(
                new UpdateQueue(
                    "orders",
                    "new",
                    null,
                    7_000,
                    false,
                    List.of(maxAttempts, text("queue.orders.max_per_consumer", "9", oneEntry)))))
        .isEqualTo(new SetConfig.LimitReached(SetConfig.LimitReached.Limit.ENTRIES));
    assertThat(configOf("orders")).isEqualTo(CONFIG);
    assertThat(config()).isEmpty();
    assertThat(queue(orders).maxAttempts()).isEqualTo(QueueRecord.MAX_ATTEMPTS_OF_GROUP);

    outcome(new UpdateQueue("orders", "new", null, 7_000, false, List.of(maxAttempts)));
    assertThat(configOf("orders")).isEqualTo(new QueueConfig("new", "", 7_000));
    assertThat(config()).containsExactly(new ConfigRecord("queue.orders.max_attempts", "5"));
    assertThat(queue(orders).maxAttempts()).isEqualTo(5);
  }

  /** One entry grows and the other one shrinks, so that only their sum is within the limit. */
  @Test
  void shouldApplyTheWholeUpdateIfTheConfigurationIsFull() {
    create("orders");
    outcome(limitsOfOrders("5", "10", 1_000));
    int bytes =
        config().stream().mapToInt(each -> each.name().length() + each.value().length()).sum();

    assertThat(outcome(limitsOfOrders("12", "9", bytes))).isInstanceOf(UpdateQueue.Updated.class);

    assertThat(config()).extracting(ConfigRecord::value).containsExactly("12", "9");
  }

  @Test
  void shouldRemoveTheLimitsOfADeletedQueueIfItBelongsToAClient() {
    outcome(new CreateQueue("orders", CONFIG.ofClient("tenant")));
    outcome(limitsOfOrders("5", "10", 1_000));
    set("queue.orders.other", "text");

    outcome(new DeleteQueue("orders"));

    assertThat(config()).extracting(ConfigRecord::name).containsExactly("queue.orders.other");
  }

  @Test
  void shouldKeepTheLimitsOfADeletedQueueForTheNextOne() {
    create("orders");
    outcome(limitsOfOrders("5", "10", 1_000));

    outcome(new DeleteQueue("orders"));

    assertThat(config()).extracting(ConfigRecord::value).containsExactly("5", "10");
    assertThat(queue(create("orders")).maxAttempts()).isEqualTo(5);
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
  void shouldSetAndRemoveTheLimitsOfAThrottleKey() {
    outcome(entry("throttle.k", "3,7", new ParsedConfigEntry.Bucket("k", 3_000_000, 7_000_000)));
    outcome(entry("concurrency.k", "5", new ParsedConfigEntry.Concurrency("k", 5)));
    assertThat(store.all(TokenBucketRecord.class))
        .singleElement()
        .satisfies(
            limit -> {
              assertThat(limit.rateMicros()).isEqualTo(3_000_000);
              assertThat(limit.burstMicros()).isEqualTo(7_000_000);
              assertThat(limit.concurrency()).isEqualTo(5);
            });

    outcome(entry("throttle.k", "", new ParsedConfigEntry.NoBucket("k")));
    outcome(entry("concurrency.k", "", new ParsedConfigEntry.Concurrency("k", KeySetting.UNSET)));
    assertThat(store.all(TokenBucketRecord.class)).isEmpty();
    assertThat(config()).isEmpty();
  }

  @Test
  void shouldLimitTheAttemptsOfAQueueThatIsCreatedLater() {
    outcome(maxAttempts(" 5 ", 5, ConfigLimits.DEFAULT));
    QueueId orders = create("orders");
    assertThat(queue(orders).maxAttempts()).isEqualTo(5);
    assertThat(queue(idOf("orders.dlq")).maxAttempts())
        .isEqualTo(QueueRecord.MAX_ATTEMPTS_OF_GROUP);
  }

  @Test
  void shouldChangeTheSettingsOfFairnessKeys() {
    create("orders");
    outcome(concurrency("8", 8));
    assertThat(store.all(KeySettingsRecord.class))
        .extracting(KeySettingsRecord::fairnessKey)
        .containsExactly("acme");
    outcome(concurrency("", KeySetting.UNSET));
    assertThat(store.all(KeySettingsRecord.class)).isEmpty();
  }

  @Test
  void shouldGiveNewQueuesTheirSettingsOfFairnessKeys() {
    set("concurrency.orders/acme", " 8 ");
    set("concurrency.orders/*", "2");
    set("concurrency.orders2/a", "3");
    set("paused.orders.dlq/b", "true");
    QueueId orders = create("orders");
    assertThat(store.all(KeySettingsRecord.class))
        .extracting(record -> record.queue() + " " + record.fairnessKey())
        .containsExactlyInAnyOrder(orders + " acme", orders + " *", idOf("orders.dlq") + " b");
  }

  @Test
  void shouldNeverDeliverFromAQueueThatIsPausedWhenItIsCreated() {
    set("paused.orders", "true");
    QueueId orders = new QueueId(index + 1, 0);
    ApplyResult applied =
        apply(
            new CreateQueue("orders", CONFIG),
            new AttachConsumer(orders, new ConsumerId(1, 1), 10),
            new EnqueueMessages(
                orders,
                List.of(new NewMessage(new MessageId(1, 1), "a", 1, List.of(), 0, Bytes.EMPTY))));
    assertThat(applied.outcomes())
        .containsExactly(
            new CreateQueue.Created(orders),
            new AttachConsumer.Attached(),
            new EnqueueMessages.Enqueued());
    assertThat(applied.effects()).noneMatch(Deliver.class::isInstance);
  }

  private static UpdateQueue limitsOfOrders(
      String maxAttempts, String maxPerConsumer, int bytesMax) {
    ConfigLimits limits = new ConfigLimits(2, bytesMax);
    return new UpdateQueue(
        "orders",
        null,
        null,
        0,
        false,
        List.of(
            maxAttempts(maxAttempts, Integer.parseInt(maxAttempts), limits),
            text("queue.orders.max_per_consumer", maxPerConsumer, limits)));
  }

  private static SetConfig maxAttempts(String value, int maxAttempts, ConfigLimits limits) {
    return new SetConfig(
        "queue.orders.max_attempts",
        value,
        new ParsedConfigEntry.MaxAttempts("orders", maxAttempts),
        limits);
  }

  private static SetConfig concurrency(String value, long limit) {
    return entry(
        "concurrency.orders/acme",
        value,
        new ParsedConfigEntry.OfKey("orders", "acme", KeySetting.CONCURRENCY, limit));
  }

  private static SetConfig entry(String key, String value, ParsedConfigEntry meaning) {
    return new SetConfig(key, value, meaning, ConfigLimits.DEFAULT);
  }

  private static SetConfig text(String key, String value, ConfigLimits limits) {
    return new SetConfig(key, value, new ParsedConfigEntry.Text(), limits);
  }

  private CommandOutcome set(String key, String value) {
    return outcome(text(key, value, ConfigLimits.DEFAULT));
  }

  private QueueId create(String name) {
    return ((CreateQueue.Created) outcome(new CreateQueue(name, CONFIG))).id();
  }

  private List<String> names() {
    return machine.queries().catalogue().queues().stream().map(CatalogueRecord::name).toList();
  }

  private QueueId idOf(String name) {
    return machine.queries().catalogue().queue(name).orElseThrow().id();
  }

  private QueueConfig configOf(String name) {
    return machine.queries().catalogue().queue(name).orElseThrow().config();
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
