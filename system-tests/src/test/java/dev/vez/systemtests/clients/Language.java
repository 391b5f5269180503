package dev.vez.systemtests.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** The languages for which there is a client, and how to start the driver of each. */
enum Language {
  JAVA("a JDK", () -> true) {
    @Override
    List<String> prepare(Release release, Path folder) {
      return Programs.client(release, JavaDriver.class);
    }
  },
  PYTHON(
      "python3 with grpcio and pydantic",
      () -> Programs.hasPythonModule("grpc") && Programs.hasPythonModule("pydantic")) {
    @Override
    List<String> prepare(Release release, Path folder) {
      return List.of(
          "python3", release.sources().resolve("clients/conformance/driver.py").toString());
    }
  },
  NODE(
      "'npm install' in clients/node",
      () -> Files.exists(Path.of("../clients/node/node_modules"))) {
    @Override
    List<String> prepare(Release release, Path folder) {
      return List.of(
          "node", release.sources().resolve("clients/conformance/driver.mjs").toString());
    }
  },
  GO("go", () -> Programs.isInstalled("go")) {
    @Override
    List<String> prepare(Release release, Path folder) throws IOException, InterruptedException {
      String driver = folder.resolve("driver").toAbsolutePath().toString();
      // Built within the client's module, whose go.mod names the oldest supported gRPC.
      Process build =
          new ProcessBuilder(
                  "go",
                  "build",
                  "-trimpath",
                  "-ldflags=-s -w",
                  "-o",
                  driver,
                  "../conformance/driver/main.go")
              .directory(release.sources().resolve("clients/go").toFile())
              .redirectErrorStream(true)
              .start();
      List<String> output = build.inputReader().lines().toList();
      if (build.waitFor() != 0) {
        throw new AssertionError("Cannot build the Go driver: " + String.join("\n", output));
      }
      return List.of(driver);
    }
  };

  /** The folder with the clients and their drivers. */
  static final Path CLIENTS = Path.of("..", "clients").toAbsolutePath().normalize();

  /** What a machine without the language lacks. */
  private final String requirement;

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
  private final BooleanSupplier isInstalled;

  Language(String requirement, BooleanSupplier isInstalled) {
    this.requirement = requirement;
    this.isInstalled = isInstalled;
  }

  /** Whether the language is installed, and listed in the property vez.languages if that is set. */
  boolean isAvailable() {
    String name = name().toLowerCase(Locale.ROOT);
    return List.of(System.getProperty("vez.languages", name).split(",", -1)).contains(name)
        && isInstalled.getAsBoolean();
  }

  /** Skips the test if the language is not available. */
  void assumeAvailable() {
    assumeTrue(isAvailable(), "requires " + requirement + ", and this language in vez.languages");
  }

  /** Prepares the driver of the current release. */
  List<String> prepare(Path folder) throws IOException, InterruptedException {
    return prepare(Release.CURRENT, folder);
  }

  /**
   * Builds the driver if necessary, and returns the command that starts it.
   *
   * @param release whose client the driver uses
   * @param folder an existing folder for build results
   */
  abstract List<String> prepare(Release release, Path folder)
      throws IOException, InterruptedException;
}
