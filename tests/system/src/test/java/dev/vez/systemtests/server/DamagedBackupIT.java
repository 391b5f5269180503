package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.assertDoesNotStart;
import static dev.vez.systemtests.server.BackupSteps.assertHasJobs;
import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.createBackup;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.filesIn;
import static dev.vez.systemtests.server.BackupSteps.flipBit;
import static dev.vez.systemtests.server.BackupSteps.largestTableIn;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.startWithJobs;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code verify} and {@code restore} agree on damage, and a damaged backup blocks no other. */
final class DamagedBackupIT {

  private static final int JOBS = 10;

  @RegisterExtension static final Brokers brokers = new Brokers();
  private static Broker broker;
  private static String older;
  private static String newer;

  @TempDir private Path folder;
  private Path backups;
  private Path data;

  /** Something that happens to the newer of two backups, and how the commands describe it. */
  record Damage(String name, Change change, String problem) {
    @Override
    public String toString() {
      return name;
    }
  }

  interface Change {
    void apply(Path manifest) throws Exception;
  }

  @BeforeAll
  static void createTwoBackups() {
    broker = startWithJobs(brokers.create(), JOBS);
    older = backUp(broker, brokers.folder().resolve("backups"));
    newer = backUp(broker, brokers.folder().resolve("backups"));
  }

  @BeforeEach
  void copyThem() throws IOException {
    backups = Files.createDirectory(folder.resolve("backups"));
    data = folder.resolve("data");
    for (Path file : filesIn(brokers.folder().resolve("backups"))) {
      Files.copy(file, backups.resolve(file.getFileName()));
    }
  }

  static Stream<Damage> damages() {
    String changed = "truncated or has been modified";
    String invalid = "invalid line";
    return Stream.of(
        new Damage("empty manifest", edit(_ -> ""), changed),
        new Damage("end after a line", edit(text -> text.split("(?m)^file ", -1)[0]), changed),
        new Damage("end in a line", edit(text -> text.substring(0, text.length() - 99)), changed),
        new Damage("removed line", edit(text -> text.replaceFirst("file .*sst\n", "")), changed),
        new Damage("edited line", edit(text -> text.replace("digest ", "digest 0")), changed),
        new Damage("appended line", edit(text -> text + "x\n"), changed),
        new Damage(
            "copy of another manifest",
            manifest ->
                Files.write(
                    manifest, Files.readAllBytes(manifest.resolveSibling(older + ".manifest"))),
            "belongs to backup " + older),
        new Damage("later format", forge("vez backup 3", "vez backup 4"), "another version"),
        new Damage(
            "later machine version",
            forge("machine-version .*", "machine-version 99"),
            "with machine version 99, but"),
        new Damage("relative path", forge("-OPTIONS-\\d+", "-../../../victim"), invalid),
        new Damage("absolute path", forge("-OPTIONS-\\d+", "-/victim"), invalid),
        new Damage("path out of the target", forge(" (\\d+-CURRENT)", " ../backups/$1"), invalid),
        new Damage("duplicate line", forge("file .*CURRENT\n", "$0$0"), "lists CURRENT twice"),
        new Damage("no files", forge("(file .*\n)+", ""), "does not list"),
        new Damage("wrong size", forge(" \\d+( \\d+-CURRENT)", " 1$1"), "CURRENT is damaged"),
        new Damage("missing file", manifest -> Files.delete(ownFile(manifest)), "is missing"),
        new Damage("flipped bit", manifest -> flipBit(ownFile(manifest)), "is damaged"),
        new Damage("empty file", m -> Files.write(ownFile(m), new byte[0]), "is damaged"),
        new Damage("dangling link", m -> link(ownFile(m), "nowhere"), "is missing"),
        new Damage("link to a device", m -> link(ownFile(m), "/dev/zero"), "not a regular file"),
        new Damage("manifest is a folder", manifest -> link(manifest, "."), "not a regular file"));
  }

  @ParameterizedTest
  @MethodSource("damages")
  void shouldRejectADamagedBackup(Damage damage) throws Exception {
    damage.change().apply(backups.resolve(newer + ".manifest"));

    assertThat(errorOf(vez("backup", "verify", backups)))
        .contains("1 of 2 backups", "  " + newer + ": ", damage.problem())
        .contains("The latest intact backup: " + older);
    assertThat(errorOf(restore(backups, data))).contains(newer, damage.problem(), "--backup");
    assertDoesNotStart(data);
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder("backups", "data");

    assertThat(vez("backup", "list", backups).out()).contains(older);
    outputOf(vez("backup", "delete", backups, newer));
    assertThat(outputOf(vez("backup", "verify", backups))).isEqualTo("1 backup is intact\n");
  }

  @Test
  void shouldUseTheOtherBackupsWhileAManifestIsUnreadable() throws IOException {
    Path manifest = backups.resolve(newer + ".manifest");
    byte[] intact = Files.readAllBytes(manifest);
    Files.writeString(manifest, "");

    Invocation listed = vez("backup", "list", backups);
    assertThat(listed.code()).isZero();
    assertThat(listed.err()).startsWith("Warning: backup " + newer + " cannot be restored");
    errorOf(restore(backups, data));
    outputOf(vez("backup", "restore", backups, "--data-dir", data, "--backup", older));
    assertHasJobs(data, JOBS);
    for (String id : List.of(older, backUp(broker, backups))) {
      Invocation deleted = vez("backup", "delete", backups, id);
      assertThat(deleted.code()).isZero();
      assertThat(deleted.err()).contains("no disk space was freed", newer);
    }

    Files.write(manifest, intact);
    assertThat(outputOf(vez("backup", "verify", backups))).isEqualTo("1 backup is intact\n");
  }

  @Test
  void shouldReplaceADamagedFileInsteadOfSharingIt() throws IOException {
    Path table = largestTableIn(backups);
    flipBit(table);
    outputOf(broker.invoke("backup", "create", backups, "--quick"));
    assertThat(errorOf(vez("backup", "verify", backups)))
        .contains("3 of 3 backups", older, newer, table.getFileName() + " is damaged")
        .contains("run \"vez backup create\"");

    Invocation created = createBackup(broker, backups);

    assertThat(created.code()).isZero();
    assertThat(created.err()).contains(table.getFileName() + " is damaged; copying it again");
    assertThat(outputOf(vez("backup", "verify", backups))).isEqualTo("4 backups are intact\n");
  }

  @Test
  void shouldNotTrustWhatAnInterruptedBackupHasLeft() throws IOException {
    Files.delete(backups.resolve(older + ".manifest"));
    Files.delete(backups.resolve(newer + ".manifest"));
    Path table = largestTableIn(backups);
    flipBit(table);
    Path victim = Files.writeString(folder.resolve("victim"), "unchanged");
    Files.createSymbolicLink(Path.of(table + ".part"), victim);

    backUp(broker, backups);

    outputOf(restore(backups, data));
    assertThat(victim).hasContent("unchanged");
  }

  @Test
  void shouldRejectATargetWithoutBackups() throws IOException {
    Path unmounted = Files.createDirectory(folder.resolve("mount"));
    for (Path target : List.of(folder.resolve("misspelt"), unmounted, largestTableIn(backups))) {
      for (Invocation run :
          List.of(
              vez("backup", "verify", target),
              vez("backup", "list", target),
              restore(target, data))) {
        assertThat(errorOf(run))
            .contains(target.toString())
            .containsAnyOf("there is no backup in", "is not a folder");
      }
      assertDoesNotStart(data);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "s3:/bucket/vez", "s3:bucket", "s3//bucket", "S3://bucket"})
  void shouldNotTakeAMistakeForAFolder(String target) {
    assertThat(errorOf(vez("backup", "list", target)))
        .contains("the target must be a folder or s3://BUCKET/PREFIX, but is \"" + target + "\"");
  }

  @Test
  void shouldNotRestoreAnOlderBackupThatIsDatedInTheFuture() throws Exception {
    String future = "2999" + older.substring(4);
    Path manifest = backups.resolve(future + ".manifest");
    Files.move(backups.resolve(older + ".manifest"), manifest);
    forge("name .*", "name " + future).apply(manifest);

    Invocation created = createBackup(broker, backups);

    assertThat(created.code()).isZero();
    assertThat(created.err()).contains(future + " is dated later", "clock");
    assertThat(errorOf(vez("backup", "restore", backups, "--data-dir", data)))
        .contains(future + " has the latest date", "--backup");
  }

  private static Change edit(UnaryOperator<String> edit) {
    return manifest -> Files.writeString(manifest, edit.apply(Files.readString(manifest)));
  }

  /** Edits a manifest and corrects its checksum, as an attacker would. */
  private static Change forge(String pattern, String replacement) {
    return manifest -> {
      String text =
          Files.readString(manifest)
              .replaceFirst("sha256 .*\n", "")
              .replaceFirst(pattern, replacement);
      byte[] checksum = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
      Files.writeString(manifest, text + "sha256 " + HexFormat.of().formatHex(checksum) + "\n");
    };
  }

  /** Returns a file that no other backup shares. */
  private static Path ownFile(Path manifest) throws IOException {
    return manifest.resolveSibling(
        Files.readString(manifest).replaceFirst("(?s).* (\\d+-MANIFEST-\\d+)\n.*", "$1"));
  }

  private static void link(Path file, String to) throws IOException {
    Files.delete(file);
    Files.createSymbolicLink(file, Path.of(to));
  }
}
