import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Completes the folder of the release archive: {@code Distribution FOLDER TIME}. The folder already
 * contains the launcher and all jars. This program copies the jars for the archive without a Java
 * runtime, removes the native libraries of other platforms, links a Java runtime and trains the
 * start-up caches with it.
 *
 * <p>It runs in source form on the JDK of the toolchain, because the runtime is made of that JDK.
 */
final class Distribution {

  /** What the jars use, and jdk.jcmd and jdk.jfr for diagnosis. */
  private static final String MODULES =
      "java.logging,java.management,java.naming,java.rmi,java.sql,java.xml,"
          + "jdk.httpserver,jdk.jcmd,jdk.jfr,jdk.management,jdk.net,jdk.unsupported";

  private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|jnilib|dylib)");

  /** Those for Linux and macOS, on x86-64 and ARM. */
  private static final Pattern COMMON =
      Pattern.compile(
          ".*(linux|epoll|darwin|osx|macos|kqueue)[-_]?(64|x86[-_]64|aarch_?64|arm64)(/.*)?"
              + "\\.(so|jnilib)");

  static final Pattern LINUX_X86_64 =
      Pattern.compile(".*(linux64|linux_x86_64|epoll_x86_64|linux-x86-64/.*)\\.so");
  private static final String ROCKSDB = "librocksdbjni-linux64.so";
  private static final long TRAINING_MINUTES = 10;

  private final Path root;
  private final Path lib;
  private final Path java;
  private final FileTime time;

  private Distribution(Path root, FileTime time) {
    this.root = root;
    lib = root.resolve("lib");
    java = root.resolve("java");
    this.time = time;
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    var distribution =
        new Distribution(Path.of(args[0]).toAbsolutePath(), FileTime.from(Instant.parse(args[1])));
    linkRuntime(distribution.java, "zip-6");
    distribution.copyJars();
    removeLibraries(distribution.lib, LINUX_X86_64);
    distribution.setTimes();
    distribution.train();
    distribution.setTimes();
    distribution.copySystemLibraries();
  }

  /** Links a runtime from this JDK into the folder {@code java}. */
  static void linkRuntime(Path java, String compression) throws IOException {
    delete(java);
    int status =
        ToolProvider.findFirst("jlink")
            .orElseThrow()
            .run(
                System.out,
                System.err,
                "--add-modules=" + MODULES,
                "--strip-java-debug-attributes",
                "--no-header-files",
                "--no-man-pages",
                "--compress=" + compression,
                "--output=" + java);
    if (status != 0) {
      throw new IOException("jlink failed with status " + status);
    }
  }

  /** Copies the jars to the folder {@code jars}, with the native libraries of common platforms. */
  private void copyJars() throws IOException {
    Path jars = root.resolveSibling("jars");
    delete(jars);
    Files.createDirectories(jars);
    for (Path jar : list(lib, ".jar")) {
      Files.copy(jar, jars.resolve(jar.getFileName()));
    }
    removeLibraries(jars, COMMON);
  }

  /** Removes native libraries of other platforms from jars: half of their size. */
  static void removeLibraries(Path folder, Pattern keep) throws IOException {
    for (Path jar : list(folder, ".jar")) {
      try (FileSystem files = FileSystems.newFileSystem(jar)) {
        for (Path file : list(files.getPath("/"), "")) {
          if (NATIVE.matcher(file.toString()).matches()
              && !keep.matcher(file.toString()).matches()) {
            Files.delete(file);
          }
        }
      }
    }
  }

  /**
   * Copies the libraries of this system that the runtime needs, for the container image. The image
   * contains nothing else of an operating system.
   */
  private void copySystemLibraries() throws IOException, InterruptedException {
    Path system = root.resolveSibling("image");
    delete(system);
    for (String folder : List.of("data", "tmp")) {
      Files.createDirectories(system.resolve(folder));
    }
    List<String> command = new ArrayList<>(List.of("ldd", java.resolve("bin/java").toString()));
    list(java, ".so").forEach(file -> command.add(file.toString()));
    Path rocksdb = system.resolve("tmp").resolve(ROCKSDB);
    for (Path jar : list(lib, ".jar")) {
      try (FileSystem files = FileSystems.newFileSystem(jar)) {
        if (Files.exists(files.getPath("/", ROCKSDB))) {
          Files.copy(files.getPath("/", ROCKSDB), rocksdb);
          command.add(rocksdb.toString());
        }
      }
    }
    Process ldd =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(ldd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (ldd.waitFor() != 0) {
      throw new IOException("ldd failed: " + output);
    }
    Files.delete(rocksdb);
    // Lines look like "libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x0...)".
    for (MatchResult library :
        Pattern.compile("(/\\S+) \\(0x").matcher(output).results().toList()) {
      Path file = Path.of(library.group(1));
      Path copy = system.resolve(Path.of("/").relativize(file));
      if (!file.startsWith(java) && !Files.exists(copy)) {
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
  }

  /**
   * Gives all files the time that they will have once unpacked: Java ignores a start-up cache if a
   * jar has another time than during the training.
   */
  private void setTimes() throws IOException {
    for (Path file : list(root, "")) {
      Files.setLastModifiedTime(file, time);
    }
  }

  private void train() throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("vez-training");
    // Fails, since nobody listens on port 1, but only after it has loaded what commands need.
    train("client", "-XX:+UseSerialGC", "dev.vez.cli.Vez", "queue", "list", "--addr=127.0.0.1:1");
    train("server", "-XX:+UseG1GC", "dev.vez.cli.StartUpTraining", folder.toString());
    delete(folder);
  }

  /** Runs Java with the options and the class path of the launcher. */
  private void train(String kind, String collector, String... main)
      throws IOException, InterruptedException {
    Path cache = lib.resolve(kind + ".aot");
    Files.deleteIfExists(cache);
    List<String> command = new ArrayList<>();
    command.add(java.resolve("bin/java").toString());
    command.add("@" + lib.resolve(kind + ".options"));
    command.add(collector);
    command.add("-XX:AOTCacheOutput=" + cache);
    command.add("-cp");
    command.add(lib.resolve("vez-cli.jar").toString());
    command.addAll(List.of(main));
    ProcessBuilder builder = new ProcessBuilder(command);
    // The settings of the user do not concern the training.
    builder.environment().keySet().removeIf(name -> name.startsWith("VEZ_"));
    Path log = root.resolveSibling("training-" + kind + ".log");
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (!process.waitFor(TRAINING_MINUTES, TimeUnit.MINUTES)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
    }
    Files.deleteIfExists(lib.resolve(kind + ".aot.config"));
    if (!Files.exists(cache)) {
      throw new IOException("Java has created no start-up cache; see " + log);
    }
  }

  /** Returns all files below a folder whose names have the given end. */
  private static List<Path> list(Path folder, String end) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(file -> Files.isRegularFile(file) && file.toString().endsWith(end))
          .toList();
    }
  }

  private static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
