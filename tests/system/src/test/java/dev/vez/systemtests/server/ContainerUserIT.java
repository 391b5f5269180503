package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.filesIn;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.startWithJobs;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.app.runtime.FilePermissions;
import dev.vez.cli.DemoNode;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.TestClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up, restores and salvages as the user of the image. As in a container, this user can write
 * only to volumes, and each volume contains a {@code lost+found} that only root can read.
 */
@Tag("extended")
final class ContainerUserIT {

  private static final int USER = 65532;
  private static final int JOBS = 10;

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path root;

  @Test
  void shouldNeedNothingButItsVolumes() throws IOException, InterruptedException {
    Programs.assumeInstalled("setpriv");
    assumeTrue(Files.getAttribute(root, "unix:uid").equals(0), "requires root");
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    List<String> vez = vezAsUser();
    Path backups = volume("backups");
    Path restored = volume("restored");
    Path data = volume("data");

    Broker old = startWithJobs(brokers.create(), JOBS);
    outputOf(Commands.run(root, vez, "backup", "create", backups, "--addr", old.url()));
    Path foreign = Files.createDirectory(root.resolve("foreign"));
    assertThat(
            errorOf(Commands.run(root, vez, "backup", "restore", backups, "--data-dir", foreign)))
        .contains("permission denied", "must belong to the user that runs Vez");
    outputOf(Commands.run(root, vez, "backup", "restore", backups, "--data-dir", restored));
    outputOf(Commands.run(root, vez, "store", "salvage", "--data-dir", restored, "--to", data));

    int port = LoopbackPorts.free();
    Path log = root.resolve("log");
    Process broker =
        Commands.builder(
                root,
                vez,
                "server",
                "--data-dir=" + data,
                "--set=server.listen_addr=127.0.0.1:" + port,
                "--set=http.listen_addr=")
            .redirectError(log.toFile())
            .start();
    try (TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", port))) {
      Conditions.await(() -> !broker.isAlive() || textOf(log).contains("listens on"));
      assertThat(broker.isAlive()).as(textOf(log)).isTrue();
      Jobs.enqueue(client, JOBS, 1);
      assertThat(Jobs.consume(client, JOBS + 1)).isEqualTo(Jobs.numbers(0, JOBS + 1));
      assertThat(textOf(log)).doesNotContain("lost+found", "ERROR");
    } finally {
      broker.destroyForcibly().waitFor();
    }
  }

  private static String textOf(Path file) {
    return Assertions.contentOf(file.toFile());
  }

  private Path volume(String name) throws IOException {
    Path volume = Files.createDirectory(root.resolve(name));
    Files.setAttribute(volume, "unix:uid", USER);
    Files.createDirectory(volume.resolve("lost+found"), FilePermissions.of("rwx------"));
    return volume;
  }

  /** The class path is copied, because it may be in a home folder that this user cannot read. */
  private List<String> vezAsUser() throws IOException {
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    List<String> copies = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      Path from = Path.of(entry);
      if (!entry.isEmpty() && Files.exists(from)) {
        Path to = root.resolve("lib").resolve(copies.size() + "-" + from.getFileName());
        for (Path file : filesIn(from)) {
          Path copy = to.resolve(from.relativize(file));
          Files.createDirectories(copy.getParent());
          StoreFolders.linkOrCopy(file, copy);
        }
        copies.add(to.toString());
      }
    }
    return List.of(
        "setpriv",
        "--reuid=" + USER,
        "--regid=" + USER,
        "--clear-groups",
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-XX:-UsePerfData",
        "-XX:TieredStopAtLevel=1",
        "-Djava.io.tmpdir=" + root,
        "-cp",
        String.join(File.pathSeparator, copies),
        DemoNode.class.getName());
  }
}
