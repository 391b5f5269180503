package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.BrokerAddress;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.PowerFailureCheck;
import dev.vez.systemtests.harness.TestClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
final class ServerProcessIT {

  /** Exit code of a process that was ended by SIGTERM. */
  private static final int TERMINATED = 128 + 15;

  /** An object whose values are strings. */
  private static final Pattern JSON =
      Pattern.compile(
          "\\{(,?\"[a-z_]+\":\"([^\"\\\\\\p{Cntrl}]|\\\\[\"\\\\nrt]|\\\\u[0-9a-f]{4})*+\")+\\}");

  @TempDir private Path folder;

  @Test
  void shouldStopInGoodOrderOnSigterm() throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.start(folder)) {
      int port = server.awaitPort();
      try (TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", port))) {
        join(client.createQueue(NewQueue.named("orders")));
      }

      server.terminate();

      assertThat(server.awaitExit()).isEqualTo(TERMINATED);
      assertThat(server.lines())
          .allSatisfy(
              line ->
                  assertThat(line)
                      .matches(
                          "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}\\S+ (INFO |WARN ) .*\\S"));
      assertThat(server.lines().getLast()).endsWith(" - Stopped");
    }
    try (ServerProcess again = ServerProcess.start(folder);
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", again.awaitPort()))) {
      assertThat(join(client.queueStats("orders")).getDepth()).isZero();
    }
  }

  @Test
  void shouldTellSystemdWhenItIsReady() throws IOException, InterruptedException {
    Path program = folder.resolve("systemd-notify");
    Path called = folder.resolve("called");
    Files.writeString(program, "#!/bin/sh\necho \"$@\" >" + called + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    Map<String, String> environment =
        Map.of(
            "NOTIFY_SOCKET",
            "/run/systemd/notify",
            "PATH",
            folder + File.pathSeparator + System.getenv("PATH"));
    try (ServerProcess server = ServerProcess.start(folder, 0, environment)) {
      server.awaitPort();
      Conditions.await("the call of systemd-notify", () -> called.toFile().length() > 0);
      assertThat(called).hasContent("--ready");
    }
  }

  /** Also for the reason why a server does not start. */
  @Test
  void shouldWriteOnlyJsonIfConfigured() throws IOException, InterruptedException {
    String[] options = {"--set", "log.format=json", "--set", "log.level=debug"};
    try (ServerProcess server = ServerProcess.start(folder, options)) {
      server.awaitPort();
      try (ServerProcess second = ServerProcess.start(folder, options)) {
        assertThat(second.awaitExit()).isEqualTo(1);
        assertThat(second.lines())
            .allMatch(line -> JSON.matcher(line).matches())
            .anyMatch(line -> line.contains("\"level\":\"ERROR\"") && line.contains("in use"));
      }
      server.terminate();
      server.awaitExit();

      assertThat(server.lines()).allMatch(line -> JSON.matcher(line).matches());
      assertThat(server.lines().getLast()).endsWith("\"message\":\"Stopped\"}");
    }
  }

  @Test
  void shouldHoldEveryAnsweredMessageAfterBeingKilled() throws IOException, InterruptedException {
    Map<String, String> sent = new LinkedHashMap<>();
    try (ServerProcess server = ServerProcess.start(folder)) {
      int port = server.awaitPort();
      try (TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", port))) {
        join(client.createQueue(NewQueue.named("orders")));
        for (int i = 0; i < 300; i++) {
          Map<String, String> headers = Map.of("n", "" + i);
          String id =
              join(client.enqueue("orders", headers, ByteString.copyFromUtf8("message " + i)));
          sent.put(id, headers + " message " + i);
        }
        server.kill();
      }
      server.awaitExit();
    }

    try (ServerProcess again = ServerProcess.start(folder);
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", again.awaitPort()))) {
      assertThat(join(client.queueStats("orders")).getDepth()).isEqualTo(sent.size());
      Map<String, String> received = new LinkedHashMap<>();
      client
          .take("orders", sent.size())
          .forEach(job -> received.put(job.id(), job.headers() + " " + job.text()));
      assertThat(received).containsExactlyEntriesOf(sent);
    }
  }

  @Test
  void shouldAcceptAMessageOnlyOnceItIsOnDisk() throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.start(folder);
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", server.awaitPort()))) {
      join(client.createQueue(NewQueue.named("orders")));

      PowerFailureCheck.run(client, "orders", folder);
    }
  }

  @Test
  void shouldNotStartOnAConfigurationThatIsNotValid() throws IOException, InterruptedException {
    Files.writeString(folder.resolve("vez.toml"), "[server]\nlisten_adr = \"x\"\n\n[tls]\n");

    try (ServerProcess server = ServerProcess.start(folder)) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.lines())
          .containsExactlyInAnyOrder(
              "Error: vez.toml:2: unknown key `server.listen_adr`; did you mean"
                  + " `server.listen_addr`?",
              "Error: vez.toml:4: the section [tls] is empty: add its keys, or remove it");
    }
  }

  @Test
  void shouldNotStartOnTheDataOfAnotherProgram() throws IOException, InterruptedException {
    Files.writeString(folder.resolve("CURRENT"), "MANIFEST-000001\n");

    try (ServerProcess server = ServerProcess.start(folder)) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.lines())
          .singleElement()
          .asString()
          .contains("contains another program's database (Fila's, for example)", "--data-dir");
    }
    assertThat(folder).isDirectoryNotContaining("glob:**/{groups,lock}");
  }

  @Test
  void shouldNotStartOnAFolderThatAnotherServerHas() throws IOException, InterruptedException {
    try (ServerProcess first = ServerProcess.start(folder);
        ServerProcess second = startAfter(first)) {
      assertThat(second.awaitExit()).isEqualTo(1);
      assertThat(second.lines())
          .singleElement()
          .asString()
          .matches("Error: the data folder .* is in use by another server \\(process \\d+\\)");
    }
  }

  private ServerProcess startAfter(ServerProcess first) throws IOException, InterruptedException {
    first.awaitPort();
    return ServerProcess.start(folder);
  }
}
