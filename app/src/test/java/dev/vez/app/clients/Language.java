package dev.vez.app.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The languages for which there is a client, and how to start the driver of each. */
enum Language {
  JAVA("a JDK", Path.of(System.getProperty("java.home"))) {
    @Override
    List<String> prepare(Path folder) {
      return List.of(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-Xmx128m",
          "-cp",
          System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
          JavaDriver.class.getName());
    }
  },
  PYTHON("python3-grpcio", Path.of("/usr/lib/python3/dist-packages/grpc")) {
    @Override
    List<String> prepare(Path folder) {
      return List.of("/usr/bin/python3", CLIENTS.resolve("conformance/driver.py").toString());
    }
  },
  NODE("'npm install' in clients/node", Path.of("..", "clients", "node", "node_modules")) {
    @Override
    List<String> prepare(Path folder) {
      return List.of("node", CLIENTS.resolve("conformance/driver.mjs").toString());
    }
  },
  GO("golang-google-grpc-dev", Path.of("/usr/share/gocode/src/google.golang.org/grpc")) {
    @Override
    List<String> prepare(Path folder) throws IOException, InterruptedException {
      Path packages = Files.createDirectories(folder.resolve("src/example.com"));
      Path client = packages.resolve("vez");
      Path program = packages.resolve("driver");
      Files.createSymbolicLink(client, CLIENTS.resolve("go"));
      Files.createSymbolicLink(program, CLIENTS.resolve("conformance/driver"));
      String driver = folder.resolve("driver").toString();
      ProcessBuilder build =
          new ProcessBuilder(
                  "go", "build", "-trimpath", "-ldflags=-s -w", "-o", driver, "example.com/driver")
              .inheritIO();
      build.environment().put("GO111MODULE", "off"); // Debian's libraries instead of modules.
      build.environment().put("GOPATH", folder + ":/usr/share/gocode");
      if (build.start().waitFor() != 0) {
        throw new AssertionError("The Go client cannot be built");
      }
      Files.delete(client); // JUnit warns about links when it deletes the folder.
      Files.delete(program);
      return List.of(driver);
    }
  };

  /** The folder with the clients and their drivers. */
  static final Path CLIENTS = Path.of("..", "clients").toAbsolutePath().normalize();

  /** What a machine without the language lacks, such as the name of a Debian package. */
  private final String requirement;

  private final Path installed;

  Language(String requirement, Path installed) {
    this.requirement = requirement;
    this.installed = installed;
  }

  /** Whether the language is installed, and listed in the property vez.languages if that is set. */
  boolean isAvailable() {
    String name = name().toLowerCase(Locale.ROOT);
    return Files.exists(installed)
        && List.of(System.getProperty("vez.languages", name).split(",", -1)).contains(name);
  }

  /** Skips the test if the language is not available. */
  void assumeAvailable() {
    assumeTrue(isAvailable(), "requires " + requirement + ", and this language in vez.languages");
  }

  /**
   * Builds the driver if necessary, and returns the command that starts it.
   *
   * @param folder an existing folder for build results
   */
  abstract List<String> prepare(Path folder) throws IOException, InterruptedException;
}
