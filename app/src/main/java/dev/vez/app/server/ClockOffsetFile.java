package dev.vez.app.server;

import dev.vez.ports.runtime.ClockOffsetStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the clock offset in a file of the data folder, as a decimal number of milliseconds. */
final class ClockOffsetFile implements ClockOffsetStore {

  static final String NAME = "clock-offset";

  private static final Logger LOG = LoggerFactory.getLogger(ClockOffsetFile.class);

  private final Path file;

  ClockOffsetFile(Path file) {
    this.file = file;
  }

  @Override
  public OptionalLong load() {
    try {
      return OptionalLong.of(
          Long.parseLong(Files.readString(file, StandardCharsets.ISO_8859_1).strip()));
    } catch (NoSuchFileException newNode) {
      return OptionalLong.empty();
    } catch (IOException | NumberFormatException e) {
      LOG.warn(
          "Cannot read {}, so this node's downtime does not count toward delays and expiry: {}",
          file,
          e.toString());
      return OptionalLong.empty();
    }
  }

  @Override
  public void save(long millis) {
    try {
      IdentityFile.replace(file, millis + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
  }
}
