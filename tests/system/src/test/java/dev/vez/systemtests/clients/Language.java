package dev.vez.systemtests.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.Release;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The languages for which there is a client, and how to start the driver of each. */
enum Language {
  JAVA("a JDK", () -> true) {
    @Override
    List<String> prepare(Release release) {
      return Programs.client(release, JavaDriver.class);
    }
  },
  PYTHON(
      "python3 with grpcio and pydantic",
      () -> Programs.hasPythonModule("grpc") && Programs.hasPythonModule("pydantic")) {
    @Override
    List<String> prepare(Release release) {
      return List.of(
          "python3", release.sources().resolve("clients/conformance/driver.py").toString());
    }
  },
  NODE(
      "'npm install' in clients/node",
      () -> Files.exists(Path.of("../../clients/node/node_modules"))) {
    @Override
    List<String> prepare(Release release) {
      return List.of(
          "node", release.sources().resolve("clients/conformance/driver.mjs").toString());
    }
  },
  GO("go", () -> Programs.isInstalled("go")) {
    @Override
    List<String> prepare(Release release) throws IOException, InterruptedException {
      Path folder = Files.createTempDirectory("vez-driver");
      String driver = folder.resolve("driver").toString();
      folder.toFile().deleteOnExit();
      new File(driver).deleteOnExit();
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
  static final Path CLIENTS = Path.of("../..", "clients").toAbsolutePath().normalize();

  /** The drivers that this JVM has prepared, by language and release. */
  private static final Map<List<?>, List<String>> COMMANDS = new ConcurrentHashMap<>();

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

  /** Returns the command that starts the driver with a release's client, or skips the test. */
  synchronized List<String> command(Release release) throws IOException, InterruptedException {
    assumeAvailable();
    List<String> command = COMMANDS.get(List.of(this, release));
    if (command == null) {
      command = prepare(release);
      COMMANDS.put(List.of(this, release), command);
    }
    return command;
  }

  /** Builds the driver if necessary, and returns the command that starts it. */
  abstract List<String> prepare(Release release) throws IOException, InterruptedException;
}
