package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the packages for Maven Central, PyPI, npm and Homebrew. */
@Tag("packages")
class RegistryPackagesIT {

  private static final String VERSION = Artifacts.NAME.substring("vez-".length());

  /** The other clients have a version of their own, which must be that of the release. */
  private static final String RELEASE = VERSION.replace("-SNAPSHOT", "");

  @TempDir private Path folder;

  @Test
  void shouldHaveChecksums() throws IOException {
    assertThat(Artifacts.file("SHA256SUMS"))
        .content()
        .contains(Artifacts.NAME + "-image.tar", Artifacts.NAME + "-amd64.deb");
    Host.run(
        new ProcessBuilder("sha256sum", "--check", "--strict", "SHA256SUMS")
            .directory(Artifacts.file("").toFile()));
  }

  @Test
  void shouldBundleTheJavaClient() throws IOException {
    jar("--extract", Artifacts.file(Artifacts.NAME + "-maven-central.zip"));
    for (String name : List.of("vez", "vez-protos", "vez-client", "vez-spring-boot-starter")) {
      Path artifact = folder.resolve("dev/vez").resolve(name).resolve(VERSION);
      List<Path> files;
      try (Stream<Path> found = Files.list(artifact)) {
        files = found.filter(file -> file.toString().matches(".*(jar|pom)")).toList();
      }
      assertThat(files).hasSize(name.equals("vez") ? 1 : 4);
      for (Path file : files) {
        assertThat(file).hasDigest("SHA-1", Files.readString(Path.of(file + ".sha1")));
        assertThat(file).hasDigest("MD5", Files.readString(Path.of(file + ".md5")));
      }
    }
    Path client = folder.resolve("dev/vez/vez-client").resolve(VERSION);
    assertThat(list(client.resolve("vez-client-" + VERSION + "-sources.jar")))
        .contains("dev/vez/client/VezClient.java");
    assertThat(list(client.resolve("vez-client-" + VERSION + "-javadoc.jar")))
        .contains("dev/vez/client/VezClient.html")
        .doesNotContain("/internal/");
    assertThat(
            ModuleFinder.of(client.resolve("vez-client-" + VERSION + ".jar"))
                .find("dev.vez.client"))
        .isPresent();
  }

  @Test
  void shouldPackThePythonClient() {
    Host.run(new ProcessBuilder("python3", "-m", "venv", folder.toString()));
    Path wheel =
        Artifacts.file("vez_client-" + RELEASE.replace("-rc.", "rc") + "-py3-none-any.whl");
    Host.run(new ProcessBuilder(folder + "/bin/pip", "install", "--no-compile", wheel.toString()));
    assertThat(
            Host.run(
                new ProcessBuilder(folder + "/bin/python", "-c", "import vez; print(vez.Client)")))
        .contains("vez._client.Client");
  }

  @Test
  void shouldPackTheNodeClient() {
    Path archive = Artifacts.file("vez-client-" + RELEASE + ".tgz");
    assertThat(Host.run(new ProcessBuilder("tar", "tzf", archive.toString())))
        .contains("package/index.d.ts", "package/lib/index.js", "package/lib/protos.json")
        .doesNotContain("node_modules");
  }

  @Test
  void shouldInstallTheArchiveWithHomebrew() {
    assertThat(Artifacts.file("vez.rb"))
        .content()
        .contains("/" + Artifacts.NAME + ".tar.gz\"")
        .containsPattern("sha256 \"[0-9a-f]{64}\"");
  }

  private String list(Path jar) {
    return jar("--list", jar);
  }

  private String jar(String operation, Path file) {
    String program = Path.of(System.getProperty("java.home"), "bin/jar").toString();
    return Host.run(
        new ProcessBuilder(program, operation, "--file=" + file).directory(folder.toFile()));
  }
}
