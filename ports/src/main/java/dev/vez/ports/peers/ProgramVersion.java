package dev.vez.ports.peers;

/**
 * The version of a Vez program, which determines its compatibility with other nodes. All parts are
 * printable ASCII.
 *
 * @param release version and commit, for display; never compared
 * @param dataFormat identifies the encoding of log entries, snapshots and backups
 * @param protocol identifies the calls and fields of {@code vez.v1}
 */
public record ProgramVersion(String release, String dataFormat, String protocol) {

  /**
   * Whether two nodes can be in one cluster. They share log entries and snapshots, and relay the
   * requests of clients unchanged.
   */
  public boolean canClusterWith(ProgramVersion other) {
    return dataFormat.equals(other.dataFormat) && protocol.equals(other.protocol);
  }

  /** Describes the version for an error message. */
  public String describe() {
    return "%s [data format %s, protocol %s]".formatted(release, dataFormat, protocol);
  }
}
