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
 * clients of Java, Python and Node.js, the starter for Spring Boot, the broker ({@link
 * ServerPackages}), a Homebrew formula, and the checksums of all packages. With {@code
 * -DwheelsOnly=true}, only the two wheels.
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
    Packages packages = of(args);
    var server = new ServerPackages(packages, ServerPackages.Platform.current());
    packages.packPython();
    if (Boolean.getBoolean("wheelsOnly")) {
      server.packPython(server.install());
      return;
    }
    server.build();
    packages.bundleForMavenCentral(Path.of(args[5]), server);
    packages.packTarball(packages.root.resolve("clients/node"));
    packages.writeFormula(args[4]);
    packages.writeChecksums();
  }

  /** Reads the arguments {@code ROOT TARGET VERSION TIME}. */
  static Packages of(String[] args) throws IOException {
    return new Packages(
        Path.of(args[0]).toRealPath(), Path.of(args[1]).toRealPath(), args[2], args[3]);
  }

  private void bundleForMavenCentral(Path jspecify, ServerPackages server)
      throws IOException, NoSuchAlgorithmException {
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
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  "-quiet",
                  "-notimestamp",
                  "-Xdoclint:none",
                  "--class-path=" + libraries,
                  "--source-path=" + sources,
                  "-d",
                  pages.toString()));
      // The client's subpackages are internal.
      arguments.addAll(
          module.equals("client") ? List.of("dev.vez.client") : List.of("-subpackages", "dev.vez"));
      run("javadoc", arguments.toArray(String[]::new));
      jar(artifact(repository, name, "-javadoc.jar"), pages);
    }
    server.addSelector(repository);
    bundle(repository, "vez-" + version + "-maven-central.zip");
  }

  /** Packs a Maven repository. Maven Central accepts the bundle once its files are signed. */
  void bundle(Path repository, String name) throws IOException, NoSuchAlgorithmException {
    for (Path file : files(repository)) {
      for (String algorithm : List.of("MD5", "SHA-1")) {
        String suffix = "." + algorithm.replace("-", "").toLowerCase(Locale.ROOT);
        Files.writeString(Path.of(file + suffix), hash(file, algorithm));
      }
    }
    jar(target.resolve(name), repository);
  }

  Path artifact(Path repository, String name, String suffix) throws IOException {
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
    packWheel(copy);
  }

  void packWheel(Path project) throws IOException, InterruptedException {
    execute(
        "python3",
        "-m",
        "pip",
        "wheel",
        "--quiet",
        "--no-deps",
        "--wheel-dir=" + target,
        project.toString());
  }

  void packTarball(Path project) throws IOException, InterruptedException {
    execute("npm", "pack", "--silent", "--pack-destination=" + target, project.toString());
  }

  private void writeFormula(String url) throws IOException, NoSuchAlgorithmException {
    String archive = "vez-" + version + ".tar.gz";
    Files.writeString(
        target.resolve("vez.rb"),
        Files.readString(root.resolve("dist/src/main/homebrew/vez.rb"))
            .replace("@URL@", url + "/" + archive)
            .replace("@VERSION@", version)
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

  void jar(Path file, Path content) {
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

  static void execute(String... command) throws IOException, InterruptedException {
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
  Path empty(String name) throws IOException {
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

  static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }
}
