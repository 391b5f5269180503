package org.apache.ratis.server.raftlog.segmented;

import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.ratis.server.impl.PrivateFields;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache.TruncationSegments;

/**
 * Wakes the thread that writes a group's log. When idle, that thread checks only once per second
 * whether it must end, so a group would take up to a second longer to stop. Only classes of this
 * package can add work.
 */
public final class LogWriters {

  private static final VarHandle WRITER = PrivateFields.of(SegmentedRaftLog.class, "fileLogWorker");

  private LogWriters() {}

  /**
   * Adds a task that does nothing. Blocks only if 4,096 tasks are queued.
   *
   * @return completes when the writer has handled the task; never if the writer has already ended
   */
  public static Future<?> wake(RaftLog log) {
    TruncationSegments nothing = new TruncationSegments("wake", null, List.of());
    return ((SegmentedRaftLogWorker) WRITER.get((SegmentedRaftLog) log)).purge(nothing).getFuture();
  }
}
