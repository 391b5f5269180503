package dev.vez.systemtests.cli;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.cli.Invocation;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A tenant waits for a stuck job. Somebody who may only view its queue finds the worker. */
@Timeout(120)
final class HolderIT {

  private static final String SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldFindTheWorkerOfAStuckJob() throws InterruptedException {
    Broker broker = brokers.create().withApiKey().start();
    TestClient root = broker.client();
    String key = ApiKeys.create(root, "worker-7", "consume:jobs").getKey();
    try (TestClient worker = TestClient.of(broker.address(), broker.options().withApiKey(key))) {
      join(root.createQueue(new NewQueue("jobs", SCRIPT, "", Duration.ofMinutes(1))));
      join(root.createQueue(NewQueue.named("other")));
      broker.vez("tenant set jobs acme --concurrency 1");
      join(root.enqueue("jobs", Map.of("tenant", "acme"), ByteString.copyFromUtf8("stuck")));
      join(root.enqueue("jobs", Map.of("tenant", "acme"), ByteString.copyFromUtf8("next")));
      CountDownLatch started = new CountDownLatch(1);
      CountDownLatch end = new CountDownLatch(1);
      try (Consumer _ =
          worker.subscribe(
              "jobs",
              ConsumeOptions.DEFAULT,
              _ -> {
                started.countDown();
                end.await();
              })) {
        started.await();
        Map<String, String> viewer =
            Map.of(
                "VEZ_ADDR",
                broker.url(),
                "VEZ_API_KEY",
                ApiKeys.create(root, "viewer", "view:jobs").getKey());

        assertThat(Invocation.in(viewer, "top", "jobs", "--once").out())
            .startsWith("jobs: 1 pending, 1 running (the oldest for ")
            .contains(", 0 dead letters")
            .containsPattern("acme +100% +1 +1 +\\d+s +\\? +its concurrency limit");
        String holder =
            "\\S+:\\d+ \\(127\\.0\\.0\\.1:\\d+, worker-7, vez-java/\\S+, concurrency \\d+\\) for \\d+s";
        assertThat(Invocation.in(viewer, "explain", "jobs", "acme").out())
            .containsPattern("1 of 1 running.*\\n  \\S{36}: " + holder);
        assertThat(Invocation.in(viewer, "queue", "peek", "jobs").out())
            .containsPattern("running .* worker=" + holder)
            .as("no headers")
            .doesNotContain("tenant: ");
        assertThat(Invocation.in(viewer, "queue", "list").out())
            .contains("jobs")
            .doesNotContain("other");
        assertThat(Invocation.in(viewer, "queue", "inspect", "jobs").out())
            .contains("visibility-timeout", "function on_enqueue");
        assertThat(Invocation.in(viewer, "tenant", "list", "jobs").out())
            .containsPattern("acme +false +1 ");
        assertThat(Invocation.in(viewer, "queue", "purge", "jobs", "--yes").err())
            .contains("admin permission");
        end.countDown(); // Or closing the consumer would wait for its shutdown timeout.
      } finally {
        end.countDown();
      }
    }
  }
}
