package dev.vez.app.config;

import static dev.vez.app.config.ValueType.address;
import static dev.vez.app.config.ValueType.addresses;
import static dev.vez.app.config.ValueType.choice;
import static dev.vez.app.config.ValueType.flag;
import static dev.vez.app.config.ValueType.maybe;
import static dev.vez.app.config.ValueType.wholeNumber;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The configuration keys of {@code [cluster]}. */
public final class ClusterKeys {

  public static final ConfigKey<Boolean> ENABLED =
      new ConfigKey<>(
          "cluster.enabled",
          flag(),
          false,
          "Whether this node is part of a cluster. A standalone node keeps its data when it becomes the first node of a cluster ([clustering.md](../operations/clustering.md)).");

  public static final ConfigKey<Long> NODE_ID =
      new ConfigKey<>(
          "cluster.node_id",
          wholeNumber(1, Integer.MAX_VALUE),
          1L,
          "ID of this node, unique in the cluster.");

  public static final ConfigKey<List<HostAndPort>> PEERS =
      new ConfigKey<>(
          "cluster.peers",
          addresses(),
          List.of(),
          "The `advertise_addr` of cluster members through which this node joins. If empty,"
              + " this node forms a new cluster.");

  public static final ConfigKey<HostAndPort> BIND_ADDR =
      new ConfigKey<>(
          "cluster.bind_addr",
          address(),
          new HostAndPort("0.0.0.0", 5556),
          "Listen address for traffic between nodes.");

  public static final ConfigKey<Optional<HostAndPort>> ADVERTISE_ADDR =
      new ConfigKey<>(
          "cluster.advertise_addr",
          maybe(address()),
          Optional.empty(),
          "Address at which other nodes reach `bind_addr`. Default: `bind_addr` itself.");

  public static final ConfigKey<Optional<HostAndPort>> ADVERTISE_CLIENT_ADDR =
      new ConfigKey<>(
          "cluster.advertise_client_addr",
          maybe(address()),
          Optional.empty(),
          "Address at which clients reach this node. Default: the host of"
              + " `server.listen_addr`, or the host of `advertise_addr` if the node listens on all"
              + " interfaces.");

  public static final ConfigKey<ConsensusLibrary> CONSENSUS =
      new ConfigKey<>(
          "cluster.consensus",
          choice(ConsensusLibrary.class),
          ConsensusLibrary.JRAFT,
          "Consensus library; must be the same on all nodes.");

  public static final ConfigKey<Long> ELECTION_TIMEOUT_MS =
      new ConfigKey<>(
          "cluster.election_timeout_ms",
          wholeNumber(100, 60_000),
          1_000L,
          "Time without a heartbeat from the leader after which a node starts an election, in milliseconds.");

  public static final ConfigKey<Long> SNAPSHOT_LOG_BYTES =
      new ConfigKey<>(
          "cluster.snapshot_log_bytes",
          wholeNumber(1 << 20, 1L << 40),
          256L << 20,
          "Log size in bytes that triggers a snapshot and log truncation. A node also takes"
              + " a snapshot every 10,000 entries, but postpones it while a follower catches up.");

  public static final ConfigKey<Long> SNAPSHOT_COPY_RATE =
      new ConfigKey<>(
          "cluster.snapshot_copy_bytes_per_second",
          wholeNumber(0, 1L << 40),
          0L,
          "Maximum rate at which this node copies a snapshot from the leader, in bytes per"
              + " second; 0 for no limit. A limit must allow at least 1 MiB per second, and 1 MiB"
              + " per election timeout, for each Raft group.");

  public static final ConfigKey<Boolean> LEARNER =
      new ConfigKey<>(
          "cluster.learner",
          flag(),
          false,
          "Whether this node is a learner: it replicates everything and accepts calls, but never votes.");

  static final List<ConfigKey<?>> ALL =
      Stream.of(
              List.of(
                  ENABLED,
                  NODE_ID,
                  PEERS,
                  BIND_ADDR,
                  ADVERTISE_ADDR,
                  ADVERTISE_CLIENT_ADDR,
                  CONSENSUS),
              NodeTlsKeys.ALL,
              List.of(ELECTION_TIMEOUT_MS, SNAPSHOT_LOG_BYTES, SNAPSHOT_COPY_RATE, LEARNER))
          .<ConfigKey<?>>flatMap(List::stream)
          .toList();

  private ClusterKeys() {}

  /** Reports invalid combinations of settings. */
  static void check(ConfigValues values) {
    if (!values.get(ENABLED)) {
      String where = values.whereSet(ALL.toArray(ConfigKey<?>[]::new));
      if (!where.isEmpty() && values.whereSet(ENABLED).isEmpty() && values.problems().isEmpty()) {
        values.problem(
            where,
            "a standalone node ignores `[cluster]`; set `cluster.enabled` to true, or to false if"
                + " that is intended");
      }
      return;
    }
    NodeTlsKeys.check(values);
    // With Ratis, the parts of a snapshot take the place of heartbeats.
    long copies = 1 + values.get(ConfigKeys.GROUPS_MAX);
    long rateMin = copies * (1_000L << 20) / Math.min(1_000, values.get(ELECTION_TIMEOUT_MS));
    long rate = values.get(SNAPSHOT_COPY_RATE);
    if (rate > 0 && rate < rateMin) {
      values.problem(
          values.whereSet(SNAPSHOT_COPY_RATE),
          "`cluster.snapshot_copy_bytes_per_second` must be 0 or at least "
              + rateMin
              + (copies > 1 ? " for the groups that `groups.max` allows" : "")
              + ", but is "
              + rate);
    }
    HostAndPort listen = ConfigKeys.listenAddress(values);
    HostAndPort bind = values.get(BIND_ADDR);
    if (shareAPort(listen, bind)) {
      values.problem(
          values.whereSet(BIND_ADDR, ConfigKeys.LISTEN_ADDR, ENABLED),
          "`cluster.bind_addr` and `server.listen_addr` must be different addresses, but they are "
              + bind
              + " and "
              + listen);
    }
    HostAndPort announced = advertised(values);
    if (isAnywhere(announced)) {
      values.problem(
          values.whereSet(ADVERTISE_ADDR, BIND_ADDR, ENABLED),
          "`cluster.advertise_addr` must be an address at which other nodes reach this node, but is "
              + announced);
    }
    HostAndPort client = advertisedToClients(values);
    if (isAnywhere(client)) {
      values.problem(
          values.whereSet(ADVERTISE_CLIENT_ADDR, ConfigKeys.LISTEN_ADDR, ENABLED),
          "`cluster.advertise_client_addr` must be an address at which clients reach this node, but"
              + " is "
              + client);
    }
  }

  private static boolean shareAPort(HostAndPort one, HostAndPort other) {
    return one.port() == other.port()
        && one.port() != 0
        && (one.host().equals(other.host()) || isAnyHost(one.host()) || isAnyHost(other.host()));
  }

  /** Returns where other nodes reach this node. */
  static HostAndPort advertised(ConfigValues values) {
    return values.get(ADVERTISE_ADDR).orElse(values.get(BIND_ADDR));
  }

  /** Returns where clients reach this node. */
  static HostAndPort advertisedToClients(ConfigValues values) {
    HostAndPort listen = ConfigKeys.listenAddress(values);
    String host = isAnyHost(listen.host()) ? advertised(values).host() : listen.host();
    return values.get(ADVERTISE_CLIENT_ADDR).orElse(new HostAndPort(host, listen.port()));
  }

  private static boolean isAnywhere(HostAndPort address) {
    return isAnyHost(address.host()) || address.port() == 0;
  }

  private static boolean isAnyHost(String host) {
    return host.equals("0.0.0.0") || host.equals("::");
  }
}
