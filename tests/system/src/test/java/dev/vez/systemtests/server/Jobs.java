package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;

import com.google.protobuf.ByteString;
import dev.vez.client.Job;
import dev.vez.systemtests.harness.TestClient;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Messages with consecutive numbers in the queue {@code jobs}. */
final class Jobs {

  private Jobs() {}

  static List<String> numbers(int first, int count) {
    return IntStream.range(first, first + count).mapToObj(String::valueOf).toList();
  }

  static void enqueue(TestClient client, int first, int count) {
    numbers(first, count)
        .forEach(each -> join(client.enqueue("jobs", Map.of(), ByteString.copyFromUtf8(each))));
  }

  /** Acks messages one after the other. Returns their numbers. */
  static List<String> consume(TestClient client, int count) {
    return client.take("jobs", count).stream().map(Job::text).toList();
  }
}
