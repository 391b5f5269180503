package dev.vez.systemtests.server;

import dev.vez.client.BrokerAddress;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.Release;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A worker process that crashes at once when it receives a certain message. Otherwise, it runs
 * until its standard input is closed.
 */
final class PoisonedWorker {

  static final String POISON = "poison";

  /** Exit code of a crash. */
  static final int CRASHED = 137;

  private PoisonedWorker() {}

  static Process start(String broker, String queue, Path log) throws IOException {
    List<String> command = Programs.client(Release.CURRENT, PoisonedWorker.class);
    command.addAll(List.of(broker, queue, log.toString()));
    return new ProcessBuilder(command)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Expects the broker's address, a queue, and a file to which it appends what it processes. */
  public static void main(String[] arguments) throws Exception {
    Path log = Path.of(arguments[2]);
    try (TestClient client = TestClient.of(BrokerAddress.parse(arguments[0]));
        Consumer _ =
            client.subscribe(
                arguments[1],
                ConsumeOptions.DEFAULT,
                job -> {
                  String body = job.text();
                  if (body.equals(POISON)) {
                    Runtime.getRuntime().halt(CRASHED);
                  }
                  Files.writeString(log, body + "\n", StandardOpenOption.APPEND);
                })) {
      var _ = System.in.readAllBytes();
    }
  }
}
