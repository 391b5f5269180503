import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Creates the class data sharing (CDS) archives of {@code vez-server}, which stay valid when a
 * package manager changes the file times (ADR 23). They are the runtime's default archives, so the
 * launcher needs no option for them.
 *
 * @param home the folder with the launcher, the jars and the Java runtime
 */
record ClassArchives(Path home) {

  /** The default archive with compact object headers, which only servers use. */
  private static final String SERVER_ARCHIVE = "java/lib/server/classes_coh.jsa";

  /** An arbitrary modification time, by which the jars' entries in the archive can be found. */
  private static final Instant JAR_TIME = Instant.ofEpochSecond(1_234_567_890);

  /** Position of {@code _check_time} relative to {@code _timestamp} in an AOTClassLocation. */
  private static final int CHECK_TIME_OFFSET = -16;

  private static final String ADDRESS_PREFIX = "address: ";

  void create() throws IOException, InterruptedException {
    // Only the JDK's classes: a second full archive would exceed PyPI's limit.
    Packages.execute(home + "/java/bin/java", "@" + home + "/lib/client.options", "-Xshare:dump");

    Path classes = home.resolveSibling("server.classlist");
    train(classes);
    setJarTimes(JAR_TIME);
    run(java("server", "-Xshare:dump", "-XX:SharedClassListFile=" + classes));
    disableTimeChecks();
    setJarTimes(Instant.now());
    // Fails if Java rejects the archive, for example because its layout has changed.
    run(java("server", "-Xshare:on", "-version"));
  }

  /** Lists the classes that a standalone broker loads until it has delivered a message. */
  private void train(Path classes) throws IOException, InterruptedException {
    Process server =
        java(
                "server",
                "-XX:DumpLoadedClassList=" + classes,
                "dev.vez.cli.Vez",
                "server",
                "--temporary")
            .start();
    try (BufferedReader output = server.inputReader()) {
      String address =
          output
              .lines()
              .filter(line -> line.startsWith(ADDRESS_PREFIX))
              .findFirst()
              .orElseThrow(() -> new IOException("The broker for the training run did not start"))
              .substring(ADDRESS_PREFIX.length());
      for (String command : List.of("queue create q", "publish q job", "consume q --count=1")) {
        run(java("client", ("dev.vez.cli.Vez " + command + " --addr=" + address).split(" ")));
      }
    } finally {
      server.destroy();
      server.waitFor();
    }
  }

  /**
   * Java rejects an archive if the modification time of a jar has changed, and has no option to
   * allow that. So this clears the flag for that check in each jar's entry (HotSpot's
   * aotClassLocation.hpp). Java still checks the names and sizes of the jars.
   */
  private void disableTimeChecks() throws IOException {
    Set<Long> sizes = new HashSet<>();
    for (Path jar : jars()) {
      sizes.add(Files.size(jar));
    }
    Path file = home.resolve(SERVER_ARCHIVE);
    ByteBuffer archive = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
    for (int at = 0; at + 2 * Long.BYTES <= archive.limit(); at += Long.BYTES) {
      if (archive.getLong(at) == JAR_TIME.getEpochSecond()
          && sizes.contains(archive.getLong(at + Long.BYTES))) {
        archive.put(at + CHECK_TIME_OFFSET, (byte) 0);
      }
    }
    Files.delete(file); // It is read-only.
    Files.write(file, archive.array());
  }

  private void setJarTimes(Instant time) throws IOException {
    for (Path jar : jars()) {
      Files.setLastModifiedTime(jar, FileTime.from(time));
    }
  }

  private List<Path> jars() throws IOException {
    return Packages.files(home.resolve("lib")).stream()
        .filter(file -> file.toString().endsWith(".jar"))
        .toList();
  }

  /** Prepares to run Java with the launcher's options for a client or a server. */
  private ProcessBuilder java(String kind, String... arguments) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(home + "/java/bin/java", "@" + home + "/lib/" + kind + ".options"));
    command.addAll(List.of("-XX:+UseG1GC", "-cp", home + "/lib/vez-cli.jar"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("VEZ_"));
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT);
  }

  private static void run(ProcessBuilder builder) throws IOException, InterruptedException {
    if (builder.inheritIO().start().waitFor() != 0) {
      throw new IOException(String.join(" ", builder.command()) + " failed");
    }
  }
}
