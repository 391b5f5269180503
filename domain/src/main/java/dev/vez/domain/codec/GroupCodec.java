package dev.vez.domain.codec;

import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.command.GroupCommand.AddPatterns;
import dev.vez.domain.command.GroupCommand.AdvanceFence;
import dev.vez.domain.command.GroupCommand.Candidate;
import dev.vez.domain.command.GroupCommand.CloseGroup;
import dev.vez.domain.command.GroupCommand.CreateGroup;
import dev.vez.domain.command.GroupCommand.MoveGroup;
import dev.vez.domain.command.GroupCommand.ReleaseReplica;
import dev.vez.domain.command.GroupCommand.RemoveGroup;
import dev.vez.domain.command.GroupCommand.UpdateCapacity;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.domain.record.Placement.Replica;
import java.util.List;

/** Encodes the directory, and the commands for named groups. */
final class GroupCodec {

  /** The field that distinguishes the commands. Field 1 belongs to {@link CommandCodec}. */
  private static final int KIND = 2;

  private static final int UPDATE_CAPACITY = 1;
  private static final int CREATE = 2;
  private static final int ADD_PATTERNS = 3;
  private static final int MOVE = 4;
  private static final int RELEASE_REPLICA = 5;
  private static final int REMOVE = 6;
  private static final int ADVANCE_FENCE = 7;
  private static final int CLOSE = 8;

  private GroupCodec() {}

  static void write(GroupCommand command, FieldWriter out) {
    switch (command) {
      case UpdateCapacity(var max, var candidates) ->
          out.number(KIND, UPDATE_CAPACITY)
              .number(3, max)
              .messages(4, candidates, GroupCodec::write);
      case CreateGroup(var name, var patterns, var nodes, var candidates) -> {
        out.number(KIND, CREATE).text(3, name).message(4, patterns, GroupCodec::write);
        out.messages(5, nodes, GroupCodec::writeNumber).messages(6, candidates, GroupCodec::write);
      }
      case AddPatterns(var name, var patterns) ->
          out.number(KIND, ADD_PATTERNS).text(3, name).message(4, patterns, GroupCodec::write);
      case MoveGroup(var name, var nodes, var candidates) -> {
        out.number(KIND, MOVE).text(3, name);
        out.messages(4, nodes, GroupCodec::writeNumber).messages(5, candidates, GroupCodec::write);
      }
      case ReleaseReplica(var group, var node, var changedIndex) ->
          out.number(KIND, RELEASE_REPLICA)
              .number(3, group)
              .number(4, node)
              .number(5, changedIndex);
      case RemoveGroup(var group, var isForced) ->
          out.number(KIND, REMOVE).number(3, group).flag(4, isForced);
      case AdvanceFence(var index, var settings, var version) -> {
        out.number(KIND, ADVANCE_FENCE).number(3, index);
        out.message(4, settings, RecordCodec::write).number(5, version);
      }
      case CloseGroup(var onlyWithoutSettings) ->
          out.number(KIND, CLOSE).flag(3, onlyWithoutSettings);
    }
  }

  static GroupCommand readCommand(FieldReader in) {
    return switch (in.integer(KIND)) {
      case UPDATE_CAPACITY -> new UpdateCapacity(in.integer(3), readCandidates(4, in));
      case CREATE ->
          new CreateGroup(in.text(3), readPatterns(4, in), readNodes(5, in), readCandidates(6, in));
      case ADD_PATTERNS -> new AddPatterns(in.text(3), readPatterns(4, in));
      case MOVE -> new MoveGroup(in.text(3), readNodes(4, in), readCandidates(5, in));
      case RELEASE_REPLICA -> new ReleaseReplica(in.integer(3), in.number(4), in.number(5));
      case REMOVE -> new RemoveGroup(in.integer(3), in.flag(4));
      case ADVANCE_FENCE ->
          new AdvanceFence(in.number(3), in.message(4, RecordCodec::readSettings), in.integer(5));
      case CLOSE -> new CloseGroup(in.flag(3));
      default -> throw CommandCodec.unknown();
    };
  }

  static void write(DirectoryRecord r, FieldWriter out) {
    out.number(1, r.index()).number(2, r.groupsMax()).number(3, r.lastNumber());
    out.messages(4, r.groups(), GroupCodec::write);
    out.messages(5, r.abandoned(), GroupCodec::writeNumber);
    out.message(6, r.settings(), RecordCodec::write).number(7, r.machineVersion());
  }

  static DirectoryRecord readDirectory(FieldReader in) {
    return new DirectoryRecord(
        in.number(1),
        in.integer(2),
        in.integer(3),
        in.messages(4, GroupCodec::readGroup),
        in.messages(5, each -> each.integer(1)),
        in.message(6, RecordCodec::readSettings),
        in.integer(7));
  }

  private static void write(NamedGroup group, FieldWriter out) {
    Placement nodes = group.placement();
    out.number(1, group.number()).text(2, group.name());
    out.message(3, group.patterns(), GroupCodec::write);
    out.number(4, nodes.createdIndex()).number(5, nodes.changedIndex()).number(6, nodes.size());
    out.messages(7, nodes.founders(), GroupCodec::write);
    out.messages(8, nodes.wanted(), GroupCodec::write);
    out.messages(9, nodes.leaving(), GroupCodec::write);
  }

  private static NamedGroup readGroup(FieldReader in) {
    return new NamedGroup(
        new GroupId(in.integer(1), in.text(2)),
        readPatterns(3, in),
        new Placement(
            in.number(4),
            in.number(5),
            in.integer(6),
            readReplicas(7, in),
            readReplicas(8, in),
            readReplicas(9, in)));
  }

  private static void write(NamePatterns patterns, FieldWriter out) {
    patterns.queues().forEach(each -> out.element(1, each));
    patterns.limits().forEach(each -> out.element(2, each));
  }

  private static NamePatterns readPatterns(int field, FieldReader in) {
    return in.message(field, each -> new NamePatterns(each.texts(1), each.texts(2)));
  }

  private static void write(Replica r, FieldWriter out) {
    out.number(1, r.nodeId()).text(2, r.folderId()).text(3, r.address()).number(4, r.since());
  }

  private static List<Replica> readReplicas(int field, FieldReader in) {
    return in.messages(
        field, each -> new Replica(each.number(1), each.text(2), each.text(3), each.number(4)));
  }

  private static void write(Candidate candidate, FieldWriter out) {
    out.number(1, candidate.nodeId()).number(2, candidate.groupsMax());
  }

  private static List<Candidate> readCandidates(int field, FieldReader in) {
    return in.messages(field, each -> new Candidate(each.number(1), each.integer(2)));
  }

  private static void writeNumber(Number number, FieldWriter out) {
    out.number(1, number.longValue());
  }

  private static List<Long> readNodes(int field, FieldReader in) {
    return in.messages(field, each -> each.number(1));
  }
}
