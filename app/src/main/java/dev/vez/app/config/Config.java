package dev.vez.app.config;

import dev.vez.ports.limit.GroupShares;
import java.nio.file.Path;

/** The complete, validated configuration of a server. */
public final class Config {

  private final Path dataFolder;
  private final ConfigValues values;

  Config(Path dataFolder, ConfigValues values) {
    this.dataFolder = dataFolder;
    this.values = values;
  }

  /** Folder for all durable data. Need not exist yet. */
  public Path dataFolder() {
    return dataFolder;
  }

  /** Returns the value of a key, or its default. */
  public <T> T get(ConfigKey<T> key) {
    return values.get(key);
  }

  /** Returns the value of a key whose maximum is an {@code int}. */
  public int number(ConfigKey<Long> key) {
    return Math.toIntExact(get(key));
  }

  /** Listen address for clients. */
  public HostAndPort listenAddress() {
    return ConfigKeys.listenAddress(values);
  }

  /** Whether the client port uses TLS. */
  public boolean usesTls() {
    return get(TlsKeys.CERTIFICATE).isPresent();
  }

  /** Returns the URL of one of the ports for clients. */
  public String urlOf(HostAndPort address) {
    return (usesTls() ? "https://" : "http://") + address;
  }

  /** Whether this is a node of a cluster. */
  public boolean isInCluster() {
    return get(ClusterKeys.ENABLED);
  }

  /** Address at which other nodes reach this node. */
  public HostAndPort advertisedAddress() {
    return ClusterKeys.advertised(values);
  }

  /** Address at which clients reach this node, as the cluster reports it to them. */
  public HostAndPort advertisedClientAddress() {
    return ClusterKeys.advertisedToClients(values);
  }

  /** Returns how the groups divide the memory. */
  public GroupShares groupShares() {
    return new GroupShares(number(ConfigKeys.GROUPS_MAX));
  }
}
