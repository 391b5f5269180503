package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the Debian package in a minimal Debian system without Java, and uses it as its service
 * does. Requires root privileges and debootstrap.
 */
@Tag("packages")
class DebianPackageIT {

  private static final Path ROOT = Artifacts.file("debian");
  private static final Host HOST = new Host(ROOT, "vez:vez", Map.of());

  @TempDir private Path folder;

  /** Creates the Debian system, unless an earlier run has done so. */
  @BeforeAll
  static void createSystem() throws IOException {
    assumeTrue(Host.isRoot(), "requires root privileges");
    assumeTrue(Files.exists(Path.of("/usr/sbin/debootstrap")), "requires debootstrap");
    if (!Files.exists(ROOT)) {
      Path unfinished = Files.createTempDirectory(ROOT.getParent(), "debian-");
      Host.run(
          new ProcessBuilder(
              "debootstrap",
              "--variant=minbase",
              "--include=adduser,systemd",
              "bookworm",
              unfinished.toString()));
      // Temporary folders are closed to all users but root.
      Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString("rwxr-xr-x"));
      Files.move(unfinished, ROOT);
    }
  }

  @Test
  void shouldInstallServeAndRemove() throws IOException, InterruptedException {
    Files.copy(
        Artifacts.file(Artifacts.NAME + "-amd64.deb"),
        ROOT.resolve("vez.deb"),
        StandardCopyOption.REPLACE_EXISTING);
    HOST.asRoot("dpkg", "--install", "/vez.deb");

    assertThat(HOST.asRoot("systemd-analyze", "verify", "vez.service")).isEmpty();
    assertThat(HOST.asRoot("systemctl", "is-enabled", "vez.service")).isEqualTo("enabled\n");
    // As the option StateDirectory of the service does.
    HOST.asRoot("install", "--directory", "--owner=vez", "--group=vez", "/var/lib/vez");
    FirstQueue.complete(
        HOST,
        List.of("/usr/bin/vez"),
        "/var/lib/vez",
        folder.resolve("broker.log"),
        "--config=/etc/vez/vez.toml");

    assertThat(ROOT.resolve("usr/share/vez/monitoring/alerts.yaml")).exists();
    assertThat(ROOT.resolve("usr/share/doc/vez/docs/operations/recovery.md")).exists();
    assertThat(ROOT.resolve("usr/lib/vez/docs")).doesNotExist();

    HOST.asRoot("dpkg", "--purge", "vez");
    assertThat(ROOT.resolve("usr/lib/vez")).doesNotExist();
    assertThat(ROOT.resolve("etc/vez")).doesNotExist();
    assertThat(ROOT.resolve("var/lib/vez/data")).isNotEmptyDirectory();
    HOST.asRoot("rm", "--recursive", "/var/lib/vez", "/vez.deb");
  }

  /** The start-up cache is only valid if the package preserves the times of the jars. */
  @Test
  void shouldUseStartUpCache() throws IOException {
    Path unpacked = Files.createDirectory(folder.resolve("unpacked"));
    Host.run(
        new ProcessBuilder(
            "dpkg-deb",
            "--extract",
            Artifacts.file(Artifacts.NAME + "-amd64.deb").toString(),
            unpacked.toString()));
    ProcessBuilder vez =
        new ProcessBuilder(unpacked.resolve("usr/bin/vez").toString(), "queue", "--help");
    vez.environment().put("VEZ_JAVA_OPTS", "-XX:AOTMode=on");
    assertThat(Host.run(vez)).contains("create");
  }
}
