package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.BrokerProcess;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.ExpectErrors;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.PowerFailureCheck;
import dev.vez.systemtests.harness.TestClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
final class ServerProcessIT {

  /** Exit code of a process that was ended by SIGTERM. */
  private static final int TERMINATED = 128 + 15;

  /** An object whose values are strings. */
  private static final Pattern JSON =
      Pattern.compile(
          "\\{(,?\"[a-z_]+\":\"([^\"\\\\\\p{Cntrl}]|\\\\[\"\\\\nrt]|\\\\u[0-9a-f]{4})*+\")+\\}");

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldHoldEveryAnsweredMessageAfterBeingKilled() {
    Broker broker = brokers.create().asProcess().start();
    join(broker.client().createQueue(NewQueue.named("orders")));
    Map<String, String> sent = new LinkedHashMap<>();
    for (int i = 0; i < 300; i++) {
      Map<String, String> headers = Map.of("n", "" + i);
      String id =
          join(broker.client().enqueue("orders", headers, ByteString.copyFromUtf8("message " + i)));
      sent.put(id, headers + " message " + i);
    }

    broker.kill();

    TestClient client = brokers.at(broker.dataFolder()).start().client();
    assertThat(join(client.queueStats("orders")).getDepth()).isEqualTo(sent.size());
    Map<String, String> received = new LinkedHashMap<>();
    client
        .take("orders", sent.size())
        .forEach(job -> received.put(job.id(), job.headers() + " " + job.text()));
    assertThat(received).containsExactlyEntriesOf(sent);
  }

  @Test
  void shouldAcceptAMessageOnlyOnceItIsOnDisk() throws IOException {
    Broker broker = brokers.start();
    join(broker.client().createQueue(NewQueue.named("orders")));

    PowerFailureCheck.run(broker.client(), "orders", broker.dataFolder());
  }

  @Test
  @Tag("ci")
  void shouldStopInGoodOrderOnSigterm() {
    Broker broker = brokers.create().asProcess().start();
    join(broker.client().createQueue(NewQueue.named("orders")));

    broker.stop();

    assertThat(broker.process().awaitExit()).isEqualTo(TERMINATED);
    assertThat(broker.process().lines())
        .allSatisfy(
            line ->
                assertThat(line)
                    .matches(
                        "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}\\S+ (INFO |WARN ) .*\\S"));
    assertThat(broker.process().lines().getLast()).endsWith(" - Stopped");
    TestClient client = brokers.at(broker.dataFolder()).start().client();
    assertThat(join(client.queueStats("orders")).getDepth()).isZero();
  }

  @Test
  @Tag("extended")
  void shouldTellSystemdWhenItIsReady() throws IOException {
    Path program = brokers.folder().resolve("systemd-notify");
    Path called = brokers.folder().resolve("called");
    Files.writeString(program, "#!/bin/sh\necho \"$@\" >'" + called + "'\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));

    brokers
        .create()
        .asProcess()
        .withVariable("NOTIFY_SOCKET", "/run/systemd/notify")
        .withVariable("PATH", brokers.folder() + File.pathSeparator + System.getenv("PATH"))
        .start();

    Conditions.await("the call of systemd-notify", () -> called.toFile().length() > 0);
    assertThat(called).hasContent("--ready");
  }

  /** Also for the reason why a server does not start. */
  @Test
  @Tag("extended")
  @ExpectErrors("is in use by another server")
  void shouldWriteOnlyJsonIfConfigured() {
    String[] settings = {"log.format=json", "log.level=debug"};
    Broker broker = brokers.create().asProcess().start(settings);

    assertThat(linesOfFailedStart(brokers.at(broker.dataFolder()).with(settings)))
        .allMatch(line -> JSON.matcher(line).matches())
        .anyMatch(line -> line.contains("\"level\":\"ERROR\"") && line.contains("in use"));

    broker.stop();
    assertThat(broker.process().lines()).allMatch(line -> JSON.matcher(line).matches());
    assertThat(broker.process().lines().getLast()).endsWith("\"message\":\"Stopped\"}");
  }

  @Test
  @Tag("ci")
  void shouldNotStartOnAConfigurationThatIsNotValid() throws IOException {
    Files.writeString(
        brokers.folder().resolve("vez.toml"), "[server]\nlisten_adr = \"x\"\n\n[tls]\n");

    assertThat(linesOfFailedStart(brokers.create()))
        .containsExactlyInAnyOrder(
            "Error: vez.toml:2: unknown key `server.listen_adr`; did you mean"
                + " `server.listen_addr`?",
            "Error: vez.toml:4: the section [tls] is empty: add its keys, or remove it");
  }

  @Test
  @Tag("ci")
  void shouldNotStartOnTheDataOfAnotherProgram(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("CURRENT"), "MANIFEST-000001\n");

    assertThat(linesOfFailedStart(brokers.at(folder)))
        .singleElement()
        .asString()
        .contains("contains another program's database (Fila's, for example)", "--data-dir");
    assertThat(folder).isDirectoryNotContaining("glob:**/{groups,lock}");
  }

  @Test
  @Tag("ci")
  void shouldNotStartOnAFolderThatAnotherServerHas() {
    Broker first = brokers.start();

    assertThat(linesOfFailedStart(brokers.at(first.dataFolder())))
        .singleElement()
        .asString()
        .matches("Error: the data folder .* is in use by another server \\(process \\d+\\)");
  }

  private static List<String> linesOfFailedStart(Broker broker) {
    BrokerProcess process = broker.asProcess().launch().process();
    assertThat(process.awaitExit()).isEqualTo(1);
    return process.lines();
  }
}
