import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Builds {@code vez-server} for PyPI, npm and Maven Central: {@code ServerPackages ROOT TARGET
 * VERSION TIME}. Each package contains the jars of {@code TARGET/vez-VERSION.tar.gz} and a runtime
 * that is linked from this JDK, so it is for the platform of this machine. Needs no Maven.
 */
record ServerPackages(Packages packages, Platform platform) {

  /**
   * A supported platform.
   *
   * @param os the operating system, as npm names it
   * @param cpu the processor, as npm names it
   * @param wheelTag the platform tag of the wheel (PEP 425, PEP 600), with a placeholder for
   *     glibc's minor version
   * @param libraries matches the native libraries in jars that the platform needs
   */
  record Platform(String os, String cpu, String wheelTag, String libraries) {

    static Platform current() {
      String name = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
      return switch (name) {
        case "Linux on amd64" ->
            new Platform(
                "linux", "x64", "manylinux_2_%d_x86_64", Distribution.LINUX_X86_64.pattern());
        case "Linux on aarch64" ->
            new Platform(
                "linux",
                "arm64",
                "manylinux_2_%d_aarch64",
                ".*(linux|epoll)[-_]aarch_?64(/.*)?\\.so");
        case "Mac OS X on aarch64" ->
            new Platform(
                "darwin", "arm64", "macosx_13_0_arm64", ".*(aarch_?64|arm64)(/.*)?\\.jnilib");
        default -> throw new IllegalStateException("vez-server does not support " + name);
      };
    }

    String name() {
      return os + "-" + cpu;
    }
  }

  /** RocksDB needs the C++ library of distributions with glibc 2.28 (Debian 10, RHEL 8). */
  private static final int GLIBC_MINOR_MIN = 28;

  private static final Pattern GLIBC_VERSION = Pattern.compile("\0GLIBC_2\\.(\\d+)");

  /** PyPI rejects larger files. */
  private static final long WHEEL_BYTES_MAX = 100_000_000;

  public static void main(String[] args)
      throws IOException, InterruptedException, NoSuchAlgorithmException {
    new ServerPackages(Packages.of(args), Platform.current()).build();
  }

  void build() throws IOException, InterruptedException, NoSuchAlgorithmException {
    Path home = install();
    packPython(home);
    packNode(home);
    packMaven(home);
  }

  /** Returns a folder with the launcher, the jars, the licenses and a Java runtime. */
  Path install() throws IOException, InterruptedException {
    String name = "vez-" + packages.version();
    Path home = packages.empty("server/home");
    List<String> tar = new ArrayList<>(List.of("tar", "-xzf", target(name + ".tar.gz")));
    tar.addAll(List.of("-C", home.toString(), "--strip-components=1"));
    for (String part : List.of("bin", "lib", "LICENSE", "THIRD-PARTY.txt", "sbom.cdx.json")) {
      tar.add(name + "/" + part);
    }
    Packages.execute(tar.toArray(String[]::new));
    Distribution.removeLibraries(home.resolve("lib"), Pattern.compile(platform.libraries()));
    // Without compression of their own, jars and runtime make a package that is a sixth smaller.
    for (Path file : Packages.files(home.resolve("lib"))) {
      if (file.toString().endsWith(".jar")) {
        decompress(file);
      }
    }
    Distribution.linkRuntime(home.resolve("java"), "zip-0");
    new ClassArchives(home).create();
    return home;
  }

  private static void decompress(Path jar) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var source = new ZipFile(jar.toFile());
        var copy = new ZipOutputStream(bytes)) {
      copy.setLevel(Deflater.NO_COMPRESSION);
      for (ZipEntry entry : Collections.list(source.entries())) {
        copy.putNextEntry(entry);
        source.getInputStream(entry).transferTo(copy);
      }
    }
    Files.write(jar, bytes.toByteArray());
  }

  /** Returns the minor version of glibc that the native files in a folder and its jars need. */
  private static int glibcMinor(Path folder) throws IOException {
    int minor = GLIBC_MINOR_MIN;
    for (Path file : Packages.files(folder)) {
      if (file.toString().endsWith(".jar")) {
        try (FileSystem jar = FileSystems.newFileSystem(file)) {
          minor = Math.max(minor, glibcMinor(jar.getPath("/")));
        }
      } else if (file.toString().matches(".*(\\.so|/java/bin/\\w+|/jspawnhelper)")) {
        var version = GLIBC_VERSION.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        while (version.find()) {
          minor = Math.max(minor, Integer.parseInt(version.group(1)));
        }
      }
    }
    return minor;
  }

  void packPython(Path home) throws IOException, InterruptedException {
    Path folder = template("python");
    String tag = platform.wheelTag().formatted(glibcMinor(home));
    Files.writeString(folder.resolve("setup.cfg"), "[bdist_wheel]\nplat_name = " + tag + "\n");
    copy(home, folder.resolve("vez_server/home"));
    packages.packWheel(folder);
    try (var wheels = Files.newDirectoryStream(packages.target(), "vez_server-*.whl")) {
      for (Path wheel : wheels) {
        if (Files.size(wheel) > WHEEL_BYTES_MAX) {
          throw new IllegalStateException(wheel + " is too large for PyPI");
        }
      }
    }
  }

  private void packNode(Path home) throws IOException, InterruptedException {
    packages.packTarball(template("node"));
    Path folder = template("node-platform");
    copy(home, folder.resolve("home"));
    packages.packTarball(folder);
  }

  /** Writes a bundle for Maven Central with the artifact of this platform. */
  private void packMaven(Path home) throws IOException, NoSuchAlgorithmException {
    Path repository = packages.empty("server/central");
    Path content = packages.empty("server/jar");
    copy(home, content.resolve("dev/vez/server/" + platform.name()));
    String name = "vez-server-" + platform.name();
    addArtifact(repository, name, "platform.xml", content);
    packages.bundle(repository, name + "-" + packages.version() + "-bundle.zip");
  }

  /** Adds the artifact {@code vez-server}, which depends on that of the user's platform. */
  void addSelector(Path repository) throws IOException {
    addArtifact(repository, "vez-server", "server.xml", template("maven"));
  }

  private void addArtifact(Path repository, String name, String pom, Path content)
      throws IOException {
    Path templates = template("maven");
    Files.copy(templates.resolve(pom), packages.artifact(repository, name, ".pom"));
    packages.jar(packages.artifact(repository, name, ".jar"), content);
    // Maven Central requires these two, even if there is nothing to put into them.
    packages.jar(packages.artifact(repository, name, "-sources.jar"), templates);
    packages.jar(packages.artifact(repository, name, "-javadoc.jar"), templates);
  }

  /** Returns a copy of a folder of {@code dist/src/main/server}, with its placeholders filled. */
  private Path template(String name) throws IOException {
    Map<String, String> values =
        Map.of(
            "@VERSION@", packages.version(),
            "@RELEASE@", packages.version().replace("-SNAPSHOT", ""),
            "@PLATFORM@", platform.name(),
            "@OS@", platform.os(),
            "@CPU@", platform.cpu(),
            "@LIBC@", platform.os().equals("linux") ? " \"libc\": [\"glibc\"]," : "");
    Path source = packages.root().resolve("dist/src/main/server").resolve(name);
    Path folder = packages.empty("server/" + name);
    copy(source, folder);
    for (Path file : Packages.files(folder)) {
      String text = Files.readString(file);
      for (var value : values.entrySet()) {
        text = text.replace(value.getKey(), value.getValue());
      }
      Files.writeString(file, text);
    }
    Files.copy(source.resolveSibling("README.md"), folder.resolve("README.md"));
    Files.copy(packages.root().resolve("LICENSE"), folder.resolve("LICENSE"));
    return folder;
  }

  /** Copies a folder. Links are resolved, because npm accepts neither symbolic nor hard ones. */
  private static void copy(Path source, Path target) throws IOException {
    for (Path file : Packages.files(source)) {
      Path copy = target.resolve(source.relativize(file));
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  private String target(String name) {
    return packages.target().resolve(name).toString();
  }
}
