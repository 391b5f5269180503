package dev.vez.app.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.telemetry.AuditEntry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(60)
class AuditFileTest {

  @TempDir private Path folder;

  @Test
  void shouldAppendOneLineForEachEntry() throws IOException {
    Path file = folder.resolve("audit.log");
    for (int start = 1; start <= 2; start++) {
      try (AuditFile audit = open(file)) {
        audit.record(entry("first"));
        audit.record(entry("second\n"));
      }
    }

    assertThat(Files.readAllLines(file))
        .hasSize(4)
        .allMatch(line -> line.startsWith("{\"time\":\"") && line.endsWith("\"result\":\"OK\"}"));
  }

  /** The group is for programs that collect logs. */
  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void shouldCreateAFileThatOnlyItsGroupCanRead() throws IOException {
    Path file = folder.resolve("audit.log");

    open(file).close();

    assertThat(Files.getPosixFilePermissions(file))
        .isSubsetOf(PosixFilePermissions.fromString("rw-r-----"));
  }

  /** As logrotate does by default. */
  @Test
  void shouldWriteToANewFileWhenTheOldOneIsRenamed() throws IOException {
    Path file = folder.resolve("audit.log");
    Path old = folder.resolve("audit.log.1");
    try (AuditFile audit = open(file)) {
      audit.record(entry("before"));
      await(file, "before");
      Files.move(file, old);
      audit.record(entry("after"));
      await(file, "after");
    }

    assertThat(Files.readString(old)).contains("before").doesNotContain("after");
    assertThat(Files.readString(file)).doesNotContain("before");
  }

  /** Containers often have a locale without UTF-8. */
  @Test
  void shouldWriteUtf8ToStandardErrorWhateverTheLocale() throws IOException {
    PrintStream before = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, StandardCharsets.US_ASCII));
    try (AuditFile audit = new AuditFile(1, Optional.empty())) {
      audit.record(entry("caf\u00e9"));
    } finally {
      System.setErr(before);
    }

    assertThat(printed.toString(StandardCharsets.UTF_8)).contains("\"target\":\"caf\u00e9\"");
  }

  @Test
  void shouldLimitTheLengthOfNamesThatClientsChoose() throws IOException {
    Path file = folder.resolve("audit.log");
    try (AuditFile audit = open(file)) {
      audit.record(entry("x".repeat(1_000_000)));
      audit.record(
          new AuditEntry(
              "SetAcl",
              "0193",
              "/10.0.0.7:1",
              true,
              "0194",
              Collections.nCopies(200_000, "produce:a"),
              "OK"));
    }
    assertThat(Files.size(file)).isLessThan(2_000);
  }

  /** A pipe that nobody reads behaves like a disk that does not answer. */
  @Test
  void shouldLoseEntriesInsteadOfWaitingForTheDisk() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Process reader =
        new ProcessBuilder("sh", "-c", "exec sleep 60 <> \"$0\"", pipe.toString()).start();
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger(AuditFile.class);
    logger.addAppender(lines);
    logger.setLevel(Level.ERROR);
    AuditFile audit = open(pipe);
    try {
      while (lines.list.isEmpty()) {
        audit.record(entry("x".repeat(400)));
      }
      for (int i = 0; i < 100; i++) {
        audit.record(entry("x".repeat(400)));
      }
      assertThat(lines.list).singleElement().asString().contains("Dropped an audit log entry");

      try (InputStream late = Files.newInputStream(pipe)) {
        // More than the pipe holds, so the audit log continues.
        assertThat(late.readNBytes(200_000)).hasSize(200_000);
      }
    } finally {
      reader.destroy();
      audit.close();
      logger.detachAppender(lines);
      logger.setLevel(null);
    }
  }

  private static void await(Path file, String text) {
    Conditions.await(
        text + " in " + file,
        () -> {
          try {
            return Files.exists(file) && Files.readString(file).contains(text);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private static AuditFile open(Path file) throws IOException {
    return new AuditFile(1, Optional.of(file));
  }

  private static AuditEntry entry(String target) {
    return new AuditEntry(
        "DeleteQueue", "0193", "/10.0.0.7:1", true, target, List.of("a detail"), "OK");
  }
}
