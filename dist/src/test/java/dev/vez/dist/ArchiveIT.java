package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the archive at another place than that of the build, and runs it. */
@Tag("ci")
class ArchiveIT {

  private static final long BYTES_MAX = 150_000_000;

  /** The path of a link to another file, without its anchor. */
  private static final Pattern LINK = Pattern.compile("]\\(([\\w./-]+)(#[\\w-]*)?\\)");

  @TempDir private static Path folder;

  private static final Host HOST = new Host(Host.THIS_MACHINE, Host.NOBODY, Map.of());

  @BeforeAll
  static void unpack() throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path archive = Artifacts.file(Artifacts.NAME + "-linux-x86_64.tar.gz");
    Host.run(new ProcessBuilder("tar", "xzf", archive.toString(), "-C", folder.toString()));
  }

  @Test
  void shouldServeFirstQueue() throws IOException, InterruptedException {
    FirstQueue.complete(
        HOST, List.of(vez().toString()), folder.toString(), folder.resolve("broker.log"));
  }

  @Test
  void shouldRunFromSymbolicLink() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), vez());
    assertThat(run(Map.of(), link, "--version")).startsWith("vez ");
  }

  @Test
  void shouldReplaceGarbageCollector() {
    assertThat(run(Map.of("VEZ_JAVA_OPTS", "-XX:+UseParallelGC -Xmx64m"), vez(), "--version"))
        .startsWith("vez ");
  }

  /** With this mode, Java starts only if it accepts the cache. */
  @Test
  void shouldUseStartUpCaches() throws IOException {
    Map<String, String> strict = Map.of("VEZ_JAVA_OPTS", "-XX:AOTMode=on");
    assertThat(run(strict, vez(), "queue", "--help")).contains("create");
    assertThat(run(strict, vez(), "server", "--help")).contains("--data-dir");

    Path jar = home().resolve("lib/vez-cli.jar");
    FileTime time = Files.getLastModifiedTime(jar);
    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    assertThatThrownBy(() -> run(strict, vez(), "queue", "--help"))
        .hasMessageContaining("Unable to use AOT cache");
    Files.setLastModifiedTime(jar, time);
  }

  @Test
  void shouldStaySmall() throws IOException {
    long bytes = 0;
    try (Stream<Path> files = Files.walk(home())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        bytes += file.toString().endsWith(".aot") ? 0 : Files.size(file);
      }
    }
    assertThat(bytes).isLessThan(BYTES_MAX);
  }

  @Test
  void shouldContainLicences() {
    assertThat(home().resolve("LICENSE")).content().contains("Apache License");
    assertThat(home().resolve("THIRD-PARTY.txt"))
        .content()
        .contains("org.rocksdb:rocksdbjni")
        .contains("org.tomlj:tomlj")
        .contains("org.postgresql:postgresql")
        .doesNotContain("Unknown license");
    assertThat(home().resolve("sbom.cdx.json")).content().contains("pkg:maven/io.grpc/");
  }

  @Test
  void shouldContainMonitoring() {
    assertThat(home().resolve("monitoring/alerts.yaml")).exists();
    assertThat(home().resolve("monitoring/dashboard.json")).exists();
  }

  /** Error messages and alerts name pages such as docs/operations/recovery.md. */
  @Test
  void shouldContainDocumentationWithoutBrokenLinks() throws IOException {
    assertThat(home().resolve("docs/operations/recovery.md")).exists();
    List<Path> pages;
    try (Stream<Path> files = Files.walk(home())) {
      pages =
          files
              .filter(file -> file.toString().endsWith(".md"))
              .filter(file -> !file.startsWith(home().resolve("java")))
              .toList();
    }
    for (Path page : pages) {
      assertThat(LINK.matcher(Files.readString(page)).results())
          .as("links of %s", page)
          .allSatisfy(link -> assertThat(page.resolveSibling(link.group(1))).exists());
    }
  }

  private static Path home() {
    return folder.resolve(Artifacts.NAME);
  }

  private static Path vez() {
    return home().resolve("bin/vez");
  }

  private static String run(Map<String, String> environment, Path vez, String... arguments) {
    List<String> command = Stream.concat(Stream.of(vez.toString()), Stream.of(arguments)).toList();
    return Host.run(new Host(Host.THIS_MACHINE, Host.NOBODY, environment).unprivileged(command));
  }
}
