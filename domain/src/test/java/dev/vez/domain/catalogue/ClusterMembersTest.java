package dev.vez.domain.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.vez.domain.codec.StateDigest;
import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.RemoveMember;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.queue.MapStore;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterMembersTest {

  private static final MemberRecord FIRST =
      member(1, "folder-1", "n1:5556", MemberRecord.Role.VOTER);
  private static final MemberRecord SECOND =
      member(2, "folder-2", "n2:5556", MemberRecord.Role.VOTER);

  private final MapStore store = new MapStore();
  private QueueStateMachine machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
  private long index;

  ClusterMembersTest() {
    apply(new BecomeLeader(GroupSettings.DEFAULT, 1));
    apply(new AddMember(FIRST));
  }

  @Test
  void shouldKeepMembersInOrderAndThroughARestart() {
    assertThat(apply(new AddMember(SECOND))).isEqualTo(new AddMember.Added());
    machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
    assertThat(machine.queries().catalogue().members()).containsExactly(FIRST, SECOND);
  }

  @Test
  void shouldChangeNothingWhenAMemberIsAddedAgain() {
    var digest = machine.digest();
    assertThat(apply(new AddMember(FIRST))).isEqualTo(new AddMember.Added());
    assertThat(machine.queries().catalogue().members()).containsExactly(FIRST);
    assertThat(digest)
        .isNotEqualTo(QueueStateMachine.recover(new MapStore(), Long.MAX_VALUE).digest());
  }

  @Test
  void shouldRenewTheClientAddressOfTheSameNode() {
    MemberRecord moved =
        new MemberRecord(1, "folder-1", "n1:5556", "elsewhere:5555", MemberRecord.Role.VOTER);
    assertThat(apply(new AddMember(moved))).isEqualTo(new AddMember.Added());
    assertThat(machine.queries().catalogue().members()).containsExactly(moved);
  }

  @Test
  void shouldRefuseANodeThatComesWithAnotherDataFolder() {
    MemberRecord wiped = member(1, "folder-9", "n1:5556", MemberRecord.Role.VOTER);
    assertThat(apply(new AddMember(wiped))).isEqualTo(new AddMember.Conflict(FIRST));
    assertThat(machine.queries().catalogue().members()).containsExactly(FIRST);
  }

  @Test
  void shouldRefuseANodeThatComesFromAnotherAddress() {
    MemberRecord moved = member(1, "folder-1", "n9:5556", MemberRecord.Role.VOTER);
    assertThat(apply(new AddMember(moved))).isEqualTo(new AddMember.Conflict(FIRST));
  }

  @Test
  void shouldRefuseTheAddressOfAnotherNode() {
    MemberRecord twin = member(2, "folder-2", "n1:5556", MemberRecord.Role.VOTER);
    assertThat(apply(new AddMember(twin))).isEqualTo(new AddMember.Conflict(FIRST));
  }

  @Test
  void shouldNotRemoveAMemberAfterAnOutdatedCheck() {
    apply(new AddMember(SECOND));
    long basis = RemoveMember.basis(2, List.of(FIRST, SECOND), DirectoryRecord.NONE);
    apply(new AddMember(member(3, "folder-3", "n3:5556", MemberRecord.Role.VOTER)));

    assertThat(apply(new RemoveMember(2, false, basis))).isEqualTo(new RemoveMember.Outdated());

    apply(new RemoveMember(3, false, RemoveMember.UNCHECKED));
    assertThat(apply(new RemoveMember(2, false, basis))).isEqualTo(new RemoveMember.Removed());
  }

  @Test
  void shouldRemoveAMemberAndForgetItWhollyByTheDigest() {
    var before = machine.digest();
    apply(new AddMember(SECOND));
    assertThat(machine.digest()).isNotEqualTo(before);
    assertThat(apply(new RemoveMember(2, false, RemoveMember.UNCHECKED)))
        .isEqualTo(new RemoveMember.Removed());
    assertThat(apply(new RemoveMember(2, false, RemoveMember.UNCHECKED)))
        .isEqualTo(new RemoveMember.MemberNotFound());
    assertThat(QueueStateMachine.recover(store, Long.MAX_VALUE).queries().catalogue().members())
        .containsExactly(FIRST);
    assertThat(StateDigest.recount(store)).isEqualTo(machine.digest());
  }

  @Test
  void shouldRememberANodeThatReturnsWithAnEmptyDataFolder() {
    apply(new AddMember(SECOND));

    assertThat(apply(new RemoveMember(2, true, RemoveMember.UNCHECKED)))
        .isEqualTo(new RemoveMember.Removed());
    assertThat(apply(new RemoveMember(2, true, RemoveMember.UNCHECKED)))
        .isEqualTo(new RemoveMember.MemberNotFound());
    assertThat(apply(new RemoveMember(1, false, RemoveMember.UNCHECKED)))
        .isEqualTo(new RemoveMember.LastVoter());
    machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
    assertThat(machine.queries().catalogue().members())
        .extracting(MemberRecord::nodeId, MemberRecord::isAway)
        .containsExactly(tuple(1L, false), tuple(2L, true));

    MemberRecord rebuilt = member(2, "folder-9", "n2:5556", MemberRecord.Role.VOTER);
    assertThat(apply(new AddMember(rebuilt))).isEqualTo(new AddMember.Added());
    assertThat(machine.queries().catalogue().members()).containsExactly(FIRST, rebuilt);
    assertThat(StateDigest.recount(store)).isEqualTo(machine.digest());
  }

  @Test
  void shouldForgetANodeThatDoesNotReturn() {
    apply(new AddMember(SECOND));
    apply(new RemoveMember(2, true, RemoveMember.UNCHECKED));

    assertThat(apply(new RemoveMember(2, false, RemoveMember.UNCHECKED)))
        .isEqualTo(new RemoveMember.Removed());

    assertThat(machine.queries().catalogue().members()).containsExactly(FIRST);
  }

  @Test
  void shouldKeepTheLastVoterAlsoWhereLearnersFollow() {
    apply(new AddMember(member(2, "folder-2", "n2:5556", MemberRecord.Role.LEARNER)));
    assertThat(apply(new RemoveMember(1, false, RemoveMember.UNCHECKED)))
        .isEqualTo(new RemoveMember.LastVoter());
    assertThat(machine.queries().catalogue().members()).hasSize(2);
  }

  private CommandOutcome apply(Command command) {
    index++;
    ApplyResult applied =
        machine.apply(new LogEntry(index, 1, new Proposal(1, index, index, List.of(command))));
    store.write(applied.mutations());
    return applied.outcomes().getFirst();
  }

  private static MemberRecord member(
      long id, String folder, String address, MemberRecord.Role role) {
    return new MemberRecord(id, folder, address, "n" + id + ":5555", role);
  }
}
