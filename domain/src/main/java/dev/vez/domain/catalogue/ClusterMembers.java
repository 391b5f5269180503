package dev.vez.domain.catalogue;

import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.RemoveMember;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.statemachine.ChangeSet;
import dev.vez.domain.statemachine.DigestSum;
import java.util.Collection;
import java.util.Collections;
import java.util.TreeMap;

/** The cluster members. */
final class ClusterMembers {

  private final TreeMap<Long, MemberRecord> members = new TreeMap<>();
  private final ChangeSet changes;

  ClusterMembers(ChangeSet changes) {
    this.changes = changes;
  }

  void restore(MemberRecord member) {
    members.put(member.nodeId(), member);
  }

  /** Returns a view, ordered by node ID. */
  Collection<MemberRecord> all() {
    return Collections.unmodifiableCollection(members.values());
  }

  AddMember.Outcome add(AddMember command, DigestSum sum) {
    MemberRecord added = command.member();
    for (MemberRecord each : members.values()) {
      boolean same = each.nodeId() == added.nodeId();
      if (!each.isAway()
          && (same ? !isSameNode(each, added) : each.address().equals(added.address()))) {
        return new AddMember.Conflict(each);
      }
    }
    MemberRecord earlier = members.get(added.nodeId());
    if (!added.equals(earlier)) {
      changes.replace(sum, earlier == null ? Digest.ZERO : changes.hashOf(earlier), added);
      members.put(added.nodeId(), added);
    }
    return new AddMember.Added();
  }

  RemoveMember.Outcome remove(RemoveMember command, DigestSum sum) {
    MemberRecord member = members.get(command.nodeId());
    if (member == null || (member.isAway() && command.returns())) {
      return new RemoveMember.MemberNotFound();
    }
    if (isVoter(member) && members.values().stream().filter(ClusterMembers::isVoter).count() == 1) {
      return new RemoveMember.LastVoter();
    }
    if (command.returns()) {
      MemberRecord away =
          new MemberRecord(
              member.nodeId(),
              member.folderId(),
              member.address(),
              member.clientAddress(),
              member.role(),
              /* isAway= */ true);
      changes.replace(sum, changes.hashOf(member), away);
      members.put(away.nodeId(), away);
    } else {
      changes.remove(sum, member);
      members.remove(member.nodeId());
    }
    return new RemoveMember.Removed();
  }

  static boolean isVoter(MemberRecord member) {
    return member.role() == MemberRecord.Role.VOTER && !member.isAway();
  }

  private static boolean isSameNode(MemberRecord earlier, MemberRecord added) {
    return earlier.address().equals(added.address()) && earlier.folderId().equals(added.folderId());
  }
}
