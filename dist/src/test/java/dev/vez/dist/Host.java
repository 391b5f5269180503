package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs programs in a root file system as an unprivileged user, with an environment that names no
 * JDK. Without root privileges, only the file system of this machine and the current user are
 * available.
 *
 * @param root the root file system; {@code /} is that of this machine
 * @param user user and group, as names or numbers
 * @param environment additional environment variables
 */
record Host(Path root, String user, Map<String, String> environment) {

  static final Path THIS_MACHINE = Path.of("/");
  static final String NOBODY = "65532:65532";

  /**
   * What every container has: a root that is a mount point, /proc, and /dev, without which Java
   * gathers random numbers for many seconds. The mounts disappear with the process.
   */
  private static final String MOUNT_AND_RUN =
      "mount --bind \"$0\" \"$0\" && mount -t proc proc \"$0\"/proc"
          + " && mount --rbind /dev \"$0\"/dev && exec \"$@\"";

  private static final long TIMEOUT_SECONDS = 300;

  /** Whether other root file systems can be used. */
  static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  /** Whether a program is on this machine's {@code PATH}. */
  static boolean isInstalled(String program) {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .anyMatch(each -> Files.isExecutable(Path.of(each, program)));
  }

  /** Returns a process builder for a program that runs unprivileged. */
  ProcessBuilder unprivileged(List<String> command) {
    return isRoot() ? inRoot(command, "--userspec=" + user, "--groups=") : program(command);
  }

  /** Runs a program as root until it ends, and returns its output. */
  String asRoot(String... command) {
    return run(inRoot(List.of(command)));
  }

  /** Runs a program until it ends, and returns its output. Fails if the exit code is not 0. */
  static String run(ProcessBuilder builder) {
    try {
      Process process = builder.redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).as("%s: %s", builder.command(), output).isZero();
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private ProcessBuilder inRoot(List<String> command, String... options) {
    List<String> inRoot = new ArrayList<>();
    if (!root.equals(THIS_MACHINE)) {
      inRoot.addAll(List.of("unshare", "--mount", "sh", "-c", MOUNT_AND_RUN));
      inRoot.add(root.toString());
    }
    inRoot.add("chroot");
    inRoot.addAll(List.of(options));
    inRoot.add(root.toString());
    inRoot.addAll(command);
    return program(inRoot);
  }

  private ProcessBuilder program(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
    builder.environment().putAll(environment);
    return builder;
  }
}
