package dev.vez.domain.statemachine;

/**
 * Versions of the rules by which a state machine applies entries, and of the data that it writes:
 * records, log entries, snapshots and backups. Each group stores the version that it uses. All
 * replicas follow the rules of that version, even if they support newer ones, so that they reach
 * the same state while the nodes of a cluster are upgraded one by one. {@link
 * dev.vez.domain.command.RaiseMachineVersion} raises the version.
 *
 * <p>To change the rules, increment {@link #NEWEST}, add a constant for the change, and keep the
 * old rules while the group is below that version.
 */
public final class MachineVersion {

  /** The first version. */
  public static final int FIRST = 1;

  /** Schedules may have jitter, and cron expressions {@code L} for the last day of a month. */
  public static final int JITTER_AND_LAST_DAY = 2;

  /** The newest version that this code supports. */
  public static final int NEWEST = JITTER_AND_LAST_DAY;

  private MachineVersion() {}

  /**
   * Returns the version if this node supports it.
   *
   * @param version the version that a group uses or changes to
   * @param newest the newest version that this node supports
   * @throws UnsupportedMachineVersionException if it does not, because it would then apply entries
   *     by the wrong rules
   */
  public static int requireSupported(int version, int newest) {
    if (version < FIRST || version > newest) {
      throw new UnsupportedMachineVersionException(version, newest);
    }
    return version;
  }
}
