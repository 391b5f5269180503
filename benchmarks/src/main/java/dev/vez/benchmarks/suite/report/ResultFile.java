package dev.vez.benchmarks.suite.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Results as JSON: {@code {version, timestamp, commit, machine, benchmarks: [...]}}. */
public final class ResultFile {

  private static final Gson GSON = new GsonBuilder().setPrettyPrinting().create();

  private ResultFile() {}

  /** The content of a result file. */
  record Content(
      @Nullable String version,
      @Nullable String timestamp,
      @Nullable String commit,
      @Nullable String machine,
      @Nullable List<Measurement> benchmarks) {}

  /** Checks before the run that the results can be written to a file. */
  public static void checkWritable(Path file) {
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(file)) {
      throw new IllegalArgumentException(
          "--json must name a file in an existing folder, but is \"" + file + "\"");
    }
  }

  public static void write(
      Path file, String version, String commit, List<Measurement> measurements) {
    Content content =
        new Content(
            version,
            Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
            commit,
            machine(),
            measurements);
    try {
      Files.writeString(file, GSON.toJson(content) + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
  }

  /** Reads the results of a file, by name. */
  public static Map<String, Measurement> read(Path file) {
    try {
      Content content = GSON.fromJson(Files.readString(file), Content.class);
      if (content == null || content.benchmarks() == null) {
        throw new IllegalArgumentException(
            "Cannot compare with " + file + ": it has no \"benchmarks\"");
      }
      Map<String, Measurement> byName = new LinkedHashMap<>();
      for (Measurement measurement : content.benchmarks()) {
        byName.put(measurement.name(), measurement);
      }
      return byName;
    } catch (JsonParseException e) {
      throw new IllegalArgumentException("Invalid vez bench results in " + file, e);
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException("Cannot compare with " + file + ": no such file", e);
    } catch (IOException e) {
      throw new IllegalArgumentException("Cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  private static String machine() {
    var system = ManagementFactory.getOperatingSystemMXBean();
    return system.getAvailableProcessors()
        + " processors, "
        + system.getName()
        + " "
        + system.getVersion()
        + " "
        + system.getArch()
        + ", Java "
        + Runtime.version();
  }
}
