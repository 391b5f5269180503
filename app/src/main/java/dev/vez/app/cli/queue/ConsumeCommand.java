package dev.vez.app.cli.queue;

import dev.vez.app.cli.support.BrokerCommand;
import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.CommandFailure;
import dev.vez.client.Consumer;
import dev.vez.client.Delivery;
import dev.vez.client.SettleResult;
import dev.vez.client.SubscribeOptions;
import dev.vez.protos.fila.v1.GetStatsResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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
      "Runs until Ctrl-C, until --count messages were printed, or until no message arrived for"
          + " --timeout seconds. Acks each message after printing it, which removes it from the"
          + " queue. With --no-ack, all messages return to the queue when the command ends. End it"
          + " before their leases expire: an expired lease counts as a failed attempt.",
      "",
      "Reconnects if the broker restarts. Messages that were not acked are then printed again.",
      "",
      "Examples:",
      "  vez consume orders --count 1 --timeout 10",
      "  vez consume orders --nack --error 'not today'"
    })
public final class ConsumeCommand extends BrokerCommand {

  private static final int NOTHING_ARRIVED = 3;

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "End after N messages (default: no limit).")
  private @Nullable Long count;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "End with exit code "
              + NOTHING_ARRIVED
              + " if no message arrives for this long (default: never).")
  private @Nullable Integer timeoutSeconds;

  @ArgGroup private Settlement settlement = new Settlement();

  @Option(
      names = "--error",
      paramLabel = "TEXT",
      description = "With --nack: error text for the queue's on_failure script.")
  private @Nullable String error;

  /** How to settle messages; at most one of these options. */
  static final class Settlement {
    @SuppressWarnings("UnusedVariable") // the default, accepted for explicitness
    @Option(names = "--ack", description = "Ack each message after printing it (default).")
    private boolean ack;

    @Option(names = "--nack", description = "Nack each message after printing it.")
    private boolean nack;

    @Option(names = "--no-ack", description = "Do not settle: all messages stay in the queue.")
    private boolean none;
  }

  @Override
  protected void check() {
    if (count != null && count < 1) {
      throw usageError("--count: expected 1 or more");
    }
    if (timeoutSeconds != null && timeoutSeconds < 1) {
      throw usageError("--timeout: expected 1 or more seconds");
    }
    if (error != null && !settlement.nack) {
      throw usageError("--error: requires --nack");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    // Otherwise, the consumer would wait for ever for a broker at a wrong address.
    session.await(session.client().connect());
    Printing printing = new Printing();
    Consumer consumer = session.client().subscribe(queue, options(), printing::handle);
    // Asynchronously, since close() waits for the thread that completes this future.
    CompletionStage<Void> _ = printing.enough.whenCompleteAsync((_, _) -> consumer.close());
    Thread onInterrupt = new Thread(consumer::close, "interrupted");
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    if (timeoutSeconds != null) {
      // On a busy machine, the first response to a new process takes seconds. The timeout starts
      // after it.
      CompletionStage<GetStatsResponse> _ =
          session.client().queueStats(queue).whenComplete((_, _) -> printing.endWork());
    }
    boolean isLate = !endsInTime(consumer.ended().toCompletableFuture(), printing);
    if (isLate) {
      consumer.close();
    }
    session.await(consumer.ended());
    // Waits for the handler, which may not have seen yet that the last ack has failed.
    consumer.close();
    if (printing.enough.isDone()) {
      session.await(printing.enough);
    }
    removeHook(onInterrupt);
    // The last message may have arrived while the consumer was being closed.
    if (isLate && (count == null || printing.printed.get() < count)) {
      session.await(session.client().connect()); // A broker that is down is not an empty queue.
      throw new CommandFailure(
          "no message arrived within " + timeoutSeconds + " s", NOTHING_ARRIVED);
    }
  }

  /** Waits for the end of the consumer. Returns false if no message arrived within the timeout. */
  private boolean endsInTime(CompletableFuture<Void> ended, Printing printing) {
    if (timeoutSeconds == null) {
      return true;
    }
    long timeoutNanos = TimeUnit.SECONDS.toNanos(timeoutSeconds);
    while (!ended.isDone()) {
      long leftNanos = timeoutNanos - printing.idleNanos();
      if (leftNanos <= 0) {
        return false;
      }
      // A message that arrives in the meantime restarts the timeout.
      ended.handle((_, _) -> true).completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS).join();
    }
    return true;
  }

  /** Unsettled messages return to the queue when the consumer ends, without a counted attempt. */
  private SubscribeOptions options() {
    return SubscribeOptions.DEFAULT
        .withWaitsForQueue(false)
        .withLimit(count == null ? 0 : count)
        .withSettling(
            settlement.none
                ? SubscribeOptions.Settling.NOBODY
                : SubscribeOptions.Settling.BY_HANDLER);
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException stopping) {
      // The JVM is already shutting down, and the hook has closed the consumer.
    }
  }

  /** Prints and settles one message after the other. */
  private final class Printing {
    private final MessagePrinter printer = new MessagePrinter(format(), out());

    /**
     * Completes if the command must end before {@code --count} messages. Fails if an ack or nack
     * failed.
     */
    private final CompletableFuture<Void> enough = new CompletableFuture<>();

    private final AtomicLong printed = new AtomicLong();

    /** Running handlers, plus 1 until the broker has sent its first response. */
    private final AtomicInteger work = new AtomicInteger(1);

    private volatile long idleSinceNanos = System.nanoTime();

    /** Time since the last message, in nanoseconds; 0 while one is being handled. */
    long idleNanos() {
      return work.get() > 0 ? 0 : System.nanoTime() - idleSinceNanos;
    }

    void handle(Delivery delivery) {
      work.incrementAndGet();
      try {
        printAndSettle(delivery);
      } finally {
        endWork();
      }
    }

    void endWork() {
      idleSinceNanos = System.nanoTime();
      work.decrementAndGet();
    }

    private void printAndSettle(Delivery delivery) {
      if (enough.isDone()) {
        return;
      }
      printer.print(delivery.message());
      printed.incrementAndGet();
      if (out().checkError()) {
        // The reader of our output has ended, as in "vez consume q | head". Do not settle this
        // message.
        enough.complete(null);
        return;
      }
      if (settlement.none) {
        return;
      }
      CompletionStage<SettleResult> _ =
          settle(delivery)
              .whenComplete(
                  (result, failure) -> {
                    if (failure != null) {
                      enough.completeExceptionally(failure);
                    } else {
                      warnOf(result, delivery);
                    }
                  });
    }

    private CompletionStage<SettleResult> settle(Delivery delivery) {
      return settlement.nack ? delivery.nack(error == null ? "" : error) : delivery.ack();
    }

    private void warnOf(SettleResult result, Delivery delivery) {
      String fate =
          switch (result) {
            case SETTLED -> "";
            case LEASE_LOST -> "the message has been delivered again";
            case NOT_FOUND -> "the message will be delivered again, unless it is already settled";
          };
      if (!fate.isEmpty()) {
        err()
            .println(
                "Warning: the lease of "
                    + delivery.message().id()
                    + " expired before the message was "
                    + (settlement.nack ? "nacked: " : "acked: ")
                    + fate);
      }
    }
  }
}
