package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.app.server.StartFailure;
import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** What the tests of backups have in common. */
final class BackupSteps {

  private BackupSteps() {}

  /** Starts a broker with messages in the queue {@code jobs}, numbered from 0. */
  static Broker startWithJobs(Broker broker, int count) {
    TestClient client = broker.start().client();
    join(client.createQueue(NewQueue.named("jobs")));
    Jobs.enqueue(client, 0, count);
    return broker;
  }

  /** Runs a command that needs no broker. */
  static Invocation vez(Object... arguments) {
    return Invocation.of(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
  }

  static Invocation createBackup(Broker broker, Object target) {
    return broker.invoke("backup", "create", target);
  }

  static Invocation restore(Object target, Path data) {
    return vez("backup", "restore", target, "--data-dir", data);
  }

  /** Expects success without a warning, and returns the output. */
  static String outputOf(Invocation run) {
    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    return run.out();
  }

  /** Expects a failure, and returns the error. */
  static String errorOf(Invocation run) {
    assertThat(run.code()).as("exit code after %s", run.out()).isEqualTo(1);
    return run.err();
  }

  /** Creates a backup, and returns its name. */
  static String backUp(Broker broker, Object target) {
    return outputOf(createBackup(broker, target)).split(" ", -1)[2];
  }

  /** Starts a broker with a data folder, and expects exactly this many numbered messages. */
  static void assertHasJobs(Path data, int count) {
    try (Broker broker = Broker.at(data).start()) {
      TestClient client = broker.client();
      assertThat(join(client.queueStats("jobs")).getDepth()).isEqualTo(count);
      assertThat(Jobs.consume(client, count)).isEqualTo(Jobs.numbers(0, count));
    }
  }

  static void assertDoesNotStart(Path data) {
    assertThatThrownBy(() -> Broker.at(data).start().close())
        .isInstanceOf(StartFailure.class)
        .hasMessageContainingAll("is incomplete", "vez backup restore", "Run that command again");
  }

  /** Returns the files in a folder and its subfolders. */
  static List<Path> filesIn(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  static Path largestTableIn(Path folder) throws IOException {
    return filesIn(folder).stream()
        .filter(file -> file.toString().endsWith(".sst"))
        .max(Comparator.comparingLong(file -> file.toFile().length()))
        .orElseThrow();
  }

  /** Damages the first block of a file. */
  static void flipBit(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[10] ^= 1;
    Files.write(file, content);
  }
}
