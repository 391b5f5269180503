package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/**
 * Keeps a follower's members in line with its log and its snapshot. With outdated members, it could
 * form a second majority.
 */
public final class ReceivedMembers {

  private ReceivedMembers() {}

  /**
   * Passes entries to Ratis, and returns the reply. Ratis 3.3.0 drops the request's configuration
   * entries when it truncates a conflicting log, and drops later ones after a duplicate request.
   */
  public static AppendEntriesReplyProto append(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    RaftServerImpl member = (RaftServerImpl) division;
    SortedSet<Long> indexes = new TreeSet<>(Set.of(member.getRaftConf().getLogEntryIndex()));
    request.getEntriesList().stream()
        .filter(LogEntryProto::hasConfigurationEntry)
        .forEach(each -> indexes.add(each.getIndex()));
    AppendEntriesReplyProto reply = member.appendEntries(request);
    synchronized (member) {
      for (long index : indexes.tailSet(member.getRaftConf().getLogEntryIndex() + 1)) {
        LogEntryProto entry = member.getRaftLog().get(index);
        if (entry != null && entry.hasConfigurationEntry()) {
          member.getState().setRaftConf(LogProtoUtils.toRaftConfiguration(entry));
        }
      }
    }
    return reply;
  }

  /**
   * Passes a part of a snapshot to Ratis, and returns the reply. Ratis would adopt the members of
   * every part, even one that it rejects because its sender has been deposed.
   */
  public static InstallSnapshotReplyProto install(
      RaftServer.Division division, InstallSnapshotRequestProto request) throws IOException {
    RaftServerImpl member = (RaftServerImpl) division;
    InstallSnapshotReplyProto reply =
        member.installSnapshot(
            request.toBuilder().clearLastRaftConfigurationLogEntryProto().build());
    SnapshotChunkProto part = request.getSnapshotChunk();
    long lastIndex = part.getTermIndex().getIndex();
    synchronized (member) {
      ServerState state = member.getState();
      if (reply.getResult() == InstallSnapshotResult.SUCCESS
          && (part.getRequestIndex() == 0 || part.getDone())
          && state.getCurrentTerm() == request.getLeaderTerm()
          && state.getLog().getLastCommittedIndex() <= lastIndex) {
        // The leader sends its latest configuration, which may be newer than the snapshot. Cap its
        // index, or the next append would truncate it and restore an outdated configuration.
        LogEntryProto sent = request.getLastRaftConfigurationLogEntryProto();
        LogEntryProto members =
            sent.toBuilder().setIndex(Math.min(sent.getIndex(), lastIndex)).build();
        state.updateConfiguration(List.of(members));
        state.writeRaftConfiguration(members);
      }
    }
    return reply;
  }
}
