package dev.vez.systemtests.isolation;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One producer sends as much as the disk holds. Others can still enqueue to their queues. After its
 * messages are consumed or its queue is deleted, it can continue without a restart.
 */
@Timeout(300)
final class DiskFullIT {

  private static final long MIB = 1L << 20;
  private static final int RESERVE_MIB = 256;
  private static final String QUEUE = "jobs";
  private static final String QUIET_QUEUE = "quiet";

  @RegisterExtension final Brokers brokers = new Brokers();

  @ParameterizedTest
  @CsvSource({"100, 64", "100_000, 288", "4_000_000, 288"})
  @Tag("timing")
  void shouldAcceptMessagesAgainOnceTheQueueIsDrained(int payloadBytes, int diskMib) {
    Broker broker = smallDisk(diskMib).asProcess().start();
    TestClient client = broker.client();
    create(client, QUEUE);
    fillQuietQueue(client);
    long accepted = fillDisk(client, payloadBytes);

    try (QuietConsumer quiet = new QuietConsumer(broker)) {
      drain(client);
      Conditions.await(() -> isAccepted(client, QUEUE));
      quiet.assertServed();
    }
    awaitRoom(client, payloadBytes, accepted / 2);
    try (Bystander bystander = Bystander.start(broker)) {
      bystander.assertServed();
    }
  }

  @Test
  @Tag("ci")
  void shouldAcceptMessagesAgainOnceTheQueueIsDeleted() {
    TestClient client = smallDisk(288).start().client();
    create(client, QUEUE);
    create(client, QUIET_QUEUE);
    long accepted = fillDisk(client, 100_000);

    join(client.deleteQueue(QUEUE));
    create(client, QUEUE);

    awaitRoom(client, 100_000, accepted / 2);
  }

  /** Another program fills the disk to the last byte, also with what the stopped broker frees. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("extended")
  void shouldStartOnAFullDisk(boolean isStoppedCleanly) throws Exception {
    Path disk = Files.createDirectory(brokers.folder().resolve("disk"));
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=256m", "tmpfs", disk.toString()) == 0,
        "needs the right to mount a file system");
    brokers.closeLater(() -> run("umount", disk.toString()));
    Broker broker =
        brokers
            .at(disk.resolve("data"))
            .asProcess()
            .start("storage.disk_reserve_bytes=" + 32 * MIB);
    create(broker.client(), QUEUE);
    assertThat(isAccepted(broker.client(), QUEUE)).isTrue();
    Path filler = disk.resolve("of-another-program");
    fill(filler);
    if (isStoppedCleanly) {
      broker.stop();
    } else {
      broker.kill();
    }
    fill(filler);

    TestClient client = broker.start().client();
    drain(client);
    Files.delete(filler);
    Conditions.await(() -> isAccepted(client, QUEUE));
  }

  private static int run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  private static void fill(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      ByteBuffer page = ByteBuffer.allocate(4_096);
      while (true) {
        channel.write(page.clear());
      }
    } catch (IOException full) {
      assertThat(full).hasMessage("No space left on device");
    }
  }

  /**
   * Prepares a broker with this much free disk space above the reserve. The reserve and the memory
   * of the store are half the default: with the default memory, a compaction would at times need
   * all space above such a small reserve.
   */
  private Broker smallDisk(int mib) {
    return brokers
        .create()
        .with(
            "memory.store_bytes=" + 80 * MIB,
            "storage.max_bytes=" + (RESERVE_MIB + mib) * MIB,
            "storage.disk_reserve_bytes=" + RESERVE_MIB * MIB);
  }

  private static void create(TestClient client, String queue) {
    join(client.createQueue(NewQueue.named(queue)));
  }

  private static void fillQuietQueue(TestClient client) {
    create(client, QUIET_QUEUE);
    try (Producer producer = client.producer()) {
      for (int i = 0; i < 5_000; i++) {
        var _ = producer.send(Message.of(QUIET_QUEUE, "hello"));
      }
    }
    assertThat(join(client.queueStats(QUIET_QUEUE)).getDepth())
        .as("messages accepted while there is space")
        .isEqualTo(5_000);
  }

  /**
   * Sends until the broker rejects messages permanently, although it frees some space by flushing
   * its log. Then the rest of the disk is for other queues.
   *
   * @return number of accepted messages
   */
  private static long fillDisk(TestClient client, int payloadBytes) {
    Random random = new Random(1); // incompressible
    AtomicLong sent = new AtomicLong();
    AtomicLong rejections = new AtomicLong();
    try (Producer producer =
        client.producer(ProducerOptions.DEFAULT.withTimeout(Duration.ofSeconds(1)))) {
      do {
        long before = rejections.get();
        while (rejections.get() == before) {
          byte[] payload = new byte[payloadBytes];
          random.nextBytes(payload);
          producer
              .send(Message.of(QUEUE, payload))
              .whenComplete(
                  (_, failure) -> (failure == null ? sent : rejections).incrementAndGet());
        }
        producer.flush();
        Conditions.await(() -> isAccepted(client, QUIET_QUEUE));
      } while (isAccepted(client, QUEUE));
    }
    return sent.get();
  }

  /** Sends until this many messages are accepted. Some of the space is free only after a while. */
  private static void awaitRoom(TestClient client, int payloadBytes, long messages) {
    AtomicLong accepted = new AtomicLong();
    Conditions.await(() -> accepted.addAndGet(fillDisk(client, payloadBytes)) > messages);
  }

  private static void drain(TestClient client) {
    try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, _ -> {})) {
      Conditions.await(() -> join(client.queueStats(QUEUE)).getDepth() == 0);
    }
  }

  private static boolean isAccepted(TestClient client, String queue) {
    try {
      join(client.enqueue(queue, Map.of(), ByteString.EMPTY));
      return true;
    } catch (CompletionException e) {
      assertThat(e)
          .hasCauseInstanceOf(VezException.class)
          .hasMessageContaining("storage.disk_reserve_bytes");
      return false;
    }
  }

  /** Consumes and acks messages of another queue, which must go on. */
  private static final class QuietConsumer implements AutoCloseable {

    private static final Executor PAUSE =
        CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

    private final TestClient client;
    private final Consumer consumer;
    private final AtomicLong slowestNanos = new AtomicLong();
    private volatile long waitingSince = System.nanoTime();

    QuietConsumer(Broker broker) {
      client = TestClient.of(broker.address());
      consumer = client.consume(QUIET_QUEUE, 1, message -> ack(message.id()));
      Conditions.await(() -> slowestNanos.get() > 0);
      slowestNanos.set(0); // The first call includes connecting.
    }

    private CompletionStage<Void> ack(String id) {
      recordWait();
      return client
          .ack(QUIET_QUEUE, id)
          .thenRun(this::recordWait)
          .thenRunAsync(() -> waitingSince = System.nanoTime(), PAUSE);
    }

    private void recordWait() {
      long now = System.nanoTime();
      slowestNanos.accumulateAndGet(now - waitingSince, Math::max);
      waitingSince = now;
    }

    void assertServed() {
      assertThat(Duration.ofNanos(slowestNanos.get()))
          .as("longest wait for a delivery or an ack")
          .isPositive()
          .isLessThan(Bystander.RESPONSE_TIME_MAX);
    }

    @Override
    public void close() {
      consumer.close();
      client.close();
    }
  }
}
