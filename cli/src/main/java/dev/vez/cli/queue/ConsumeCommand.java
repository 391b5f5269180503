package dev.vez.cli.queue;

import com.google.protobuf.ByteString;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.Polling;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez consume}. */
@Command(
    name = "consume",
    description = "Prints the messages of a queue as they are delivered.",
    footer = {
      "",
      "Runs until Ctrl-C, until --count messages have been printed, or until no message"
          + " arrives within --timeout. Acks each message after printing it, which removes it from"
          + " the queue. With --no-ack, all messages return to the queue when the command exits."
          + " Exit before their leases expire: an expired lease counts as a failed attempt.",
      "",
      "Reconnects if the broker restarts, and reports this on standard error.",
      "",
      "Examples:",
      "  vez consume orders --count 1 --timeout 10s",
      "  vez consume orders --nack --error 'not today'"
    })
public final class ConsumeCommand extends BrokerCommand {

  private static final int NOTHING_ARRIVED = 3;

  /** Kept small, because leases are not extended while a slow reader blocks the output. */
  private static final int RECEIVE_MAX = 32;

  private static final int RELEASE_MAX = 1_000;

  /** Short, because Ctrl-C takes effect between calls. */
  private static final int WAIT_MILLIS = 1_000;

  /** How long Ctrl-C waits for the last acks and releases. */
  private static final int STOP_SECONDS = 5;

  /** Bounds of a queue's visibility timeout: 1 second to 12 hours. */
  private static final long VISIBILITY_MILLIS_MIN = 1_000;

  private static final long VISIBILITY_MILLIS_MAX = 43_200_000;

  /** Maximum age at which a lease is trusted without an extension. */
  private static final long UNCONFIRMED_MILLIS_MAX = 5_000;

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Exit after N messages (default: no limit).")
  private @Nullable Long count;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Exit with code "
              + NOTHING_ARRIVED
              + " if no message arrives for this long, such as 10s (default: never).")
  private @Nullable Duration timeout;

  @ArgGroup private Settlement settlement = new Settlement();

  @Option(names = "--error", paramLabel = "TEXT", description = "With --nack: the error to report.")
  private @Nullable String error;

  /** Leases to release at the end, which does not count as an attempt. */
  private final List<ByteString> unsettled = new ArrayList<>();

  private volatile boolean isStopping;
  private long idleSinceNanos;

  /** How to settle messages; at most one of these options. */
  static final class Settlement {
    @SuppressWarnings("UnusedVariable") // the default, accepted for explicitness
    @Option(names = "--ack", description = "Ack each message after printing it (default).")
    private boolean ack;

    @Option(names = "--nack", description = "Nack each message after printing it.")
    private boolean nack;

    @Option(names = "--no-ack", description = "Do not ack or nack; all messages stay in the queue.")
    private boolean none;
  }

  @Override
  protected void check() {
    if (count != null && count < 1) {
      throw usageError("--count must be at least 1");
    }
    if (timeout != null && timeout.isZero()) {
      throw usageError("--timeout must be greater than 0");
    }
    if (error != null && !settlement.nack) {
      throw usageError("--error requires --nack");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Thread onInterrupt =
        new Thread(
            () -> {
              isStopping = true;
              ended.completeOnTimeout(false, STOP_SECONDS, TimeUnit.SECONDS).join();
            },
            "interrupted");
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    try {
      consume(session);
    } finally {
      release(session, unsettled);
      ended.complete(true);
      removeHook(onInterrupt);
    }
  }

  private void consume(BrokerSession session) {
    long left = count == null ? Long.MAX_VALUE : count;
    idleSinceNanos = System.nanoTime();
    while (left > 0 && !isStopping) {
      ReceiveRequest request =
          ReceiveRequest.newBuilder()
              .setQueue(queue)
              .setMaxMessages((int) Math.min(left, RECEIVE_MAX))
              .setWaitMs(Math.clamp(millisUntilTimeout(), 0, WAIT_MILLIS))
              .setClientTimeMs(System.currentTimeMillis())
              .build();
      List<Delivery> deliveries =
          callWithRetries(session, VezServiceGrpc.getReceiveMethod(), request).getDeliveriesList();
      if (!deliveries.isEmpty()) {
        left -= printAndSettle(session, deliveries);
      } else if (timeout != null && millisUntilTimeout() <= 0) {
        throw new CommandFailure(
            "no message arrived within " + DurationConverter.text(timeout), NOTHING_ARRIVED);
      }
    }
  }

  private long millisUntilTimeout() {
    return timeout == null
        ? Long.MAX_VALUE
        : timeout.minusNanos(System.nanoTime() - idleSinceNanos).toMillis();
  }

  /** Returns the number of messages that were printed. */
  private int printAndSettle(BrokerSession session, List<Delivery> deliveries) {
    List<Delivery> printed = new ArrayList<>();
    int skipped = 0;
    for (Delivery delivery : deliveries) {
      if (!holdsLease(session, delivery)) {
        note(
            "Warning: skipped message %s, because its lease could not be confirmed"
                .formatted(delivery.getMessage().getId()));
        release(session, List.of(delivery.getLeaseId()));
        skipped++;
        continue;
      }
      new MessagePrinter(format(), out()).print(delivery);
      if (out().checkError()) {
        // The output pipe was closed, as in "vez consume q | head".
        isStopping = true;
        unsettled.add(delivery.getLeaseId());
      } else if (settlement.none) {
        unsettled.add(delivery.getLeaseId());
      } else {
        printed.add(delivery);
      }
    }
    idleSinceNanos = System.nanoTime();
    settle(session, printed);
    return deliveries.size() - skipped;
  }

  /**
   * Whether a lease is valid. If the delivery has waited, for example for a slow reader of the
   * output, an extension must confirm that.
   */
  private boolean holdsLease(BrokerSession session, Delivery delivery) {
    long timeoutMillis =
        Math.clamp(delivery.getVisibilityTimeoutMs(), VISIBILITY_MILLIS_MIN, VISIBILITY_MILLIS_MAX);
    long nowMillis = System.currentTimeMillis();
    long leftMillis = delivery.getClientDeadlineMs() - nowMillis;
    if (leftMillis >= Math.max(timeoutMillis / 2, timeoutMillis - UNCONFIRMED_MILLIS_MAX)
        && leftMillis <= timeoutMillis) {
      return true;
    }
    SettleRequest.Builder request = SettleRequest.newBuilder().setQueue(queue);
    request.addExtendsBuilder().setLeaseId(delivery.getLeaseId()).setDurationMs(timeoutMillis);
    return callWithRetries(session, VezServiceGrpc.getSettleMessagesMethod(), request.build())
            .getResultsList()
            .contains(SettleStatus.SETTLE_STATUS_SETTLED)
        && System.currentTimeMillis() - nowMillis < timeoutMillis;
  }

  private void settle(BrokerSession session, List<Delivery> deliveries) {
    if (deliveries.isEmpty()) {
      return;
    }
    SettleRequest.Builder request = SettleRequest.newBuilder().setQueue(queue);
    for (Delivery delivery : deliveries) {
      if (settlement.nack) {
        request.addNacks(
            Nack.newBuilder()
                .setLeaseId(delivery.getLeaseId())
                .setError(error == null ? "" : error));
      } else {
        request.addAcks(delivery.getLeaseId());
      }
    }
    SettleResponse response =
        callWithRetries(session, VezServiceGrpc.getSettleMessagesMethod(), request.build());
    if (response.hasFailure()) {
      report(response.getFailure());
    }
    response.getFailuresList().forEach(each -> report(each.getFailure()));
    for (int i = 0; i < response.getResultsCount(); i++) {
      String fate =
          switch (response.getResults(i)) {
            case SETTLE_STATUS_LEASE_LOST -> "the message has been delivered again";
            case SETTLE_STATUS_NOT_FOUND ->
                "the message will be delivered again, unless it is already settled";
            default -> "";
          };
      if (!fate.isEmpty()) {
        note(
            "Warning: the lease of %s expired before the message was %s: %s"
                .formatted(
                    deliveries.get(i).getMessage().getId(),
                    settlement.nack ? "nacked" : "acked",
                    fate));
      }
    }
  }

  /** A leader change does not end the command. */
  private void report(Failure failure) {
    if (failure.getCode() != Status.Code.UNAVAILABLE.value()) {
      throw new CommandFailure(failure.getMessage());
    }
    note("Warning: a message may be delivered again: " + failure.getMessage());
  }

  private void release(BrokerSession session, List<ByteString> all) {
    try {
      for (int from = 0; from < all.size(); from += RELEASE_MAX) {
        List<ByteString> leases = all.subList(from, Math.min(from + RELEASE_MAX, all.size()));
        session.call(
            VezServiceGrpc.getSettleMessagesMethod(),
            SettleRequest.newBuilder().setQueue(queue).addAllReleases(leases).build());
      }
    } catch (CommandFailure failure) {
      note(
          "Warning: messages will not be redelivered until their leases expire: "
              + failure.getMessage());
    }
  }

  /** Repeats a call while the broker is unavailable, until Ctrl-C or the timeout. */
  private <Q, R> R callWithRetries(
      BrokerSession session, MethodDescriptor<Q, R> method, Q request) {
    for (boolean isRetry = false; ; isRetry = true) {
      try {
        R response = session.call(method, request);
        if (isRetry) {
          note("Reconnected to " + session.place());
        }
        return response;
      } catch (CommandFailure failure) {
        if (!BrokerSession.isTemporary(failure) || isStopping || millisUntilTimeout() <= 0) {
          throw failure;
        }
        if (!isRetry) {
          note("Warning: " + failure.getMessage() + "; reconnecting");
        }
        Polling.pause();
      }
    }
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException stopping) {
      // The JVM is already shutting down.
    }
  }
}
