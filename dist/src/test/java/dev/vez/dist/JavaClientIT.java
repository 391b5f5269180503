package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs programs with the Java client in an empty project, with the jars for Maven Central. The
 * project has its own version of protobuf, no logging library, and a proxy that does not work.
 */
@Timeout(300)
@Tag("packages")
class JavaClientIT {

  private static final Path LIB = Artifacts.file(Artifacts.NAME).resolve("lib");
  private static final String DEPENDENCIES =
      "(grpc-(api|context|core|netty-shaded|protobuf|protobuf-lite|stub|util)|failureaccess|gson"
          + "|guava|perfmark-api|proto-google-common-protos|slf4j-api)-\\d.*";

  private static final String PROGRAM =
      """
      package example;

      import dev.vez.client.*;

      public class %s {
        public static void main(String[] arguments) {
      %s
        }
      }
      """;

  private static final String WORKER =
      """
      try (VezClient client = VezClient.of(BrokerAddress.parse("http://localhost:5555"))) {
        client.consume("orders", 10, job -> System.out.println(job.text()));
        client.run();
      }
      """;

  private static final String PUBLISHER =
      """
      try (VezClient client = VezClient.of(BrokerAddress.parse("http://localhost:5555"))) {
        client.declareQueue("orders", Settings.of().maxAttempts(3));
        System.out.println("durable: " + client.publish(Message.of("orders", "hello")).id());
      }
      """;

  /** Neither waits for its messages nor closes anything. */
  private static final String FORGETFUL =
      """
      VezClient client = VezClient.of(BrokerAddress.parse("http://localhost:5555"));
      client.send(Message.of("missing", ""));
      for (int i = 0; i < 1001; i++) {
        client.send(Message.of("orders", "forgotten"));
      }
      """;

  @TempDir private static Path shared;
  private static Process broker;
  private static String address;

  @TempDir private Path project;

  @BeforeAll
  static void startBroker() throws IOException, InterruptedException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      address = "localhost:" + socket.getLocalPort();
    }
    Path log = shared.resolve("broker.log");
    broker =
        start(
            vez(
                "server",
                "--data-dir=" + shared.resolve("data"),
                "--set=server.listen_addr=" + address.replace("localhost", "127.0.0.1"),
                "--set=http.listen_addr="),
            log);
    await(broker, log, text -> text.contains("listens on"));
    extract(Artifacts.file(Artifacts.NAME + "-maven-central.zip"), shared.resolve("central"));
  }

  @AfterAll
  static void stopBroker() throws InterruptedException {
    broker.destroyForcibly().waitFor();
  }

  @Test
  void shouldRunOnTheClassPathWithProtobuf3() throws Exception {
    String libraries = path(libraries("3."));
    compile("--class-path", libraries);
    runExamples("--class-path", libraries + File.pathSeparator + "classes", "example.");
  }

  @Test
  void shouldRunOnTheModulePathWithProtobuf4() throws Exception {
    String libraries = path(libraries("4."));
    Files.writeString(
        project.resolve("module-info.java"),
        """
        module example {
          requires dev.vez.client;
          requires com.google.protobuf;
          requires com.google.common;
          requires org.slf4j;
        }
        """);
    compile("--module-path", libraries);
    runExamples(
        "--module-path", libraries + File.pathSeparator + "classes", "--module=example/example.");
  }

  /** Like the simplest fat jar, in which service files of the same name replace each other. */
  @Test
  void shouldRunWithAllLibrariesMerged() throws Exception {
    for (Path library : libraries("4.")) {
      extract(library, project.resolve("classes"));
    }
    Files.deleteIfExists(project.resolve("classes/module-info.class"));
    compile("--class-path", "classes");
    runExamples("--class-path", "classes", "example.");
  }

  private void compile(String option, String libraries) throws IOException {
    write("Worker", WORKER);
    write("Publisher", PUBLISHER);
    write("Forgetful", FORGETFUL);
    ProcessBuilder javac = tool("javac", "--release=17", "-d", "classes", option, libraries);
    files(project, ".*\\.java").forEach(source -> javac.command().add(source.toString()));
    Host.run(javac.directory(project.toFile()));
  }

  private void write(String name, String statements) throws IOException {
    Files.writeString(
        project.resolve(name + ".java"),
        PROGRAM.formatted(name, statements.replace("localhost:5555", address)));
  }

  private void runExamples(String option, String libraries, String prefix) throws Exception {
    assertThat(Host.run(java(option, libraries, prefix + "Publisher"))).contains("durable: ");
    assertThat(Host.run(java(option, libraries, prefix + "Forgetful")))
        .contains("Queue missing: publishing a message failed", "does not exist");
    Path output = project.resolve("worker.log");
    Process worker = start(java(option, libraries, prefix + "Worker"), output);
    try {
      await(worker, output, text -> text.lines().filter("forgotten"::equals).count() == 1_001);
      assertThat(output).content().contains("hello");
      worker.destroy();
      worker.waitFor();
    } finally {
      worker.destroyForcibly();
    }
    assertThat(output).content().doesNotContain("WARN vez", "Exception");
  }

  private ProcessBuilder java(String option, String libraries, String main) {
    List<String> arguments = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
    for (String proxy : List.of("http.proxy", "https.proxy")) {
      arguments.addAll(List.of("-D" + proxy + "Host=127.0.0.1", "-D" + proxy + "Port=1"));
    }
    arguments.addAll(List.of("-Dhttp.nonProxyHosts=", option, libraries, main));
    return tool("java", arguments.toArray(String[]::new)).directory(project.toFile());
  }

  private static List<Path> libraries(String protobuf) throws IOException {
    List<Path> jars = new ArrayList<>(files(LIB, DEPENDENCIES));
    jars.addAll(files(Artifacts.file("protobuf"), "protobuf-java-" + protobuf + ".*"));
    jars.addAll(
        files(shared.resolve("central"), "vez-(client|protos).*(?<!-sources|-javadoc)\\.jar"));
    return jars;
  }

  private static List<Path> files(Path folder, String name) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(file -> file.getFileName().toString().matches(name)).sorted().toList();
    }
  }

  private static String path(List<Path> jars) {
    return jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  private static void extract(Path archive, Path folder) throws IOException {
    Files.createDirectories(folder);
    Host.run(tool("jar", "--extract", "--file=" + archive).directory(folder.toFile()));
  }

  private static ProcessBuilder vez(String... arguments) {
    ProcessBuilder vez =
        tool("java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-cp", LIB + "/*", "dev.vez.cli.Vez");
    vez.command().addAll(List.of(arguments));
    vez.environment().put("VEZ_ADDR", address);
    return vez;
  }

  private static ProcessBuilder tool(String name, String... arguments) {
    ProcessBuilder tool =
        new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", name).toString());
    tool.command().addAll(List.of(arguments));
    return tool;
  }

  private static Process start(ProcessBuilder program, Path output) throws IOException {
    return program.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  private static void await(Process process, Path output, Predicate<String> condition)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
    while (!condition.test(Files.readString(output))) {
      assertThat(process.isAlive() && System.nanoTime() < end)
          .as(Files.readString(output))
          .isTrue();
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }
}
