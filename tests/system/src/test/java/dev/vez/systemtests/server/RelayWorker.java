package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.repeated;

import com.google.protobuf.MessageLite;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.ReceiveResponse;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.Release;
import dev.vez.systemtests.harness.TestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * A worker process that a test can kill while it holds jobs. It shows all jobs to the test, and
 * settles them as the test answers. So the test knows of every job that may have been settled.
 */
final class RelayWorker {

  private static final String JOBS = "jobs";
  private static final int KILLED = 137;

  /** What the test does with the jobs of one receive. */
  interface Handler {

    /** Adds the settlements of the jobs. Returns false to kill the worker instead. */
    boolean handle(ReceiveResponse jobs, SettleRequest.Builder settle);
  }

  private final Process process;

  private RelayWorker(Process process) {
    this.process = process;
  }

  /** Starts a process with a thread for each element of {@code queues}. */
  static RelayWorker start(List<String> brokers, List<String> queues) throws IOException {
    List<String> command = Programs.client(Release.CURRENT, RelayWorker.class);
    command.add(String.join(",", brokers));
    command.addAll(queues);
    return new RelayWorker(new ProcessBuilder(command).redirectErrorStream(true).start());
  }

  /** Answers the worker until it has been killed, by the handler or by {@link #kill}. */
  void serve(Handler handler) throws IOException, InterruptedException {
    List<String> log = new ArrayList<>();
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        PrintStream input =
            new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        // A killed process may leave half a line.
        String[] words = line.split(" ", -1);
        if (words.length != 4 || !words[0].equals(JOBS)) {
          log.add(line);
          continue;
        }
        SettleRequest.Builder settle = SettleRequest.newBuilder().setQueue(words[1]);
        if (handler.handle(ReceiveResponse.parseFrom(decode(words[2])), settle)) {
          input.println(encode(settle.build()));
        } else {
          kill();
        }
      }
      if (process.waitFor() != KILLED) {
        throw new AssertionError("The worker has failed: " + log);
      }
    } finally {
      kill();
    }
  }

  /** Kills the process with SIGKILL. */
  void kill() {
    process.toHandle().destroyForcibly();
  }

  /** Expects the addresses of the brokers, separated by commas, and the queues. */
  public static void main(String[] arguments) {
    ProcessHandle.current()
        .parent()
        .ifPresent(
            test -> {
              var _ = test.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
            });
    TestClient client = TestClient.of(BrokerAddress.parseAll(arguments[0]), ClientOptions.DEFAULT);
    BufferedReader answers =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Stream.of(arguments)
        .skip(1)
        .forEach(queue -> Thread.ofPlatform().start(() -> work(client, queue, answers)));
  }

  @SuppressWarnings("SystemOut") // The test reads this output.
  private static void work(TestClient client, String queue, BufferedReader answers) {
    ReceiveRequest receive =
        ReceiveRequest.newBuilder().setQueue(queue).setMaxMessages(100).setWaitMs(500).build();
    try {
      while (true) {
        ReceiveResponse jobs =
            repeated(() -> client.call(VezServiceGrpc.getReceiveMethod(), receive));
        if (jobs.getDeliveriesCount() == 0) {
          continue;
        }
        SettleRequest settle;
        synchronized (RelayWorker.class) {
          System.out.println(String.join(" ", JOBS, queue, encode(jobs), "."));
          settle = SettleRequest.parseFrom(decode(answers.readLine()));
        }
        // Sometimes settles twice, like a client that retries after a lost response.
        for (int i = ThreadLocalRandom.current().nextInt(1, 3); i > 0; i--) {
          var _ = repeated(() -> client.call(VezServiceGrpc.getSettleMessagesMethod(), settle));
        }
      }
    } catch (IOException | RuntimeException failure) {
      failure.printStackTrace(System.out);
      Runtime.getRuntime().halt(1);
    }
  }

  private static String encode(MessageLite message) {
    return Base64.getEncoder().encodeToString(message.toByteArray());
  }

  private static byte[] decode(String text) {
    return Base64.getDecoder().decode(text);
  }
}
