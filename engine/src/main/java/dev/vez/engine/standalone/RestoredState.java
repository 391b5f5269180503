package dev.vez.engine.standalone;

import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.RemoveMember;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.ports.runtime.ClockOffsetStore;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Turns a checkpoint of a lost broker into the state of a new standalone broker. */
public final class RestoredState {

  /**
   * The log resumes this many entries after the checkpoint, so that nothing the old broker wrote
   * later shares a log index with a new entry, and the old broker's leases are rejected.
   */
  private static final long ENTRIES_SKIPPED = 1L << 40;

  private RestoredState() {}

  /**
   * Returns a group's first log entry in the new broker. With it, leased messages return to their
   * places without counting an attempt, and the members of the old cluster are forgotten.
   * Everything else stays as in the checkpoint.
   *
   * @param store contains the checkpoint
   * @param machine recovered from the store
   * @param settings of the machine
   */
  public static LogEntry firstEntry(
      StateStore store, QueueStateMachine machine, GroupSettings settings) {
    List<Command> commands = new ArrayList<>();
    // Detaches all consumers. Otherwise, they would get the messages that return.
    commands.add(new BecomeLeader(settings, MachineVersion.NEWEST));
    commands.addAll(releaseLeases(store));
    for (MemberRecord member : machine.queries().catalogue().members()) {
      // The last voter cannot be removed, but a learner can.
      commands.add(
          new AddMember(
              new MemberRecord(
                  member.nodeId(),
                  member.folderId(),
                  member.address(),
                  member.clientAddress(),
                  MemberRecord.Role.LEARNER)));
      commands.add(new RemoveMember(member.nodeId(), /* returns= */ false, RemoveMember.UNCHECKED));
    }
    DirectoryRecord directory = machine.queries().catalogue().directory();
    if (directory.index() > 0) {
      // Lifts the directory above the fences of the other groups, whose checkpoints may be newer.
      commands.add(new GroupCommand.UpdateCapacity(directory.groupsMax(), List.of()));
    }
    AppliedPosition last = store.applied();
    long term = last.term() + 1;
    return new LogEntry(
        last.index() + ENTRIES_SKIPPED,
        term,
        new Proposal(term, 1, machine.logTimeMicros(), commands));
  }

  /**
   * Applies the first log entry, and makes the result durable.
   *
   * @param clockOffset of the new broker. It inherits the old leader's offset, so that only the age
   *     of the checkpoint counts as downtime
   */
  public static void apply(
      LogEntry first, QueueStateMachine machine, StateStore store, ClockOffsetStore clockOffset) {
    clockOffset.save(machine.clockOffsetMillis());
    store.write(
        new StoreWrite(
            new AppliedPosition(first.index(), first.term()), machine.apply(first).mutations()));
    store.sync();
  }

  private static List<Command> releaseLeases(StateStore store) {
    Map<QueueId, List<LeasedMessage>> leased = new TreeMap<>();
    store.scan(
        RecordKey.Type.LEASE,
        record -> {
          LeaseRecord lease = (LeaseRecord) record;
          leased
              .computeIfAbsent(lease.queue(), _ -> new ArrayList<>())
              .add(new LeasedMessage(lease.message().id(), lease.id()));
        });
    List<Command> commands = new ArrayList<>();
    leased.forEach((queue, messages) -> commands.add(new ReleaseLeases(queue, messages)));
    return commands;
  }
}
