package dev.vez.systemtests.harness;

import dev.vez.ports.runtime.Conditions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Drains queues at the end of a run, to find out whether messages were lost. */
public final class Drain {

  private Drain() {}

  /**
   * Consumes and acks messages until the queues are empty, including in-flight messages. Uses one
   * consumer per queue, because several would make the order uncertain.
   *
   * @throws AssertionError if this takes longer than {@code limit}
   */
  public static void empty(
      Recorder recorder, Endpoint endpoint, List<String> queues, Duration limit) {
    Directory directory = new Directory();
    directory.publish(endpoint);
    try (Workload workload = new Workload(recorder, directory, 0)) {
      workload.beat();
      empty(workload, endpoint, queues, limit);
    }
  }

  /** Same as {@link #empty}, through one node of a cluster. */
  public static void emptyOfCluster(
      Recorder recorder, Endpoint endpoint, List<String> queues, Duration limit) {
    Directory directory = Directory.ofCluster();
    directory.publish(endpoint);
    try (Workload workload = new Workload(recorder, directory, 0)) {
      empty(workload, endpoint, queues, limit);
    }
  }

  private static void empty(
      Workload workload, Endpoint endpoint, List<String> queues, Duration limit) {
    try (TestClient client = TestClient.of(endpoint.address())) {
      for (String queue : queues) {
        workload.consume(queue, Habits.DILIGENT);
      }
      for (String queue : queues) {
        Conditions.await(queue + " to be empty", limit, () -> isEmpty(client, queue));
      }
    }
  }

  /** Returns false also if there is no leader to ask. */
  static boolean isEmpty(TestClient client, String queue) {
    try {
      return depth(client, queue) == 0;
    } catch (CompletionException failure) {
      if (Answer.of(failure) == Answer.UNEXPECTED) {
        throw failure;
      }
      return false;
    }
  }

  /** Number of pending and in-flight messages. */
  public static long depth(TestClient client, String queue) {
    return client.queueStats(queue).toCompletableFuture().join().getDepth();
  }
}
