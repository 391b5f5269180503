package dev.vez.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Vez;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Folders;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the samples in the README of the Java client, each in a process of its own. */
@Tag("ci")
@Timeout(300)
final class JavaReadmeIT {

  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();
  private static final String LIBRARIES =
      System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

  private static final String STATEMENTS =
      """
      import dev.vez.client.*;
      import java.time.Duration;
      import java.util.*;

      class Statements {
        public static void main(String[] arguments) {
          try (VezClient client = VezClient.fromEnvironment()) {
      SAMPLE
          }
        }
      }
      """;

  /** Does what JUnit would do. */
  private static final String RUNNER =
      """
      class Runner {
        public static void main(String[] arguments) throws Exception {
          try (AutoCloseable broker = ReportsTest.broker) {
            for (var method : ReportsTest.class.getDeclaredMethods()) {
              if (method.isAnnotationPresent(org.junit.jupiter.api.Test.class)) {
                method.invoke(new ReportsTest());
                System.out.println("passed");
              }
            }
          }
          System.out.println("children: " + ProcessHandle.current().children().count());
        }
      }
      """;

  @RegisterExtension static final Brokers brokers = new Brokers();

  @TempDir private static Path project;
  private static Broker broker;

  @BeforeAll
  static void compile() throws IOException {
    broker = brokers.start();
    List<String> samples =
        Pattern.compile("\n```java\n(.*?)\n```\n", Pattern.DOTALL)
            .matcher(Files.readString(Language.CLIENTS.resolve("java/README.md")))
            .results()
            .map(sample -> sample.group(1))
            .toList();
    assertThat(samples).hasSize(6); // The last one needs Sentry, which the client's tests have.
    String[] arguments = {
      "--release=17",
      "-proc:none",
      "-cp",
      LIBRARIES,
      write("Reports.java", samples.get(0)),
      write("ReportsTest.java", samples.get(1)),
      write(
          "Statements.java",
          STATEMENTS.replace("SAMPLE", String.join("\n", samples.subList(2, 5)))),
      write("Runner.java", RUNNER)
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    String launcher =
        "#!/bin/sh\nexec '%s' -Xmx512m -XX:TieredStopAtLevel=1 -cp '%s' %s \"$@\"\n"
            .formatted(JAVA, LIBRARIES, Vez.class.getName());
    assertThat(new File(write("vez", launcher)).setExecutable(true)).isTrue();
  }

  @Test
  void shouldServeTheQuietTenantEarly() throws Exception {
    Process worker = start("Reports");
    try {
      Conditions.await(
          "all reports", Duration.ofMinutes(2), () -> reports().size() == 101 || !worker.isAlive());
      worker.destroy();
      worker.waitFor();
    } finally {
      worker.destroyForcibly();
    }
    assertThat(reports()).as(output("Reports")).hasSize(101);
    assertThat(reports().indexOf("zenith 0")).isBetween(0, 90);
  }

  @Test
  void shouldPassTheTests() throws Exception {
    assertThat(run("Runner").lines()).containsSubsequence("passed", "passed", "children: 0");
  }

  @Test
  void shouldDeclarePublishAndCancel() throws Exception {
    var _ = run("Statements");

    assertThat(broker.client().queueStats("llm").toCompletableFuture().join().getDepth()).isOne();
  }

  private static List<String> reports() {
    return output("Reports").lines().filter(line -> line.matches("(acme|zenith) \\d+")).toList();
  }

  private static String write(String name, String content) throws IOException {
    return Files.writeString(project.resolve(name), content).toString();
  }

  private static String run(String main) throws IOException, InterruptedException {
    Process process = start(main);
    try {
      int code = process.waitFor();
      assertThat(code).as(output(main)).isZero();
    } finally {
      process.destroyForcibly();
    }
    return output(main);
  }

  private static Process start(String main) throws IOException {
    ProcessBuilder program =
        new ProcessBuilder(
                JAVA,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                project + File.pathSeparator + LIBRARIES,
                main)
            .redirectErrorStream(true)
            .redirectOutput(project.resolve(main + ".log").toFile());
    program.environment().put("VEZ_ADDR", broker.url());
    program.environment().put("VEZ", project.resolve("vez").toString());
    return program.start();
  }

  private static String output(String main) {
    return Folders.read(project.resolve(main + ".log"));
  }
}
