package dev.vez.systemtests.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.DemoNode;
import dev.vez.cli.Vez;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("extended")
final class TemporaryServerIT {

  private static final String DATA = "glob:**/vez-temporary-*";

  @TempDir private Path folder;

  private final List<ProcessHandle> started = new ArrayList<>();

  @AfterEach
  void killProcesses() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void shouldIgnoreTheUsersConfigurationAndDeleteItsDataOnSigterm() throws Exception {
    Files.writeString(folder.resolve("vez.toml"), "invalid");
    Process server = start();
    awaitAddresses(server);

    server.toHandle().destroy();

    server.waitFor();
    assertThat(server.inputReader(StandardCharsets.UTF_8).lines()).isEmpty();
    assertThat(folder).isDirectoryNotContaining(DATA).isDirectoryNotContaining("glob:**/mine");
  }

  @Test
  void shouldDeleteItsDataWhenItsParentIsKilled() throws Exception {
    Process parent = start("sh", "-c", "\"$@\" & wait", "sh");
    awaitAddresses(parent);
    parent.children().forEach(started::add);

    parent.toHandle().destroyForcibly();

    Conditions.await("the deletion of the data", () -> !hasData());
  }

  private Process start(String... wrapper) throws IOException {
    List<String> command = new ArrayList<>(List.of(wrapper));
    command.addAll(Programs.vez(List.of("-Djava.io.tmpdir=" + folder)));
    // The usual main class of tests would itself end with its parent.
    command.set(command.indexOf(DemoNode.class.getName()), Vez.class.getName());
    command.addAll(List.of("server", "--temporary"));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectError(folder.resolve("log").toFile());
    builder.environment().put("VEZ_DATA_DIR", folder.resolve("mine").toString());
    builder.environment().put("VEZ_SERVER_LISTEN_ADDR", "invalid");
    Process process = builder.start();
    started.add(process.toHandle());
    return process;
  }

  private void awaitAddresses(Process process) throws IOException {
    BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
    for (String label : List.of("address: ", "console: ")) {
      String line = out.readLine();
      assertThat(line)
          .as(Files.readString(folder.resolve("log")))
          .matches(label + "http://127\\.0\\.0\\.1:\\d+");
      URI url = URI.create(line.substring(label.length()));
      new Socket(url.getHost(), url.getPort()).close();
    }
    assertThat(hasData()).isTrue();
  }

  private boolean hasData() {
    return folder.toFile().list((_, name) -> name.startsWith("vez-temporary-")).length > 0;
  }
}
