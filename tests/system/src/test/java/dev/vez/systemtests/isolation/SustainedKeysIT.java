package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.app.runtime.DiskSpace;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.runtime.MachineSpeed;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A producer keeps its rate while a worker consumes, and the broker's heap and disk space stop
 * growing. {@code -Dvez.keys.seconds=N} sets the duration, and {@code -Dvez.keys.rate=N} the
 * messages per second.
 */
@Tag("timing")
final class SustainedKeysIT {

  private static final int SECONDS = Integer.getInteger("vez.keys.seconds", 240);
  private static final int RATE = Integer.getInteger("vez.keys.rate", 30_000);
  private static final int TICKS_PER_SECOND = 100;
  private static final int DEFAULT_WINDOW_SECONDS = 600;
  private static final String QUEUE = "orders";
  private static final long MIB = 1 << 20;

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldSustainSafeRetriesWithDefaultSettings() throws IOException {
    sustain(RATE, DEFAULT_WINDOW_SECONDS, UnaryOperator.identity());
  }

  /**
   * As for SQS FIFO. Each key costs a lookup among millions, which halves the rate. A short run
   * needs a shorter window, so that keys expire.
   */
  @Test
  void shouldSustainARandomIdempotencyKeyForEachMessage() throws IOException {
    sustain(
        RATE / 2,
        Math.min(DEFAULT_WINDOW_SECONDS, SECONDS / 2),
        message -> message.idempotencyKey(UUID.randomUUID().toString()));
  }

  private void sustain(int referenceRate, int windowSeconds, UnaryOperator<Message> keyed)
      throws IOException {
    int rate =
        (int) (referenceRate / MachineSpeed.slowdown()) / TICKS_PER_SECOND * TICKS_PER_SECOND;
    // With C1 alone, as in other tests, the broker is too slow for this rate on two cores.
    Broker broker = brokers.create().asProcess("-Xmx1g", "-XX:TieredStopAtLevel=4").start();
    TestClient client = broker.client();
    AtomicLong processed = new AtomicLong();
    client.vez().declareQueue(QUEUE);
    if (windowSeconds != DEFAULT_WINDOW_SECONDS) {
      client.setConfig("idempotency.window_ms", windowSeconds + "000").toCompletableFuture().join();
    }
    try (Consumer _ =
            client.subscribe(
                QUEUE,
                ConsumeOptions.DEFAULT.withPrefetch(1_024),
                _ -> processed.incrementAndGet());
        Producer producer = client.producer()) {
      Load load = new Load(producer, keyed, broker, processed);
      Usage _ = load.runThird(rate);
      Usage middle = load.runThird(rate);
      Usage last = load.runThird(rate);

      assertThat(load.accepted).as("accepted").hasValue(load.sent);
      assertThat(last.perSecond).as("messages per second").isGreaterThan(rate * 0.98);
      assertThat(last.backlog).as("backlog").isLessThan(5L * rate);
      assertThat(last.heapMib).as("heap").isLessThan(middle.heapMib + 16);
      assertThat(last.diskMib).as("disk").isLessThan(middle.diskMib * 5 / 4 + 256);
      Conditions.await("all messages to be processed", () -> processed.get() >= load.sent);
      assertThat(processed).hasValue(load.sent);
    }
  }

  /**
   * The rate of a third of the run, the live heap and backlog at its end, and its greatest disk
   * space.
   */
  private record Usage(double perSecond, long heapMib, long diskMib, long backlog) {}

  private static final class Load {
    final AtomicLong accepted = new AtomicLong();
    long sent;

    private final Producer producer;
    private final UnaryOperator<Message> keyed;
    private final Broker broker;
    private final AtomicLong processed;
    private final byte[] payload = new byte[1_024];
    private final Random random = new Random(1);

    Load(Producer producer, UnaryOperator<Message> keyed, Broker broker, AtomicLong processed) {
      this.producer = producer;
      this.keyed = keyed;
      this.broker = broker;
      this.processed = processed;
    }

    Usage runThird(int rate) throws IOException {
      long start = System.nanoTime();
      long before = sent;
      long diskBytes = 0;
      for (long tick = 0; tick < SECONDS / 3L * TICKS_PER_SECOND; tick++) {
        Elapse.of(
            Duration.ofNanos(start + tick * 1_000_000_000 / TICKS_PER_SECOND - System.nanoTime()));
        random.nextBytes(payload);
        Message message = Message.of(QUEUE, ByteString.copyFrom(payload));
        for (int i = 0; i < rate / TICKS_PER_SECOND; i++) {
          var _ = producer.send(keyed.apply(message)).thenRun(accepted::incrementAndGet);
          sent++;
        }
        if (tick % TICKS_PER_SECOND == 0) {
          diskBytes = Math.max(diskBytes, DiskSpace.bytesOf(broker.dataFolder()));
        }
      }
      producer.flush();
      double perSecond = (sent - before) * 1e9 / (System.nanoTime() - start);
      long backlog = sent - processed.get();
      Usage usage =
          new Usage(perSecond, broker.process().liveHeapBytes() / MIB, diskBytes / MIB, backlog);
      System.out.println(usage);
      return usage;
    }
  }
}
