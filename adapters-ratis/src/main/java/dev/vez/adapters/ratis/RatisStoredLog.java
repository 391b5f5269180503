package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.StoredLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/** Reads the segment files of a Ratis log. */
public record RatisStoredLog(Path folder) implements StoredLog {

  /** Above the largest entry that any configuration allows. */
  private static final SizeInBytes ENTRY_BYTES_MAX = SizeInBytes.valueOf(128L << 20);

  /** Returns a group's log in the folder of all logs. */
  public static StoredLog of(Path logs, String clusterId, int group) {
    return new RatisStoredLog(
        logs.resolve(RatisReplicatedLogFactory.groupId(clusterId, group).getUuid().toString()));
  }

  @Override
  public void read(long fromIndex, Visitor visitor) throws IOException {
    for (LogSegmentPath segment : segments()) {
      LogSegment.readSegmentFile(
          segment.getPath().toFile(),
          segment.getStartEnd(),
          ENTRY_BYTES_MAX,
          CorruptionPolicy.EXCEPTION,
          null,
          entry -> {
            if (entry.getIndex() >= fromIndex) {
              visitor.visit(
                  entry.getIndex(),
                  entry.getTerm(),
                  entry.getStateMachineLogEntry().getLogData().toByteArray());
            }
          });
    }
  }

  private List<LogSegmentPath> segments() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("current"))) {
      return files
          .map(LogSegmentPath::matchLogSegment)
          .filter(Objects::nonNull)
          .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
          .toList();
    }
  }
}
