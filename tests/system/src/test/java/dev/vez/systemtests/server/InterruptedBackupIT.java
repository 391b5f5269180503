package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.assertDoesNotStart;
import static dev.vez.systemtests.server.BackupSteps.assertHasJobs;
import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.filesIn;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.startWithJobs;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills {@code create}, {@code restore} and {@code salvage} at each step, and checks that they have
 * synced everything when they report success. strace sends the signals, and records the calls.
 */
@Tag("crashes")
final class InterruptedBackupIT {

  private static final int JOBS = 10;

  /** Each step of these commands begins with a new folder, or ends with a rename. */
  private static final List<String> STEPS = List.of("/^mkdir", "/^rename");

  private static final Pattern CALL = Pattern.compile("\\d+ +(f(?:data)?sync|rename|mkdir).*");
  private static final Pattern DESCRIPTOR = Pattern.compile("<(/[^>]+)>");
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"");

  /** Files without data, which need not survive a power failure. */
  private static final Pattern DISPENSABLE =
      Pattern.compile(".*/(lock|start-reserve|native/.*|LOCK|LOG.*|\\d+\\.log)");

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  private interface Attempt {
    /** Runs a command that writes to a new folder, and checks the result. */
    Invocation run(List<String> vez, Path destination) throws Exception;
  }

  @BeforeEach
  void requireStrace() throws IOException {
    Programs.assumeInstalled("strace");
    folder = folder.toRealPath();
  }

  @Test
  void shouldLeaveNoBackupIfCreateIsKilled() throws Exception {
    Broker broker = startWithJobs(brokers.create(), JOBS);
    killAtEachStep(
        (vez, backups) -> {
          Invocation run =
              Commands.run(folder, vez, "backup", "create", backups, "--addr", broker.url());
          if (run.code() != 0) {
            assertThat(errorOf(vez("backup", "verify", backups))).contains("there is no backup");
            backUp(broker, backups);
          }
          assertThat(outputOf(vez("backup", "verify", backups))).isEqualTo("1 backup is intact\n");
          assertThat(outputOf(restore(backups, Path.of(backups + "-restored"))))
              .contains("messages: " + JOBS);
          return run;
        });
  }

  @Test
  void shouldLeaveNoEmptyBrokerIfRestoreIsKilled() throws Exception {
    Path backups = folder.resolve("backups");
    backUp(startWithJobs(brokers.create(), JOBS), backups);
    killAtEachStep(
        (vez, data) -> fill(vez, data, "backup", "restore", backups, "--data-dir", data));
  }

  @Test
  void shouldLeaveNoEmptyBrokerIfSalvageIsKilled() throws Exception {
    Path old = folder.resolve("old");
    startWithJobs(brokers.at(old), JOBS).stop();
    // Extracts RocksDB's library into the old folder, so that all later runs have the same steps.
    outputOf(
        Commands.run(folder, traced(folder.resolve("trace")), "store", "check", "--data-dir", old));
    killAtEachStep(
        (vez, data) -> fill(vez, data, "store", "salvage", "--data-dir", old, "--to", data));
  }

  /** Runs a command that fills a data folder, which is then untouched, rejected or complete. */
  private Invocation fill(List<String> vez, Path data, Object... arguments) throws Exception {
    Invocation run = Commands.run(folder, vez, arguments);
    if (run.code() == 0) {
      return run;
    }
    if (!Files.exists(data.resolve("groups"))) {
      String[] written = data.toFile().list((_, name) -> !name.equals("lock"));
      if (written != null && written.length > 0) {
        assertDoesNotStart(data);
      }
      outputOf(vez(arguments));
    }
    assertHasJobs(data, JOBS);
    return run;
  }

  /** Runs a command once to learn its steps, and then kills it at each of them. */
  private void killAtEachStep(Attempt attempt) throws Exception {
    Path trace = folder.resolve("trace");
    Path complete = folder.resolve("complete");
    outputOf(attempt.run(traced(trace), complete));
    List<String> calls = Files.readAllLines(trace);
    assertSynced(calls, complete);

    for (String step : STEPS) {
      String name = step.substring(2);
      List<String> ofKind = calls.stream().filter(call -> call.contains(" " + name)).toList();
      assertThat(ofKind).isNotEmpty();
      for (int number = 1; number <= ofKind.size(); number++) {
        String call = ofKind.get(number - 1);
        // RocksDB is responsible for its temporary files, and a failed call changes nothing.
        if (!call.contains("dbtmp") && !call.contains("LOG") && !call.contains("= -1")) {
          String kill = "--inject=" + step + ":signal=KILL:when=" + number;
          Invocation run = attempt.run(traced(trace, kill), folder.resolve(name + number));
          assertThat(run.code()).as("killed at %s", call).isEqualTo(128 + 9);
        }
      }
    }
  }

  private static List<String> traced(Path trace, String... options) {
    List<String> command = new ArrayList<>(List.of("strace", "-f", "-qq", "-y", "-o", "" + trace));
    command.add("--trace=fsync,fdatasync," + String.join(",", STEPS));
    command.addAll(List.of(options));
    command.addAll(Programs.vez(List.of("-XX:-AutoCreateSharedArchive", "-XX:+UseSerialGC")));
    return command;
  }

  /** Checks that each file was synced, and each folder after it got its last new name. */
  private static void assertSynced(List<String> calls, Path destination) throws IOException {
    Set<Path> synced = new HashSet<>();
    Set<Path> unsyncedNames = new HashSet<>();
    for (String line : calls) {
      Matcher call = CALL.matcher(line);
      if (!call.matches() || line.contains("= -1")) {
        continue;
      }
      if (call.group(1).endsWith("sync")) {
        Path path = paths(DESCRIPTOR, line).getFirst();
        synced.add(path);
        unsyncedNames.removeIf(name -> path.equals(name.getParent()));
      } else {
        List<Path> paths = paths(QUOTED, line);
        rename(synced, paths.getFirst(), paths.getLast());
        rename(unsyncedNames, paths.getFirst(), paths.getLast());
        unsyncedNames.add(paths.getLast());
      }
    }
    List<Path> files =
        filesIn(destination).stream()
            .filter(file -> !DISPENSABLE.matcher(file.toString()).matches())
            .toList();
    assertThat(files).isNotEmpty().isSubsetOf(synced);
    assertThat(unsyncedNames).noneMatch(name -> files.stream().anyMatch(f -> f.startsWith(name)));
  }

  private static List<Path> paths(Pattern pattern, String line) {
    return pattern.matcher(line).results().map(each -> Path.of(each.group(1))).toList();
  }

  private static void rename(Set<Path> paths, Path from, Path to) {
    List<Path> moved = paths.stream().filter(path -> path.startsWith(from)).toList();
    paths.removeIf(path -> path.startsWith(from) || path.startsWith(to));
    moved.forEach(path -> paths.add(to.resolve(from.relativize(path))));
  }
}
