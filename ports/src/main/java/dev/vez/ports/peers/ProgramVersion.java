package dev.vez.ports.peers;

/**
 * The version of a Vez program, which determines the data and the nodes that it can work with.
 *
 * @param release version and commit in printable ASCII, for display; never compared
 * @param oldestMachineVersion the oldest machine version that the program supports
 * @param newestMachineVersion the newest machine version that the program supports
 */
public record ProgramVersion(String release, int oldestMachineVersion, int newestMachineVersion) {

  /** Whether the program can read and write data of a machine version. */
  public boolean supports(int machineVersion) {
    return oldestMachineVersion <= machineVersion && machineVersion <= newestMachineVersion;
  }

  /** Whether two programs have a machine version in common. */
  public boolean isCompatibleWith(ProgramVersion other) {
    return supports(other.oldestMachineVersion) || other.supports(oldestMachineVersion);
  }

  /** Describes the version for an error message. */
  public String describe() {
    return oldestMachineVersion == newestMachineVersion
        ? "%s [machine version %d]".formatted(release, newestMachineVersion)
        : "%s [machine versions %d to %d]"
            .formatted(release, oldestMachineVersion, newestMachineVersion);
  }
}
