package dev.vez.cli.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.vez.app.runtime.CurrentVersion;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup, as described by its manifest. A manifest is a text file whose last line is the checksum
 * of the preceding lines, so that truncation and edits are detected.
 *
 * @param id creation time, such as 2026-12-23T08-15-00.042Z
 * @param broker name of the broker or cluster
 * @param version version of the broker that was backed up
 * @param machineVersion the highest machine version of its groups
 * @param queues number of queues, including dead-letter queues
 * @param messages number of messages in any state, counted just after the checkpoint
 * @param logIndex log index of the last entry included, in the group {@code default}
 * @param digests checksum of each group's state, by group number
 */
record Backup(
    String id,
    String broker,
    String version,
    int machineVersion,
    long queues,
    long messages,
    long logIndex,
    Map<Integer, String> digests,
    List<StoredFile> files) {

  /**
   * Name of a file in the folder or bucket: its revision, the number of its group unless that is
   * {@code default}, and its name in the checkpoint. Only RocksDB file names match, which rules out
   * path traversal.
   */
  static final Pattern STORED_NAME =
      Pattern.compile(
          "\\d{1,19}-(?:g(?<group>\\d{1,9})-)?(?<name>CURRENT|(?:MANIFEST|OPTIONS)-\\d+|\\d+\\.(?:sst|log))");

  /** Enough for 100,000 files. */
  private static final int MANIFEST_BYTES_MAX = 16 << 20;

  private static final String FIRST_LINE = "vez backup 3\n";

  private static final Pattern HEADER =
      Pattern.compile(
          FIRST_LINE
              + """
              name (?<id>\\p{Graph}+)
              broker (?<broker>\\p{Graph}+)
              version (?<version>\\p{Print}+)
              machine-version (?<machine>\\d{1,9})
              queues (?<queues>\\d{1,18})
              messages (?<messages>\\d{1,18})
              log-index (?<index>\\d{1,18})
              digest (?<digest>\\p{Graph}+)
              """);

  private static final Pattern GROUP = Pattern.compile("\\Ggroup ([1-9]\\d{0,8}) (\\p{Graph}+)\n");

  private static final Pattern FILE =
      Pattern.compile("file ([0-9a-f]{64}) (\\d{1,18}) (" + STORED_NAME + ")");

  /**
   * A file of a backup.
   *
   * @param stored name in the folder or bucket, which matches {@link #STORED_NAME}
   * @param sha256 checksum in hexadecimal
   */
  record StoredFile(String stored, long bytes, String sha256) {

    /** The name in the checkpoint. */
    String name() {
      return parts().group("name");
    }

    /** The number of the group whose checkpoint contains the file. */
    int group() {
      return Integer.parseInt(Objects.requireNonNullElse(parts().group("group"), "0"));
    }

    private MatchResult parts() {
      return STORED_NAME.matcher(stored).results().findFirst().orElseThrow();
    }
  }

  long bytes() {
    return files.stream().mapToLong(StoredFile::bytes).sum();
  }

  /** Returns why this program cannot restore the backup even if it is intact; empty if it can. */
  Optional<String> versionProblem() {
    return CurrentVersion.VERSION.supports(machineVersion)
        ? Optional.empty()
        : Optional.of(
            "it was created by %s with machine version %d, but this is %s; use the version that created it"
                .formatted(version, machineVersion, CurrentVersion.VERSION.describe()));
  }

  /** Returns the content of the manifest. */
  byte[] manifest() {
    StringBuilder text = new StringBuilder(FIRST_LINE);
    text.append("name ").append(id).append('\n');
    text.append("broker ").append(broker).append('\n');
    text.append("version ").append(version).append('\n');
    text.append("machine-version ").append(machineVersion).append('\n');
    text.append("queues ").append(queues).append('\n');
    text.append("messages ").append(messages).append('\n');
    text.append("log-index ").append(logIndex).append('\n');
    new TreeMap<>(digests)
        .forEach(
            (group, digest) ->
                text.append(group == 0 ? "digest " : "group " + group + " ")
                    .append(digest)
                    .append('\n'));
    for (StoredFile file : files) {
      text.append("file ").append(file.sha256()).append(' ').append(file.bytes());
      text.append(' ').append(file.stored()).append('\n');
    }
    return (text + checksumLine(text.toString())).getBytes(US_ASCII);
  }

  private static String checksumLine(String text) {
    return "sha256 " + Checksums.of(text.getBytes(US_ASCII)) + "\n";
  }

  /**
   * Reads a manifest.
   *
   * @param id the name under which the backup was found
   * @throws IOException if the manifest is unreadable or invalid; the message says why
   */
  static Backup read(String id, InputStream manifest) throws IOException {
    String all = new String(manifest.readNBytes(MANIFEST_BYTES_MAX), US_ASCII);
    String text = all.substring(0, all.lastIndexOf('\n', all.length() - 2) + 1);
    if (!all.equals(text + checksumLine(text))) {
      throw new IOException("its manifest is truncated or has been modified");
    }
    Matcher header = HEADER.matcher(text);
    if (!header.lookingAt()) {
      throw new IOException("its manifest is invalid, or was written by another version of Vez");
    }
    if (!header.group("id").equals(id)) {
      throw new IOException("its manifest belongs to backup " + header.group("id"));
    }
    Map<Integer, String> digests = new TreeMap<>(Map.of(0, header.group("digest")));
    Matcher groups = GROUP.matcher(text.substring(header.end()));
    groups.results().forEach(line -> digests.put(Integer.valueOf(line.group(1)), line.group(2)));
    return new Backup(
        id,
        header.group("broker"),
        header.group("version"),
        Integer.parseInt(header.group("machine")),
        Long.parseLong(header.group("queues")),
        Long.parseLong(header.group("messages")),
        Long.parseLong(header.group("index")),
        digests,
        files(groups.replaceAll(""), digests.keySet()));
  }

  private static List<StoredFile> files(String lines, Set<Integer> groups) throws IOException {
    List<StoredFile> files = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (String line : lines.lines().toList()) {
      Matcher parts = FILE.matcher(line);
      if (!parts.matches()) {
        throw new IOException("its manifest has an invalid line: " + line);
      }
      StoredFile file =
          new StoredFile(parts.group(3), Long.parseLong(parts.group(2)), parts.group(1));
      if (!groups.contains(file.group())) {
        throw new IOException("its manifest has an invalid line: " + line);
      }
      if (!names.add(file.group() + "/" + file.name())) {
        throw new IOException("its manifest lists " + file.name() + " twice");
      }
      files.add(file);
    }
    if (!groups.stream().allMatch(group -> names.contains(group + "/CURRENT"))) {
      throw new IOException("its manifest does not list the file CURRENT");
    }
    return files;
  }
}
