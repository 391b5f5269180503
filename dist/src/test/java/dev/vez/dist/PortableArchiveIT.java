package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the archive without a Java runtime, and runs it with the JDK of this build. */
@Tag("packages")
class PortableArchiveIT {

  @TempDir private static Path folder;

  @BeforeAll
  static void unpack() throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path archive = Artifacts.file(Artifacts.NAME + ".tar.gz");
    Host.run(new ProcessBuilder("tar", "xzf", archive.toString(), "-C", folder.toString()));
  }

  @Test
  void shouldServeFirstQueue() throws IOException, InterruptedException {
    Host host =
        new Host(
            Host.THIS_MACHINE,
            Host.NOBODY,
            Map.of("JAVA_HOME", System.getProperty("java.home"), "VEZ_JAVA_OPTS", "-Xmx512m"));
    FirstQueue.complete(
        host,
        List.of(folder.resolve(Artifacts.NAME).resolve("bin/vez").toString()),
        folder.toString(),
        folder.resolve("broker.log"));
  }

  /** Without epoll and the library for TLS, Java's own code does the same, only slower. */
  @Test
  void shouldContainNativeLibrariesForLinuxAndMacOs() throws IOException {
    List<String> libraries = new ArrayList<>();
    try (Stream<Path> jars = Files.list(folder.resolve(Artifacts.NAME).resolve("lib"))) {
      for (Path jar : jars.filter(file -> file.toString().endsWith(".jar")).toList()) {
        try (FileSystem content = FileSystems.newFileSystem(jar);
            Stream<Path> files = Files.walk(content.getPath("/"))) {
          files
              .map(Path::toString)
              .filter(name -> name.matches(".*(so|lib|dll)"))
              .forEach(libraries::add);
        }
      }
    }
    String netty = "/META-INF/native/libio_grpc_netty_shaded_netty_";
    assertThat(libraries)
        .contains(
            "/librocksdbjni-linux64.so",
            "/librocksdbjni-linux-aarch64.so",
            "/librocksdbjni-osx-x86_64.jnilib",
            "/librocksdbjni-osx-arm64.jnilib",
            netty + "tcnative_linux_x86_64.so",
            netty + "tcnative_linux_aarch_64.so",
            netty + "tcnative_osx_x86_64.jnilib",
            netty + "tcnative_osx_aarch_64.jnilib",
            netty + "transport_native_epoll_x86_64.so",
            netty + "transport_native_epoll_aarch_64.so")
        .noneMatch(name -> name.endsWith(".dll"));
  }
}
