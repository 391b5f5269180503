package dev.vez.domain.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.effect.ThrottleDecisions;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.Proposal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users of shared limits experience over minutes of log time. */
class SharedLimitsScenarioTest {

  private static final long TOKEN = SharedLimitRecord.MICROS;
  private static final long SECOND = 1_000_000;
  private static final long MINUTE = 60 * SECOND;

  /**
   * A provider allows 500 calls and 200,000 tokens per minute, and 20 calls at once. It counts, and
   * accepts one message above the tokens of a minute.
   */
  @Test
  void shouldUseAProviderWithoutExceedingWhatItAllows() {
    Broker broker = new Broker();
    broker.change(new CatalogueChange.SetRate("llm", new RateLimit(8 * TOKEN, 20 * TOKEN)));
    broker.change(new CatalogueChange.SetConcurrency("llm", 20));
    broker.change(
        new CatalogueChange.SetRate("llm:tokens", new RateLimit(3_000 * TOKEN, 20_000 * TOKEN)));
    for (int message = 0; message < 200; message++) {
      for (int tenant = 0; tenant < 20; tenant++) {
        int tokens = 100 + (message * 37 + tenant * 101) % 900;
        broker.publish("tenant-" + tenant, List.of("llm", "llm:tokens"), List.of(1, tokens));
      }
    }
    record Call(long atMicros, int tokens) {}
    Deque<Call> lastMinute = new ArrayDeque<>();
    long[] used = {0, 0};
    broker.attach(10_000);
    broker.run(
        5 * MINUTE,
        deliver -> {
          lastMinute.addLast(new Call(broker.nowMicros, deliver.message().amount(1)));
          used[0] += deliver.message().amount(1);
          used[1] += deliver.message().amount(1);
          while (lastMinute.getFirst().atMicros() <= broker.nowMicros - MINUTE) {
            used[0] -= lastMinute.removeFirst().tokens();
          }
          assertThat(lastMinute).as("calls in a minute").hasSizeLessThanOrEqualTo(500);
          assertThat(used[0]).as("tokens in a minute").isLessThan(200_000 + 1_000);
          assertThat(broker.inFlight()).as("calls at once").isLessThanOrEqualTo(20);
          return 1_500_000;
        });
    // The tokens are the scarcest limit.
    assertThat(used[1]).isGreaterThan((long) (0.95 * (5 * 180_000 + 20_000)));
  }

  /**
   * Flows that need the same limits wait together, so a limit that becomes scarce moves them once.
   */
  @Test
  void shouldMoveFewListsWhileManyTenantsWait() {
    Broker broker = new Broker();
    broker.change(new CatalogueChange.SetRate("calls", new RateLimit(50 * TOKEN, 20 * TOKEN)));
    broker.change(new CatalogueChange.SetRate("tokens", new RateLimit(50 * TOKEN, 20 * TOKEN)));
    broker.change(new CatalogueChange.SetConcurrency("slots", 20));
    int tenants = 10_000;
    for (int tenant = 0; tenant < tenants; tenant++) {
      broker.publish("t" + tenant, List.of("calls", "slots", "tokens"), List.of());
    }
    broker.attach(1_000_000);
    // Each of them starts to wait once.
    for (int entry = 0; entry < 2 * tenants / 512; entry++) {
      broker.apply(new Tick());
    }
    broker.moves = 0;
    long[] deliveries = {0};
    List<String> others = new ArrayList<>();
    broker.run(
        20 * SECOND,
        deliver -> {
          if (deliver.message().sharedLimits().isEmpty()) {
            others.add(deliver.tenant());
            return 1;
          }
          deliveries[0]++;
          if (deliveries[0] % 100 == 0) {
            // A tenant that does not use the provider is served in the entry of its enqueue.
            broker.publish("other", List.of(), List.of());
            assertThat(broker.delivered.peekLast().tenant()).isEqualTo("other");
          }
          return deliveries[0] % 4 == 0 ? 1_500_000 : 20_000;
        });
    assertThat(deliveries[0]).isGreaterThan(500);
    assertThat(others).isNotEmpty();
    assertThat(broker.moves).isLessThanOrEqualTo(5 * deliveries[0]);
  }

  /**
   * With A at 10 and B at 7 messages per second, a flow that needs both would get almost nothing.
   */
  @Test
  void shouldNotStarveAFlowThatNeedsSeveralLimits() {
    Broker broker = new Broker();
    broker.change(new CatalogueChange.SetRate("a", new RateLimit(10 * TOKEN, TOKEN)));
    broker.change(new CatalogueChange.SetRate("b", new RateLimit(7 * TOKEN, TOKEN)));
    for (int i = 0; i < 1_200; i++) {
      broker.publish("needs a", List.of("a"), List.of());
      broker.publish("needs b", List.of("b"), List.of());
      broker.publish("needs both", List.of("a", "b"), List.of());
    }
    Map<String, Integer> served = new TreeMap<>();
    broker.attach(1_000_000);
    broker.run(
        100 * SECOND,
        deliver -> {
          served.merge(deliver.tenant(), 1, Integer::sum);
          return 1_000;
        });
    int both = served.getOrDefault("needs both", 0);
    assertThat(both).isGreaterThan(100);
    assertThat(served.getOrDefault("needs a", 0) + both).isGreaterThan(950);
    assertThat(served.getOrDefault("needs b", 0)).isGreaterThan(400);
  }

  /**
   * Each flow makes progress, whichever of three busy limits it needs, if each of them frees
   * capacity more than once a second.
   */
  @Property(tries = 15)
  @net.jqwik.api.Tag("ci")
  void shouldStarveNoFlow(
      @ForAll @Size(3) List<@IntRange(min = 2, max = 12) Integer> rates,
      @ForAll @IntRange(min = 1, max = 3) int burst) {
    Broker broker = new Broker();
    List<String> limits = List.of("a", "b", "c");
    for (int i = 0; i < limits.size(); i++) {
      broker.change(
          new CatalogueChange.SetRate(
              limits.get(i), new RateLimit(rates.get(i) * TOKEN, burst * TOKEN)));
    }
    List<List<String>> needs =
        List.of(
            List.of("a"),
            List.of("b"),
            List.of("c"),
            List.of("a", "b"),
            List.of("a", "c"),
            List.of("b", "c"),
            List.of("a", "b", "c"));
    for (int i = 0; i < 600; i++) {
      needs.forEach(keys -> broker.publish(String.join("+", keys), keys, List.of()));
    }
    broker.attach(1_000_000);
    for (int span = 0; span < 3; span++) {
      Set<String> served = new TreeSet<>();
      broker.run(
          15 * SECOND,
          deliver -> {
            served.add(deliver.tenant());
            return 1_000;
          });
      assertThat(served).as("served in 15 s").hasSize(needs.size());
    }
  }

  /** Flows that need A and C get new capacity at the same times as those that need B. */
  @Test
  void shouldStarveNoFlowThatNeedsASlowAndAFastLimit() {
    shouldStarveNoFlow(List.of(12, 2, 11), 1);
  }

  /**
   * Jobs that need A and jobs that need B run one at a time and never end together, so a flow that
   * needs both would never get anything.
   */
  @ParameterizedTest
  @ValueSource(longs = {SECOND / 10, 10 * SECOND, 10 * MINUTE})
  @Tag("ci")
  void shouldNotStarveAFlowThatNeedsSeveralSlots(long jobMicros) {
    Broker broker = twoSlots();
    Map<String, Integer> served = new TreeMap<>();
    broker.run(
        100 * jobMicros,
        deliver -> {
          boolean isFirst = served.isEmpty();
          served.merge(deliver.tenant(), 1, Integer::sum);
          return isFirst ? jobMicros / 3 : jobMicros;
        });
    assertThat(served.getOrDefault("needs both", 0)).isGreaterThan(10);
    assertThat(served.getOrDefault("needs a", 0)).isGreaterThan(50);
    assertThat(served.getOrDefault("needs b", 0)).isGreaterThan(50);
  }

  /** A slot is not kept for a flow that lacks another one for a long time. */
  @Test
  @Tag("ci")
  void shouldUseASlotWhileAnotherOneIsOccupiedForLong() {
    Broker broker = twoSlots();
    int[] served = {0, 0};
    broker.run(
        10 * MINUTE,
        deliver -> {
          boolean needsOnlyB = deliver.tenant().equals("needs b");
          served[needsOnlyB ? 1 : 0]++;
          if (needsOnlyB && served[1] == 30) {
            return 20 * MINUTE;
          }
          return served[0] + served[1] == 1 ? SECOND / 30 : SECOND / 10;
        });
    assertThat(served[1]).isEqualTo(30);
    assertThat(served[0]).isGreaterThan(5_900);
  }

  /** Many flows that lack the same slot do not keep another one idle one after the other. */
  @Test
  @Tag("ci")
  void shouldUseASlotWhileManyFlowsLackAnotherOne() {
    Broker broker = new Broker();
    broker.change(new CatalogueChange.SetConcurrency("a", 0));
    broker.change(new CatalogueChange.SetConcurrency("b", 0));
    for (int i = 0; i < 10; i++) {
      String tenant = "tenant:" + i;
      broker.change(new CatalogueChange.SetConcurrency(tenant, 1));
      broker.publish(tenant, List.of("a", "b", tenant), List.of());
    }
    broker.attach(1_000_000);
    // They lack A and B alternately, until all of them have waited long enough to get help.
    for (int i = 0; i < 12; i++) {
      broker.change(new CatalogueChange.SetConcurrency(i % 2 == 0 ? "b" : "a", 0));
      broker.change(new CatalogueChange.SetConcurrency(i % 2 == 0 ? "a" : "b", 1));
      broker.nowMicros += MINUTE;
    }
    broker.change(new CatalogueChange.SetConcurrency("b", 0));
    broker.change(new CatalogueChange.SetConcurrency("a", 1));
    for (int i = 0; i < 7_200; i++) {
      broker.publish("needs a", List.of("a"), List.of());
    }
    int[] served = {0};
    broker.run(
        120 * MINUTE,
        deliver -> {
          assertThat(deliver.tenant()).isEqualTo("needs a");
          served[0]++;
          return SECOND;
        });
    assertThat(served[0]).as("served in 7,200 s").isGreaterThan(6_000);
  }

  /** Creates two limits of one message in flight, and flows that need one or both of them. */
  private static Broker twoSlots() {
    Broker broker = new Broker();
    broker.change(new CatalogueChange.SetConcurrency("a", 1));
    broker.change(new CatalogueChange.SetConcurrency("b", 1));
    for (int i = 0; i < 7_000; i++) {
      broker.publish("needs a", List.of("a"), List.of());
      broker.publish("needs b", List.of("b"), List.of());
      broker.publish("needs both", List.of("a", "b"), List.of());
    }
    broker.attach(1_000_000);
    return broker;
  }

  /** A starved flow for which capacity cannot be kept does not keep others from getting it. */
  @Test
  void shouldHelpAnotherFlowIfTheStarvedOneIsBlocked() {
    Broker broker = new Broker();
    broker.change(new CatalogueChange.SetRate("a", new RateLimit(10 * TOKEN, TOKEN)));
    broker.change(new CatalogueChange.SetRate("b", new RateLimit(10 * TOKEN, TOKEN)));
    broker.change(new CatalogueChange.SetRate("c", new RateLimit(7 * TOKEN, TOKEN)));
    for (int i = 0; i < 700; i++) {
      for (String key : List.of("a", "b", "c")) {
        broker.publish("needs " + key, List.of(key), List.of());
      }
      broker.publish("needs a and c", List.of("a", "c"), List.of());
    }
    broker.attach(1_000_000);
    for (int i = 0; !broker.isStarvedAt("needs a and c", "a"); i++) {
      assertThat(i).as("steps").isLessThan(1_000);
      broker.run(Math.max(1_000, broker.wakeMicros - broker.nowMicros), _ -> 1_000);
    }
    broker.change(new CatalogueChange.SetRate("a", new RateLimit(0, 0)));
    for (int i = 0; i < 200; i++) {
      broker.publish("needs b and c", List.of("b", "c"), List.of());
    }
    int[] served = {0};
    broker.run(
        60 * SECOND,
        deliver -> {
          served[0] += deliver.tenant().equals("needs b and c") ? 1 : 0;
          return 1_000;
        });
    assertThat(served[0]).isGreaterThan(50);
  }

  /** The messages of a dead endpoint are not tried one by one, and keep their order. */
  @Test
  void shouldTryADeadEndpointOnceForEachPause() {
    Broker broker = new Broker();
    int messages = 5_000;
    for (int i = 0; i < messages; i++) {
      broker.publish("down", List.of(), List.of());
    }
    broker.attach(10);
    List<Long> delivered = new ArrayList<>();
    int attempts = 0;
    for (int pause = 1; pause <= 25; pause++) {
      attempts += broker.delivered.size();
      List<Command> nacks = new ArrayList<>();
      for (Deliver each : broker.takeDelivered()) {
        nacks.add(
            new NackMessage(
                Broker.QUEUE,
                each.message().id(),
                each.lease(),
                new NackVerdict.Pause(1_000, null),
                "connection refused",
                0));
      }
      broker.apply(nacks.toArray(Command[]::new));
      broker.grant(10);
      assertThat(broker.delivered).isEmpty();
      broker.nowMicros += SECOND;
      broker.apply(new Tick());
    }
    assertThat(attempts).as("10 messages were in flight, 25 times").isEqualTo(250);
    broker.grant(1_000_000);
    broker.run(
        SECOND,
        deliver -> {
          delivered.add(deliver.message().id().low());
          return 1;
        });
    assertThat(delivered).hasSize(messages).isSorted();
  }

  /** A state machine with one queue and one consumer. Time passes as far as the messages need. */
  private static final class Broker {

    private static final QueueId QUEUE = new QueueId(1, 0);
    private static final ConsumerId CONSUMER = new ConsumerId(1, 1);

    private record Work(Deliver deliver, long endMicros) {}

    private final MapStore store = new MapStore();
    private final QueueStateMachine machine = DirectChange.recover(store, Long.MAX_VALUE);
    private final TreeMap<Long, List<Work>> working = new TreeMap<>();
    private final Deque<Deliver> delivered = new ArrayDeque<>();
    private long index;
    private long messages;
    private long credit;
    private long wakeMicros = Long.MAX_VALUE;
    private long nowMicros = 1_000_000_000;
    private long moves;

    Broker() {
      apply(new BecomeLeader(GroupSettings.DEFAULT, MachineVersion.NEWEST));
      change(new CatalogueChange.CreateQueue(new QueueRecord(QUEUE, 43_200_000)));
    }

    void change(CatalogueChange change) {
      apply(DirectChange.of(change));
    }

    void publish(String key, List<String> sharedLimits, List<Integer> amounts) {
      MessageId id = new MessageId(1, ++messages);
      apply(
          new PublishMessages(
              QUEUE,
              List.of(new NewMessage(id, key, 1, sharedLimits, amounts, 0, Bytes.EMPTY, ""))));
    }

    void attach(long firstCredit) {
      credit = firstCredit;
      apply(new AttachConsumer(QUEUE, CONSUMER, firstCredit));
    }

    void grant(long more) {
      credit += more;
      apply(
          new dev.vez.domain.command.GrantCredit(
              QUEUE, CONSUMER, credit, dev.vez.domain.id.LeaseId.NONE));
    }

    List<Deliver> takeDelivered() {
      List<Deliver> taken = List.copyOf(delivered);
      delivered.clear();
      return taken;
    }

    /** Whether limits keep capacity for a flow that waits at this limit. */
    boolean isStarvedAt(String tenant, String sharedLimit) {
      return store.all(FlowRecord.class).stream()
          .anyMatch(
              flow ->
                  flow.tenant().equals(tenant)
                      && flow.limits().isStarved()
                      && flow.waitsAt().equals(sharedLimit));
    }

    int inFlight() {
      return machine.queries().counts(QUEUE).orElseThrow().leased();
    }

    /**
     * Delivers messages until some time has passed.
     *
     * @param work receives each message, and returns how long the work takes in microseconds
     */
    void run(long durationMicros, ToLongFunction<Deliver> work) {
      long endMicros = nowMicros + durationMicros;
      while (true) {
        while (!delivered.isEmpty()) {
          Deliver next = delivered.removeFirst();
          long until = nowMicros + work.applyAsLong(next);
          working.computeIfAbsent(until, _ -> new ArrayList<>()).add(new Work(next, until));
        }
        long next = working.isEmpty() ? wakeMicros : Math.min(wakeMicros, working.firstKey());
        if (next > endMicros) {
          return;
        }
        nowMicros = Math.max(nowMicros, next);
        List<LeasedMessage> done = new ArrayList<>();
        while (!working.isEmpty() && working.firstKey() <= nowMicros) {
          for (Work each : working.pollFirstEntry().getValue()) {
            done.add(new LeasedMessage(each.deliver().message().id(), each.deliver().lease()));
          }
        }
        apply(done.isEmpty() ? new Tick() : new AckMessages(QUEUE, done));
      }
    }

    void apply(Command... commands) {
      index++;
      wakeMicros = Long.MAX_VALUE;
      var applied =
          machine.apply(
              new LogEntry(index, 1, new Proposal(1, index, nowMicros, List.of(commands))));
      store.write(applied.mutations());
      for (Effect effect : applied.effects()) {
        switch (effect) {
          case Deliver deliver -> delivered.add(deliver);
          case ScheduleTick tick -> wakeMicros = tick.logTimeMicros();
          case ThrottleDecisions decisions -> moves += decisions.refused();
          default -> {}
        }
      }
    }
  }
}
