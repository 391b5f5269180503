package dev.vez.ports.api;

import dev.vez.domain.queue.stats.MessageView;
import java.util.List;

/**
 * The members of a batch that a bounded scan has found.
 *
 * @param total number of unfinished members when the scan began
 * @param isTruncated whether the scan has stopped at a limit
 */
public record UnfinishedMembers(List<Member> members, long total, boolean isTruncated) {

  public UnfinishedMembers {
    members = List.copyOf(members);
  }

  /**
   * A member.
   *
   * @param queue name of its queue
   * @param place addresses it until its state changes
   */
  public record Member(String queue, MessageView view, String place) {}
}
