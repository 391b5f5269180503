import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds what package registries get: {@code Packages ROOT TARGET VERSION TIME URL JSPECIFY}. The
 * clients of Java, Python and Node.js, the starter for Spring Boot, a Homebrew formula, and the
 * checksums of all packages.
 *
 * <p>It runs in source form on the JDK of the toolchain, because it needs its tools.
 *
 * @param root the source tree
 * @param target the folder with all packages
 * @param time the modification time of files in jars
 */
record Packages(Path root, Path target, String version, String time) {

  public static void main(String[] args)
      throws IOException, InterruptedException, NoSuchAlgorithmException {
    var packages = new Packages(Path.of(args[0]).toRealPath(), Path.of(args[1]), args[2], args[3]);
    packages.bundleForMavenCentral(Path.of(args[5]));
    packages.packPython();
    packages.packNode();
    packages.writeFormula(args[4]);
    packages.writeChecksums();
  }

  /** Maven Central accepts this bundle once its files are signed. */
  private void bundleForMavenCentral(Path jspecify) throws IOException, NoSuchAlgorithmException {
    Path repository = empty("central");
    Files.copy(root.resolve("pom.xml"), artifact(repository, "vez", ".pom"));
    String libraries =
        Stream.concat(files(target.resolve("jars")).stream(), Stream.of(jspecify))
            .map(Path::toString)
            .collect(Collectors.joining(":"));
    libraries += ":" + Files.readString(root.resolve("clients/spring-boot/target/quick/libraries"));
    for (String module : List.of("protos", "client", "spring-boot-starter")) {
      Path folder =
          root.resolve(
              switch (module) {
                case "client" -> "clients/java";
                case "spring-boot-starter" -> "clients/spring-boot";
                default -> module;
              });
      String name = "vez-" + module;
      Files.copy(folder.resolve("pom.xml"), artifact(repository, name, ".pom"));
      Files.copy(
          folder.resolve("target/quick").resolve(name + ".jar"),
          artifact(repository, name, ".jar"));

      Path sources = folder.resolve("src/main/java");
      if (!Files.exists(sources)) {
        sources = folder.resolve("target/quick/generated-sources/protobuf");
      }
      jar(artifact(repository, name, "-sources.jar"), sources);
      Path pages = empty("javadoc-" + module);
      run(
          "javadoc",
          "-quiet",
          "-notimestamp",
          "-Xdoclint:none",
          "--class-path=" + libraries,
          "--source-path=" + sources,
          "-subpackages",
          "dev.vez",
          "-d",
          pages.toString());
      jar(artifact(repository, name, "-javadoc.jar"), pages);
    }
    for (Path file : files(repository)) {
      for (String algorithm : List.of("MD5", "SHA-1")) {
        String suffix = "." + algorithm.replace("-", "").toLowerCase(Locale.ROOT);
        Files.writeString(Path.of(file + suffix), hash(file, algorithm));
      }
    }
    jar(target.resolve("vez-" + version + "-maven-central.zip"), repository);
  }

  private Path artifact(Path repository, String name, String suffix) throws IOException {
    Path folder = repository.resolve("dev/vez").resolve(name).resolve(version);
    return Files.createDirectories(folder).resolve(name + "-" + version + suffix);
  }

  /** Builds a wheel. pip leaves files in the source folder, so it gets a copy. */
  private void packPython() throws IOException, InterruptedException {
    Path copy = empty("python");
    Path source = root.resolve("clients/python");
    for (Path file : files(source)) {
      String name = source.relativize(file).toString();
      if (!name.startsWith("build/") && !name.contains(".egg-info") && !name.endsWith(".pyc")) {
        Path target = copy.resolve(name);
        Files.createDirectories(target.getParent());
        Files.copy(file, target);
      }
    }
    execute(
        "python3",
        "-m",
        "pip",
        "wheel",
        "--quiet",
        "--no-deps",
        "--wheel-dir=" + target,
        copy.toString());
  }

  private void packNode() throws IOException, InterruptedException {
    execute("npm", "pack", "--silent", "--pack-destination=" + target, root + "/clients/node");
  }

  private void writeFormula(String url) throws IOException, NoSuchAlgorithmException {
    String archive = "vez-" + version + ".tar.gz";
    Files.writeString(
        target.resolve("vez.rb"),
        Files.readString(root.resolve("dist/src/main/homebrew/vez.rb"))
            .replace("@URL@", url + "/" + archive)
            .replace("@SHA256@", hash(target.resolve(archive), "SHA-256")));
  }

  private void writeChecksums() throws IOException, NoSuchAlgorithmException {
    Path sums = target.resolve("SHA256SUMS");
    Files.deleteIfExists(sums);
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(target)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        if (file.toString().matches(".*\\.(gz|deb|tar|tgz|whl|zip|rb)")) {
          lines.add(hash(file, "SHA-256") + "  " + file.getFileName());
        }
      }
    }
    Files.write(sums, lines);
  }

  private void jar(Path file, Path content) {
    run(
        "jar",
        "--create",
        "--no-manifest",
        "--date=" + time,
        "--file=" + file,
        "-C",
        content + "",
        ".");
  }

  /** Runs a tool of the JDK. */
  private static void run(String tool, String... arguments) {
    if (ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments) != 0) {
      throw new IllegalStateException(tool + " failed");
    }
  }

  private static void execute(String... command) throws IOException, InterruptedException {
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException(String.join(" ", command) + " failed");
    }
  }

  private static String hash(Path file, String algorithm)
      throws IOException, NoSuchAlgorithmException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance(algorithm).digest(Files.readAllBytes(file)));
  }

  /** Returns an empty folder beside the packages. */
  private Path empty(String name) throws IOException {
    Path folder = target.resolve(name);
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    return Files.createDirectories(folder);
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }
}
