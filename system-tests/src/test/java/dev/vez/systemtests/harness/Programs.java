package dev.vez.systemtests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.cli.DemoNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Builds the command line of a broker process, and runs small tools. */
public final class Programs {

  private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

  /** A smaller archive is from a process that failed to start. It has almost no classes. */
  private static final long ARCHIVE_BYTES_MIN = 10_000_000;

  private static final Map<String, Boolean> PYTHON_MODULES = new ConcurrentHashMap<>();

  private Programs() {}

  /** Whether a program with this name is on the {@code PATH}. */
  public static boolean isInstalled(String program) {
    return find(program).isPresent();
  }

  /** Returns the first program with this name on the {@code PATH}. */
  public static Optional<Path> find(String program) {
    return Pattern.compile(File.pathSeparator, Pattern.LITERAL)
        .splitAsStream(System.getenv("PATH"))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /**
   * Skips the current test unless the program is on the {@code PATH}. This fails {@code .ci/run}.
   */
  public static void assumeInstalled(String program) {
    assumeTrue(isInstalled(program), "requires " + program);
  }

  /** Whether the {@code python3} on the {@code PATH} can import this top-level module. */
  public static boolean hasPythonModule(String module) {
    return PYTHON_MODULES.computeIfAbsent(module, Programs::findPythonModule);
  }

  private static boolean findPythonModule(String module) {
    String check =
        "import importlib.util, sys; sys.exit(not importlib.util.find_spec(sys.argv[1]))";
    try {
      return new ProcessBuilder("python3", "-c", check, module).start().onExit().join().exitValue()
          == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  /**
   * Skips the current test unless {@code python3} has these modules. This fails {@code .ci/run}.
   */
  public static void assumePythonModules(String... modules) {
    for (String module : modules) {
      assumeTrue(hasPythonModule(module), "requires python3 with " + module);
    }
  }

  /**
   * Returns the start of a command that runs Vez, to which the arguments of Vez must be added. It
   * uses the packaged application in integration tests, otherwise the class path of the test. The
   * process ends with this one.
   *
   * @param isInCluster nodes of a cluster need many more classes
   */
  public static List<String> vez(boolean isInCluster, List<String> jvmFlags) {
    return vez(Release.CURRENT, isInCluster, jvmFlags);
  }

  private static List<String> vez(Release release, boolean isInCluster, List<String> jvmFlags) {
    List<String> command = new ArrayList<>(java());
    // The first process that stops stores the loaded classes, with which all later ones start.
    command.add("-XX:+AutoCreateSharedArchive");
    boolean isTrained = isInCluster || release == Release.BASELINE;
    Path archive = Path.of("target", release + (isTrained ? "-node.jsa" : "-standalone.jsa"));
    if (isTrained && !Files.exists(archive) && release.classPath().endsWith(".jar")) {
      train(release, archive);
    }
    if (archive.toFile().length() < ARCHIVE_BYTES_MIN) {
      archive.toFile().delete();
    }
    command.add("-XX:SharedArchiveFile=" + archive.toAbsolutePath());
    command.add("-Xlog:cds*=off");
    command.add("-Xlog:aot*=off");
    command.addAll(jvmFlags);
    command.add("-cp");
    command.add(release.classPath());
    command.add(DemoNode.class.getName());
    return command;
  }

  /**
   * Creates a class archive for processes that tests mostly kill, and that so never store one. Only
   * the first caller of all test JVMs does this; the others start without it.
   */
  private static void train(Release release, Path archive) {
    Path folder = Path.of(archive + ".training").toAbsolutePath();
    if (!folder.toFile().mkdir()) {
      return;
    }
    Path trained = Path.of(archive + ".new").toAbsolutePath();
    List<String> command = new ArrayList<>(java());
    command.addAll(
        List.of(
            "-XX:+UseSerialGC",
            "-XX:ArchiveClassesAtExit=" + trained,
            "-cp",
            release.classPath(),
            "dev.vez.cli.StartUpTraining",
            folder.toString()));
    try {
      Process training =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(Path.of(archive + ".log").toFile())
              .start();
      training.onExit().completeOnTimeout(training, 2, TimeUnit.MINUTES).join().destroyForcibly();
      Files.move(trained, archive, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      System.out.println("Brokers start more slowly, because the training run failed: " + e);
    }
  }

  /** Returns the start of a command that runs a JVM. */
  static List<String> java() {
    return List.of(
        JAVA_HOME.resolve("bin/java").toString(),
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-XX:-UsePerfData",
        // Most processes end before C2 would pay.
        "-XX:TieredStopAtLevel=1");
  }

  /** Returns the command for a broker process. */
  static List<String> server(BrokerSpec spec, Path config) {
    List<String> flags = new ArrayList<>();
    flags.add("-XX:+ExitOnOutOfMemoryError");
    flags.add("-XX:+ExplicitGCInvokesConcurrent");
    flags.add("-XX:ErrorFile=" + spec.folder().resolve("hs_err_%p.txt"));
    flags.addAll(spec.jvmFlags());
    List<String> command =
        vez(spec.release(), spec.settings().containsKey("cluster.enabled"), flags);
    command.add("server");
    command.add("--config");
    command.add(config.toString());
    command.add("--data-dir");
    command.add(spec.dataFolder().toString());
    command.addAll(spec.options());
    return command;
  }

  /** Writes a configuration file. */
  static String toml(Map<String, String> settings) {
    StringBuilder text = new StringBuilder();
    settings.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(e -> text.append(e.getKey()).append(" = ").append(e.getValue()).append('\n'));
    return text.toString();
  }

  /** Runs a program and returns its output. Throws an exception if the program fails. */
  static String run(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      try (InputStream out = process.getInputStream()) {
        process.getOutputStream().close();
        String text = new String(out.readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
          throw new IllegalStateException(command + " failed: " + text);
        }
        return text;
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot run " + command, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while running " + command, e);
    }
  }

  static String application() {
    try {
      Path code =
          Path.of(DemoNode.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isRegularFile(code)) {
        return code.toString();
      }
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
    return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
  }
}
