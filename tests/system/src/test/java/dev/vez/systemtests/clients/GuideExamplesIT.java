package dev.vez.systemtests.clients;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.Queues;
import dev.vez.systemtests.outbox.Postgres;
import dev.vez.systemtests.outbox.RelayProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every {@link GuideExample} in a process of its own, with a broker that has no queues, and
 * compares what it prints with the page. {@code -Dvez.guide=cron.md} selects the pages that match a
 * regular expression.
 */
@Tag("ci")
@Timeout(600)
final class GuideExamplesIT {

  private static final String OUTBOX_PAGE = "outbox.md";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int TERMINATED = 128 + 15;

  /** A project with the PostgreSQL drivers for Go and Node.js. */
  private static final Path DRIVERS = Path.of("src", "test", "outbox").toAbsolutePath();

  /** Without Logback, which would log to standard output. */
  private static final String LIBRARIES =
      Stream.of(
              System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                  .split(File.pathSeparator))
          .filter(entry -> !entry.contains("logback"))
          .collect(joining(File.pathSeparator));

  /** Does what JUnit would do, and fails if the class has no test. */
  private static final String TEST_RUNNER =
      """
      class TestRunner {
        public static void main(String[] arguments) throws Exception {
          Class<?> type = Class.forName(arguments[0]);
          int passed = 0;
          for (var method : type.getDeclaredMethods()) {
            if (method.isAnnotationPresent(org.junit.jupiter.api.Test.class)) {
              method.invoke(type.getDeclaredConstructor().newInstance());
              passed++;
            }
          }
          System.exit(passed > 0 ? 0 : 1);
        }
      }
      """;

  @RegisterExtension static final Brokers brokers = new Brokers();

  @TempDir private static Path project;
  private static Broker broker;

  /** Omits Python's unit tests, which {@code clients/python/check} runs with its pytest plugin. */
  static Stream<GuideExample> examples() throws IOException {
    return GuideExample.readAll().stream()
        .filter(each -> each.page().matches(System.getProperty("vez.guide", ".*")))
        .filter(each -> !(each.isUnitTest() && each.language() == Language.PYTHON));
  }

  static Stream<GuideExample> examplesWithoutDatabase() throws IOException {
    return examples().filter(each -> !each.page().equals(OUTBOX_PAGE));
  }

  @BeforeAll
  static void build() throws Exception {
    Stream.of(Language.values()).forEach(Language::assumeAvailable);
    Programs.assumePythonModules("psycopg");
    assumeTrue(Files.exists(DRIVERS.resolve("node_modules")), "requires npm install in " + DRIVERS);
    broker = brokers.start();

    List<String> javac = new ArrayList<>(List.of("--release=17", "-proc:none", "-cp", LIBRARIES));
    javac.add(write("TestRunner.java", TEST_RUNNER).toString());
    for (GuideExample example : examples().toList()) {
      assertThat(project.resolve(example.file())).as("the file of %s", example).doesNotExist();
      Path file = write(example.file(), example.source());
      if (example.language() == Language.JAVA) {
        javac.add(file.toString());
      }
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, javac.toArray(String[]::new)))
        .isZero();

    Path modules = Files.createDirectory(project.resolve("node_modules"));
    Files.createSymbolicLink(modules.resolve("vez-client"), Language.CLIENTS.resolve("node"));
    Files.createSymbolicLink(
        modules.resolve("zod"), Language.CLIENTS.resolve("node/node_modules/zod"));
    Files.createSymbolicLink(modules.resolve("pg"), DRIVERS.resolve("node_modules/pg"));

    write(
        "go.mod",
        Folders.read(DRIVERS.resolve("go.mod")).replace("=> ../", "=> " + DRIVERS + "/../"));
    write("go.sum", Folders.read(DRIVERS.resolve("go.sum")));
    assertThat(run(List.of("gofmt", "-l", "."), Map.of())).as("unformatted files").isEmpty();
    var _ =
        run(List.of("go", "build", "-trimpath", "-ldflags=-s -w", "-o", "bin/", "./..."), Map.of());
  }

  @AfterEach
  void deleteQueues() {
    Queues.deleteAll(broker);
  }

  @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
  @MethodSource("examplesWithoutDatabase")
  void shouldPrintWhatThePageShows(GuideExample example) throws Exception {
    check(example, Map.of());
  }

  @Test
  void shouldPublishThroughTheOutbox(@TempDir Path folder) throws Exception {
    List<GuideExample> tabs = examples().filter(each -> each.page().equals(OUTBOX_PAGE)).toList();
    assumeTrue(!tabs.isEmpty() || System.getProperty("vez.guide") == null, "another page");
    try (Postgres postgres = new Postgres(folder)) {
      postgres.createOutbox();
      postgres.sql("CREATE TABLE orders (customer text, product text)");
      Map<String, String> urls =
          Map.of(
              "DATABASE_URL", postgres.url() + "?sslmode=disable", "JDBC_URL", postgres.jdbcUrl());
      try (RelayProcess _ = new RelayProcess(postgres, broker.url())) {
        for (GuideExample example : tabs) {
          check(example, urls);
          // Otherwise, the relay could publish the row again for the next tab.
          postgres.awaitRows(0, "true");
          deleteQueues();
        }
      }
      assertThat(postgres.sql("SELECT product FROM orders")).hasSize(Language.values().length);
    }
  }

  private static void check(GuideExample example, Map<String, String> variables) throws Exception {
    if (example.isUnitTest()) {
      var _ = run(command(example), variables);
      return;
    }
    String output =
        example.isWorker()
            ? runUntilPrinted(command(example), variables, example.output().lines().count())
            : run(command(example), variables);
    assertThat(output).as("%s, which logged:%n%s", example, log()).isEqualTo(example.output());
  }

  private static List<String> command(GuideExample example) {
    return switch (example.language()) {
      case PYTHON -> List.of("python3", "-B", "-u", example.file());
      case NODE -> List.of("node", example.file());
      case GO ->
          example.isUnitTest()
              ? List.of("go", "test", "-trimpath", "-vet=off", "./" + example.name())
              : List.of(project.resolve("bin").resolve(example.name()).toString());
      case JAVA -> example.isUnitTest() ? java("TestRunner", example.name()) : java(example.name());
    };
  }

  private static List<String> java(String... arguments) {
    return Stream.concat(
            Stream.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xlog:disable",
                "-cp",
                project + File.pathSeparator + LIBRARIES),
            Stream.of(arguments))
        .toList();
  }

  /** Returns the standard output of a command, which must succeed. */
  private static String run(List<String> command, Map<String, String> variables) throws Exception {
    Process process = start(command, variables);
    try {
      assertThat(process.waitFor()).as("exit code after:%n%s%s", output(), log()).isZero();
      return output();
    } finally {
      process.destroyForcibly();
    }
  }

  /** Sends SIGTERM to a worker when it has printed so many lines, and returns all its output. */
  private static String runUntilPrinted(
      List<String> command, Map<String, String> variables, long lines) throws Exception {
    Process process = start(command, variables);
    try {
      Conditions.await(
          lines + " lines of output",
          LIMIT,
          () -> output().chars().filter(c -> c == '\n').count() >= lines || !process.isAlive());
      process.destroy();
      // The signal can arrive before the worker has installed its handler.
      assertThat(process.waitFor()).as("exit code after:%n%s", log()).isIn(0, TERMINATED);
      return output();
    } finally {
      process.destroyForcibly();
    }
  }

  private static Process start(List<String> command, Map<String, String> variables)
      throws IOException {
    ProcessBuilder program =
        new ProcessBuilder(command)
            .directory(project.toFile())
            .redirectOutput(project.resolve("output").toFile())
            .redirectError(project.resolve("log").toFile());
    program.environment().putAll(variables);
    program.environment().put("VEZ_ADDR", broker.url());
    program.environment().put("PYTHONPATH", Language.CLIENTS.resolve("python").toString());
    return program.start();
  }

  private static String output() {
    return Folders.read(project.resolve("output"));
  }

  private static String log() {
    return Folders.read(project.resolve("log"));
  }

  private static Path write(String name, String content) throws IOException {
    Path file = project.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }
}
