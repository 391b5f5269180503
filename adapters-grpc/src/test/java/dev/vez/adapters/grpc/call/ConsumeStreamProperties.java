package dev.vez.adapters.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.Deliveries;
import dev.vez.adapters.grpc.FakeMessaging;
import dev.vez.adapters.grpc.FakeSubscription;
import dev.vez.adapters.grpc.ManualTime;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.PlayedCall;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection.QueueNotFound;
import dev.vez.ports.result.Result;
import dev.vez.protos.fila.v1.ConsumeRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Properties of a consume stream that must hold for any order of events. */
class ConsumeStreamProperties {

  private static final int WINDOW = 4;

  enum Event {
    DELIVERED,
    ROOM_FOR_ONE,
    ROOM_FOR_THREE,
    ATTACHED,
    CLIENT_GONE,
    ENDED_BY_ENGINE,
    DRAINED
  }

  @Property(tries = 2_000)
  void shouldSendInOrderAndDetachAtMostOnce(@ForAll List<Event> events) {
    Run run = new Run();
    events.forEach(run::happen);
    run.check();
  }

  /** Executes events and tracks their expected results. */
  private static final class Run {
    private final ManualTime time = new ManualTime();
    private final FakeMessaging messaging = new FakeMessaging();
    private final OpenCallRegistry calls = new OpenCallRegistry(10_000, time, time);
    private final PlayedCall call = new PlayedCall();
    private final ConsumeStream stream =
        new ConsumeStream(call, messaging, WINDOW, new DeliveredLeases(), calls, time);
    private final CompletableFuture<Result<Subscription>> result = new CompletableFuture<>();
    private final FakeSubscription subscription;

    private int delivered;
    private int room;
    private boolean attached;
    private boolean ended;
    private boolean mustDetach;
    private boolean mustClose;
    private int expectedSent;

    Run() {
      calls.add(stream);
      messaging.onSubscribe = any -> result;
      stream.onMessage(
          new ParsedRequest.Understood<>(
              ConsumeRequest.newBuilder().setQueue("orders").build(),
              Bytes.EMPTY,
              0,
              /* hasUnknownOption= */ false));
      stream.onHalfClose();
      subscription = messaging.subscriptions.remove();
    }

    void happen(Event event) {
      switch (event) {
        case DELIVERED -> deliver();
        case ROOM_FOR_ONE -> addRoom(1);
        case ROOM_FOR_THREE -> addRoom(3);
        case ATTACHED -> {
          attached = true;
          result.complete(Result.accepted(subscription));
        }
        case CLIENT_GONE -> {
          end(true, false);
          stream.onCancel();
        }
        case ENDED_BY_ENGINE -> {
          end(false, true);
          stream.end(new QueueNotFound("orders"));
        }
        case DRAINED -> {
          end(true, true);
          calls.drain();
        }
      }
      if (attached && !ended) {
        expectedSent = Math.min(delivered, room);
      }
    }

    /** The engine respects the window. */
    private void deliver() {
      if (delivered - subscription.handedOverCount() < WINDOW) {
        delivered++;
        stream.deliver(Deliveries.delivery(delivered));
        stream.flush();
      }
    }

    private void addRoom(int messages) {
      room += messages;
      call.addRoom(messages);
      stream.onReady();
    }

    private void end(boolean detach, boolean close) {
      if (!ended) {
        ended = true;
        mustDetach = detach;
        mustClose = close;
      }
    }

    void check() {
      call.assertNotMisused();
      assertThat(call.sent())
          .isEqualTo(
              IntStream.rangeClosed(1, expectedSent)
                  .mapToObj(n -> Deliveries.id(n).toString())
                  .toList());
      assertThat(subscription.sent())
          .isEqualTo(IntStream.rangeClosed(1, expectedSent).mapToObj(Deliveries::lease).toList());
      assertThat(subscription.granted()).isEqualTo(expectedSent);
      assertThat(subscription.timesClosed()).isEqualTo(attached && mustDetach ? 1 : 0);
      assertThat(call.closedWith() != null).isEqualTo(mustClose);
      // Ended calls are removed from the registry, so a drain has nothing to wait for.
      calls.drain();
      assertThat(call.closedWith() != null).isEqualTo(!ended || mustClose);
    }
  }
}
