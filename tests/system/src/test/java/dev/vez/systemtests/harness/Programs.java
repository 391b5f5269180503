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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Builds the command line of a broker process, and runs small tools. */
public final class Programs {

  private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

  /** The CDS archive that the build has trained before the tests; empty if there is none. */
  private static final String TRAINED_ARCHIVE = System.getProperty("vez.cds.archive", "");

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
   */
  public static List<String> vez(List<String> jvmFlags) {
    return vez(Release.CURRENT, jvmFlags);
  }

  private static List<String> vez(Release release, List<String> jvmFlags) {
    List<String> command = java(release);
    if (release == Release.CURRENT && TRAINED_ARCHIVE.isEmpty()) {
      // The first broker to exit writes a CDS archive, which later ones reuse.
      File archive = new File("target", "broker.jsa");
      if (archive.length() < ARCHIVE_BYTES_MIN) {
        archive.delete();
      }
      command.add("-XX:+AutoCreateSharedArchive");
      command.add("-XX:SharedArchiveFile=" + archive.getAbsolutePath());
    }
    command.addAll(jvmFlags);
    command.addAll(List.of("-cp", release.classPath(), DemoNode.class.getName()));
    return command;
  }

  /** Returns a mutable command line that runs {@code main} with the release's Java client. */
  public static List<String> client(Release release, Class<?> main) {
    List<String> command = java(release);
    String classPath = release.classPath() + File.pathSeparator + testClassPath();
    command.addAll(List.of("-XX:+UseSerialGC", "-Xmx128m", "-cp", classPath, main.getName()));
    return command;
  }

  /**
   * Returns the {@code java} executable and the common JVM options, as a mutable list. The JVM only
   * uses the CDS archive if {@link Release#classPath} comes first on the class path.
   */
  static List<String> java(Release release) {
    List<String> command =
        new ArrayList<>(
            List.of(
                JAVA_HOME.resolve("bin/java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:-UsePerfData",
                "-Xlog:cds*=off",
                "-Xlog:aot*=off",
                // Most processes end before C2 would pay.
                "-XX:TieredStopAtLevel=1"));
    if (release == Release.CURRENT && !TRAINED_ARCHIVE.isEmpty()) {
      command.add("-XX:SharedArchiveFile=" + TRAINED_ARCHIVE);
    }
    return command;
  }

  /** Returns the mutable command line of a broker process. */
  static List<String> server(Release release, List<String> jvmFlags, Path dataFolder) {
    List<String> flags = new ArrayList<>(List.of("-XX:+ExitOnOutOfMemoryError"));
    flags.add("-XX:+ExplicitGCInvokesConcurrent");
    flags.addAll(jvmFlags);
    List<String> command = vez(release, flags);
    command.addAll(List.of("server", "--data-dir", dataFolder.toString()));
    return command;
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
    return testClassPath();
  }

  private static String testClassPath() {
    return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
  }
}
