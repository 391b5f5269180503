package dev.vez.domain.catalogue;

import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.GroupCommand.AddPatterns;
import dev.vez.domain.command.GroupCommand.Candidate;
import dev.vez.domain.command.GroupCommand.Changed;
import dev.vez.domain.command.GroupCommand.CreateGroup;
import dev.vez.domain.command.GroupCommand.Invalid;
import dev.vez.domain.command.GroupCommand.MoveGroup;
import dev.vez.domain.command.GroupCommand.Outcome;
import dev.vez.domain.command.GroupCommand.ReleaseReplica;
import dev.vez.domain.command.GroupCommand.RemoveGroup;
import dev.vez.domain.command.GroupCommand.TooManyGroups;
import dev.vez.domain.command.GroupCommand.UnknownGroup;
import dev.vez.domain.command.GroupCommand.UpdateCapacity;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.domain.record.Placement.Replica;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.statemachine.EntryContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the {@linkplain DirectoryRecord directory} of named groups, in the state machine of
 * {@code default}.
 */
final class DirectoryChanges {

  private static final int ABANDONED_MAX = 32;

  private final EntryContext entry;
  private final SingleRecord<DirectoryRecord> stored;
  private final GroupRules rules;
  private final Collection<MemberRecord> members;
  private final UsedNames usedNames;
  private final TreeMap<Integer, NamedGroup> groups = new TreeMap<>();
  private final List<Integer> abandoned = new ArrayList<>();
  private int groupsMax;
  private int lastNumber;

  /**
   * @param members a live view
   */
  DirectoryChanges(
      EntryContext entry,
      SingleRecord<DirectoryRecord> stored,
      GroupRules rules,
      Collection<MemberRecord> members,
      UsedNames usedNames) {
    this.entry = entry;
    this.stored = stored;
    this.rules = rules;
    this.members = members;
    this.usedNames = usedNames;
  }

  void restore(DirectoryRecord record) {
    stored.restore(record);
    record.groups().forEach(this::put);
    abandoned.addAll(record.abandoned());
    groupsMax = record.groupsMax();
    lastNumber = record.lastNumber();
  }

  DirectoryRecord record() {
    return stored.get();
  }

  /** Makes the fences of all groups advance to the current entry, if groups were ever enabled. */
  void touch() {
    if (stored.exists()) {
      write();
    }
  }

  /**
   * Returns why {@code default} cannot store these settings, or null if it can.
   *
   * @param wantsOwnGroup whether a queue that is new to {@code default} gets a group of its own
   */
  ChangeSettings.@Nullable Outcome check(SettingsRecord settings, boolean wantsOwnGroup) {
    if (!stored.exists()) {
      return null;
    }
    GroupOwnership ownership = new GroupOwnership(record().groups());
    if (!ownership.of(settings.target()).isDefault()) {
      return new ChangeSettings.WrongGroup();
    }
    String queue = GroupOwnership.baseName(settings.target().queue());
    if (!wantsOwnGroup || queue.isEmpty() || usedNames.hasQueue(queue)) {
      return ownership.foreignName(settings, GroupId.DEFAULT);
    }
    // An empty group would keep the operator from creating the group that the error recommends.
    NamedGroup planned =
        next(GroupId.PER_QUEUE_PREFIX + queue, NamePatterns.ofQueues(queue), List.of());
    ChangeSettings.CrossGroup foreign =
        new GroupOwnership(Stream.concat(groups.values().stream(), Stream.of(planned)).toList())
            .foreignName(settings, planned.id());
    return foreign == null ? new ChangeSettings.NeedsOwnGroup(queue) : foreign;
  }

  Outcome update(UpdateCapacity command) {
    groupsMax = command.groupsMax();
    followMembers();
    ReplicaPlacementPolicy policy = policy(command.candidates());
    for (NamedGroup group : List.copyOf(groups.values())) {
      if (policy.canGrow(group.placement())) {
        put(group.with(policy.grow(group.placement(), entry.index())));
      }
    }
    return write();
  }

  Outcome create(CreateGroup command) {
    NamedGroup existing = record().find(command.name());
    if (existing != null) {
      boolean isRepeated =
          existing.patterns().with(command.patterns()).equals(existing.patterns())
              && (command.nodes().isEmpty()
                  || command.nodes().equals(existing.placement().wantedNodes()));
      return isRepeated
          ? new Changed()
          : new Invalid(
              "name",
              "group \""
                  + command.name()
                  + "\" already exists; change it with vez group add or vez group move");
    }
    if (groups.size() >= groupsMax) {
      return new TooManyGroups(groupsMax);
    }
    ReplicaPlacementPolicy policy = policy(command.candidates());
    Invalid invalid = checkPatterns(command.name(), command.patterns());
    if (invalid == null) {
      invalid = checkNewNodes(command.nodes(), policy);
    }
    if (invalid != null) {
      return invalid;
    }
    List<MemberRecord> founders =
        command.nodes().isEmpty()
            ? policy.founders()
            : command.nodes().stream().map(node -> policy.member(node).orElseThrow()).toList();
    // A group on one node would accept messages without replicating them.
    if (founders.size() < Math.min(2, members.stream().filter(ClusterMembers::isVoter).count())) {
      return new Invalid(
          "nodes", "too few nodes are reachable; see vez cluster status, and try again");
    }
    put(next(command.name(), command.patterns(), founders));
    lastNumber++;
    return write();
  }

  private NamedGroup next(String name, NamePatterns patterns, List<MemberRecord> founders) {
    return new NamedGroup(
        new GroupId(lastNumber + 1, name),
        NamePatterns.ofQueues().with(patterns),
        Placement.founded(
            entry.index(), Math.max(Placement.DEFAULT_SIZE, founders.size()), founders));
  }

  Outcome add(AddPatterns command) {
    NamedGroup group = record().find(command.name());
    if (group == null) {
      return new UnknownGroup(command.name());
    }
    NamePatterns all = group.patterns().with(command.patterns());
    Invalid invalid = checkPatterns(group.name(), all);
    if (invalid != null) {
      return invalid;
    }
    put(new NamedGroup(group.id(), all, group.placement()));
    return write();
  }

  private @Nullable Invalid checkPatterns(String group, NamePatterns patterns) {
    if (patterns.size() > NamePatterns.SIZE_MAX) {
      return new Invalid(
          "patterns",
          "a group can have at most "
              + NamePatterns.SIZE_MAX
              + " patterns; use prefixes such as billing-*");
    }
    for (NamedGroup other : groups.values()) {
      if (!other.name().equals(group) && other.patterns().overlaps(patterns)) {
        return new Invalid(
            "patterns",
            "must not overlap those of group \""
                + other.name()
                + "\"; see vez group list, and choose other names");
      }
    }
    String used = usedNames.describe(patterns);
    return used.isEmpty()
        ? null
        : new Invalid(
            "patterns",
            "queues and limits cannot change their group, so choose other names, or first delete these from group \"default\": "
                + used
                + ". See docs/operations/groups.md#create-a-group");
  }

  Outcome move(MoveGroup command) {
    NamedGroup group = record().find(command.name());
    if (group == null) {
      return new UnknownGroup(command.name());
    }
    Placement placement = group.placement();
    ReplicaPlacementPolicy policy = policy(command.candidates());
    Invalid invalid =
        checkNewNodes(
            command.nodes().stream()
                .filter(node -> placement.on(node) == null || policy.member(node).isEmpty())
                .toList(),
            policy);
    if (invalid != null) {
      return invalid;
    }
    List<Replica> wanted = new ArrayList<>();
    for (long node : command.nodes()) {
      Replica kept = placement.on(node);
      wanted.add(
          kept == null ? Replica.on(policy.member(node).orElseThrow(), entry.index()) : kept);
    }
    put(group.with(placement.withWanted(wanted, wanted.size(), entry.index())));
    return write();
  }

  private static @Nullable Invalid checkNewNodes(List<Long> nodes, ReplicaPlacementPolicy policy) {
    for (long node : nodes) {
      String obstacle = policy.obstacle(node);
      if (obstacle != null) {
        return new Invalid("nodes", "node " + node + " " + obstacle);
      }
    }
    return null;
  }

  Outcome release(ReleaseReplica command) {
    NamedGroup group = groups.get(command.group());
    if (group == null || group.placement().changedIndex() != command.changedIndex()) {
      return new Changed();
    }
    put(group.with(group.placement().withoutLeaving(command.nodeId())));
    return write();
  }

  Outcome remove(RemoveGroup command) {
    if (groups.remove(command.group()) == null) {
      return new Changed();
    }
    if (command.isForced()) {
      abandoned.add(command.group());
    }
    if (abandoned.size() > ABANDONED_MAX) {
      abandoned.removeFirst();
    }
    return write();
  }

  /**
   * Makes removed nodes leave their groups. A standalone broker has no members, so its groups have
   * no nodes. When it becomes a cluster, its node founds them all.
   */
  void followMembers() {
    ReplicaPlacementPolicy nodes = policy(List.of());
    for (NamedGroup group : List.copyOf(groups.values())) {
      Placement placement = group.placement();
      List<Replica> remaining =
          placement.wanted().stream()
              .filter(each -> nodes.member(each.nodeId()).isPresent())
              .toList();
      if (members.isEmpty() || placement.founders().isEmpty()) {
        put(
            group.with(
                Placement.founded(
                    placement.createdIndex(), placement.size(), List.copyOf(members))));
      } else if (!remaining.equals(placement.wanted())) {
        put(group.with(placement.withWanted(remaining, placement.size(), entry.index())));
      }
    }
  }

  private ReplicaPlacementPolicy policy(List<Candidate> candidates) {
    return new ReplicaPlacementPolicy(groups.values(), members, candidates);
  }

  private void put(NamedGroup group) {
    groups.put(group.number(), group);
  }

  private Outcome write() {
    int allLeases = (stored.exists() ? record().settings() : rules.settings()).leasesPerGroupMax();
    stored.set(
        new DirectoryRecord(
            entry.index(),
            groupsMax,
            lastNumber,
            List.copyOf(groups.values()),
            abandoned,
            rules.settings().withLeasesPerGroupMax(allLeases),
            rules.machineVersion()));
    rules.setSettings(record().settingsOfDefault());
    return new Changed();
  }
}
