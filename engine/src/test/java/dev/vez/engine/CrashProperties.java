package dev.vez.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.ports.storage.InMemoryStateStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;

/**
 * Acknowledged calls survive power losses. A producer and a consumer run through a series of power
 * losses, each at any moment and with any part of the unsynced data lost.
 */
@PropertyDefaults(tries = 6)
class CrashProperties {

  private static final int ROUNDS = 4;
  private static final int STEPS_PER_ROUND = 60;
  private static final String QUEUE = "orders";
  private static final Rejection UNANSWERED = new Rejection.OutcomeUnknown("not answered");

  @Property
  void shouldLoseNothingThatWasAnsweredAndBringNothingBack(@ForAll long seed) {
    new Run(seed).run();
  }

  /** One run, chosen by its seed. */
  private static final class Run {

    private final SeededRandomSource chances;
    private final TestNode node;
    private final Map<String, CompletableFuture<Result<MessageId>>> publishes = new HashMap<>();
    private final Map<String, CompletableFuture<Result<Settled>>> acks = new HashMap<>();
    private final Set<String> published = new HashSet<>();
    private final Set<String> settled = new HashSet<>();
    private final Set<String> perhapsSettled = new HashSet<>();
    private List<RecordingSink> sinks = new ArrayList<>();
    private final List<LeaseId> tooEarly = new ArrayList<>();
    private int nextBody;

    Run(long seed) {
      chances = new SeededRandomSource(seed);
      node = new TestNode(new VirtualScheduler(new SeededRandomSource(seed + 1)), TestNode.OPTIONS);
    }

    void run() {
      node.start();
      node.createQueue(QUEUE);
      for (int round = 0; round < ROUNDS; round++) {
        for (int step = 0; step < STEPS_PER_ROUND; step++) {
          act();
          runSome();
        }
        crash();
      }
      assertNothingLostAndNothingBack();
    }

    private void act() {
      switch (upTo(8)) {
        case 0, 1, 2, 3 -> {
          String body = "m" + nextBody++;
          publishes.put(body, node.publish(QUEUE, body, upTo(3)));
        }
        case 4 -> {
          RecordingSink sink = new RecordingSink(this::checkLease).handingOver();
          sinks.add(sink);
          var _ = node.consumeLater(QUEUE, 1 + upTo(5), sink);
        }
        case 5, 6 -> deliveries().stream().skip(upTo(5)).findFirst().ifPresent(this::ack);
        default -> node.scheduler.advanceMillis(upTo(2) == 0 ? 1 : 31_000);
      }
    }

    private void ack(Delivery delivery) {
      String body = text(delivery);
      if (!acks.containsKey(body)) {
        acks.put(body, node.ack(QUEUE, delivery.message().id()));
      }
    }

    private List<Delivery> deliveries() {
      return sinks.stream()
          .flatMap(sink -> sink.deliveries().stream())
          .filter(each -> !settled.contains(text(each)))
          .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Log indexes have no gaps here, so the synced entries can be counted. */
    private void checkLease(Delivery delivery) {
      InMemoryStateStore store = node.store();
      if (delivery.lease().index() > store.applied().index() - store.unsyncedWrites()) {
        tooEarly.add(delivery.lease());
      }
    }

    private void runSome() {
      for (int i = upTo(30); i > 0; i--) {
        node.scheduler.runOne();
      }
    }

    private void crash() {
      note();
      node.crash(unsynced -> upTo(unsynced + 1));
      node.replaceProcess();
      sinks = new ArrayList<>();
      publishes.clear();
      acks.clear();
      node.start();
    }

    /** Records the calls that were answered before the crash. Only those count. */
    private void note() {
      publishes.forEach(
          (body, call) -> {
            if (call.getNow(Result.rejected(UNANSWERED)) instanceof Result.Accepted<MessageId>) {
              published.add(body);
            }
          });
      acks.forEach(
          (body, call) -> {
            if (call.getNow(Result.rejected(UNANSWERED)) instanceof Result.Accepted<Settled>) {
              settled.add(body);
            } else {
              perhapsSettled.add(body);
            }
          });
    }

    private void assertNothingLostAndNothingBack() {
      RecordingSink last = new RecordingSink().handingOver();
      node.subscribe(new SubscribeRequest(QUEUE, 10_000, 0, SubscribeRequest.AtEnd.KEEP), last);
      // Leases from before the crash expire, and retry delays end.
      node.scheduler.advanceMillis(700_000);
      Set<String> left = new HashSet<>(last.bodies());
      Set<String> expected = new HashSet<>(published);
      expected.removeAll(settled);
      expected.removeAll(perhapsSettled);
      assertThat(left).containsAll(expected).doesNotContainAnyElementsOf(settled);
      assertThat(tooEarly).isEmpty();
      assertThat(node.scheduler.failures()).isEmpty();
    }

    private int upTo(int bound) {
      return (int) Long.remainderUnsigned(chances.nextLong(), bound);
    }
  }

  private static String text(Delivery delivery) {
    return new String(delivery.content().payload().toByteArray(), StandardCharsets.UTF_8);
  }
}
