package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A standalone node finds damage only when it delivers the messages. It stops, and does not start
 * again with this data.
 */
@Timeout(180)
@Tag("long")
final class DamageWhileRunningIT {

  private static final int MESSAGES = 300;

  private static final String ADVICE = "vez store salvage --data-dir";

  @TempDir private Path folder;
  private final int port = LoopbackPorts.free();
  private final Set<String> delivered = ConcurrentHashMap.newKeySet();

  @BeforeEach
  void fill() throws IOException, InterruptedException {
    Random random = new Random(5);
    byte[] payload = new byte[4_000];
    try (ServerProcess server = ServerProcess.startOn(folder, port);
        TestClient client = client(server)) {
      join(client.createQueue(NewQueue.named("orders")));
      List<CompletableFuture<?>> sent = new ArrayList<>();
      for (int i = 0; i < MESSAGES; i++) {
        random.nextBytes(payload);
        sent.add(
            client.enqueue("orders", Map.of(), ByteString.copyFrom(payload)).toCompletableFuture());
      }
      join(CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new)));
      server.terminate();
      server.awaitExit();
    }
  }

  @Test
  void shouldStopAndTellHowToRecover() throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.startOn(folder, port);
        TestClient client = client(server)) {
      damage();
      try (Consumer _ = consume(client)) {
        server.awaitLine(ADVICE);
        assertThat(server.awaitExit()).isEqualTo(1);
      }
    }
    assertThat(delivered).hasSizeLessThan(MESSAGES);

    try (ServerProcess server = ServerProcess.startOn(folder, port)) {
      server.awaitLine(ADVICE);
      assertThat(server.awaitExit()).isEqualTo(1);
    }
  }

  private Consumer consume(TestClient client) {
    return client.subscribe("orders", ConsumeOptions.DEFAULT, job -> delivered.add(job.id()));
  }

  /** Flips a bit in the middle of the largest file, which contains payloads. */
  private void damage() throws IOException {
    Path largest;
    try (var files = Files.walk(folder.resolve("groups/group-0"))) {
      largest =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
    }
    try (RandomAccessFile file = new RandomAccessFile(largest.toFile(), "rw")) {
      long middle = file.length() / 2;
      file.seek(middle);
      int old = file.read();
      file.seek(middle);
      file.write(old ^ 4);
    }
  }

  private static TestClient client(ServerProcess server) throws InterruptedException {
    return TestClient.of(new BrokerAddress("127.0.0.1", server.awaitPort()));
  }
}
