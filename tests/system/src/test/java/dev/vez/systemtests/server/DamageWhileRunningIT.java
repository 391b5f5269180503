package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.ExpectErrors;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A standalone node finds damage only when it delivers the messages. It stops, and does not start
 * again with this data.
 */
@Timeout(180)
@Tag("crashes")
@ExpectErrors({"has failed and rejects all writes", "The replica on this node has failed"})
final class DamageWhileRunningIT {

  private static final int MESSAGES = 300;

  private static final String ADVICE = "vez store salvage --data-dir";

  @RegisterExtension final Brokers brokers = new Brokers();
  private final Set<String> delivered = ConcurrentHashMap.newKeySet();

  @Test
  void shouldStopAndTellHowToRecover() throws IOException {
    Broker broker = brokers.start();
    fill(broker.client());
    broker.asProcess().start();
    damage(broker.dataFolder());

    try (Consumer _ =
        broker
            .client()
            .subscribe("orders", ConsumeOptions.DEFAULT, job -> delivered.add(job.id()))) {
      assertExitsWithAdvice(broker);
    }
    assertThat(delivered).hasSizeLessThan(MESSAGES);

    assertExitsWithAdvice(broker.launch());
  }

  private static void assertExitsWithAdvice(Broker broker) {
    assertThat(broker.process().awaitExit()).isEqualTo(1);
    assertThat(broker.process().output()).contains(ADVICE);
  }

  private static void fill(TestClient client) {
    Random random = new Random(5);
    byte[] payload = new byte[4_000];
    join(client.createQueue(NewQueue.named("orders")));
    List<CompletionStage<?>> sent = new ArrayList<>();
    for (int i = 0; i < MESSAGES; i++) {
      random.nextBytes(payload);
      sent.add(client.enqueue("orders", Map.of(), ByteString.copyFrom(payload)));
    }
    sent.forEach(Answers::join);
  }

  /** Flips a bit in the middle of the largest file, which contains payloads. */
  private static void damage(Path folder) throws IOException {
    Path largest = BackupSteps.largestTableIn(folder.resolve("groups/group-0"));
    try (RandomAccessFile file = new RandomAccessFile(largest.toFile(), "rw")) {
      long middle = file.length() / 2;
      file.seek(middle);
      int old = file.read();
      file.seek(middle);
      file.write(old ^ 4);
    }
  }
}
