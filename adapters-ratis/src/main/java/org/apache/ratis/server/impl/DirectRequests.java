package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;

/**
 * Bypasses the thread pools of Ratis 3.3.0. A leader that has removed itself holds its lock while
 * it waits for these pools to end, so a request in them that needs the lock causes a deadlock.
 */
public final class DirectRequests {

  private DirectRequests() {}

  /** Starts a request on the calling thread, which may block. */
  public static CompletableFuture<RaftClientReply> submit(
      RaftServer server, RaftClientRequest request) throws IOException {
    RaftServerImpl member = (RaftServerImpl) server.getDivision(request.getRaftGroupId());
    return switch (request) {
      case SetConfigurationRequest change -> member.setConfigurationAsync(change);
      case TransferLeadershipRequest transfer -> member.transferLeadershipAsync(transfer);
      case SnapshotManagementRequest snapshot -> member.takeSnapshotAsync(snapshot);
      default -> member.submitClientRequestAsync(request);
    };
  }
}
