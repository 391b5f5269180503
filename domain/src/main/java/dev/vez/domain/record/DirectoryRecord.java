package dev.vez.domain.record;

import dev.vez.domain.config.GroupSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directory: which named groups exist, which names they own, and where their replicas are. Only
 * {@code default} stores it, from the time when groups are first enabled.
 *
 * @param index log index of the last change that named groups must obey: to this record, the API
 *     keys' permissions or the runtime configuration. Their {@linkplain FenceRecord fences} follow
 *     it
 * @param groupsMax the smallest {@code groups.max} of all nodes, 0 to 32
 * @param lastNumber number of the last group that was created
 * @param groups ordered by number
 * @param abandoned numbers of the last groups that were deleted by force, whose stores are set
 *     aside
 * @param settings the settings of {@code default}, but with the lease limit of all groups together
 * @param machineVersion the machine version of {@code default}
 */
public record DirectoryRecord(
    long index,
    int groupsMax,
    int lastNumber,
    List<NamedGroup> groups,
    List<Integer> abandoned,
    GroupSettings settings,
    int machineVersion)
    implements StateRecord {

  /** Stands for the missing record of a broker that has never enabled groups. */
  public static final DirectoryRecord NONE =
      new DirectoryRecord(0, 0, 0, List.of(), List.of(), GroupSettings.DEFAULT, 0);

  /** Key in the runtime configuration that gives each new queue its own group. */
  public static final String PER_QUEUE_KEY = "groups.per_queue";

  public DirectoryRecord {
    groups = List.copyOf(groups);
    abandoned = List.copyOf(abandoned);
  }

  /** Returns the named group with a number, or null. */
  public @Nullable NamedGroup find(int number) {
    return groups.stream().filter(each -> each.number() == number).findAny().orElse(null);
  }

  /** Returns the named group with a name, or null. */
  public @Nullable NamedGroup find(String name) {
    return groups.stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
  }

  /** Returns the named groups with a wanted or leaving replica on a node. */
  public List<NamedGroup> groupsOn(long nodeId) {
    return groups.stream().filter(each -> each.placement().on(nodeId) != null).toList();
  }

  /**
   * Returns the settings of {@code default}, which keeps half of the leases if groups are enabled.
   */
  public GroupSettings settingsOfDefault() {
    return withLeaseShare(groupsMax == 0 && groups.isEmpty() ? 1 : 2);
  }

  /** Returns the settings of each named group. These groups divide the other half of the leases. */
  public GroupSettings settingsOfNamed() {
    return withLeaseShare(2 * Math.max(1, Math.max(groupsMax, groups.size())));
  }

  private GroupSettings withLeaseShare(int divisor) {
    return settings.withLeasesPerGroupMax(Math.max(1, settings.leasesPerGroupMax() / divisor));
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfDirectory();
  }
}
