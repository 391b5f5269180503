package dev.vez.cli.definitions;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.cli.definitions.Definitions.Layers;
import dev.vez.cli.settings.SettingsLists;
import dev.vez.cli.support.BrokerSession;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.ThrottleKey;
import dev.vez.engine.catalogue.ConfigView;
import dev.vez.protos.vez.v1.ApiKey;
import dev.vez.protos.vez.v1.ConfigEntry;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListApiKeysRequest;
import dev.vez.protos.vez.v1.ListConfigRequest;
import dev.vez.protos.vez.v1.ListGroupsResponse;
import dev.vez.protos.vez.v1.ListSettingsRequest;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A broker's current values for everything that {@link Definitions} can contain.
 *
 * @param targets all queues including dead-letter queues, and other targets that have settings
 * @param config values of the runtime configuration by key, including throttle keys
 * @param apiKeys API keys except superadmins, who need no permissions; oldest first
 * @param groups the named Raft groups
 */
record BrokerState(
    NavigableMap<Target, Layers> targets,
    NavigableMap<String, String> config,
    List<ApiKey> apiKeys,
    ListGroupsResponse groups) {

  static BrokerState read(BrokerSession session) {
    session.requireKnownSettings();
    return new BrokerState(targets(session), config(session), apiKeys(session), session.groups());
  }

  /** Returns the patterns of the groups by name. */
  NavigableMap<String, NamePatterns> patterns() {
    NavigableMap<String, NamePatterns> patterns = new TreeMap<>();
    for (GroupInfo group : groups.getGroupsList()) {
      patterns.put(group.getName(), new NamePatterns(group.getQueuesList(), group.getLimitsList()));
    }
    return patterns;
  }

  private static NavigableMap<Target, Layers> targets(BrokerSession session) {
    NavigableMap<Target, Layers> targets = new TreeMap<>();
    for (SettingsView view : SettingsLists.read(session, ListSettingsRequest.newBuilder())) {
      var target = view.getTarget();
      targets.put(
          new Target(target.getQueue(), target.getTenant() + target.getLimit()),
          new Layers(
              SettingsCodec.settings(view.getDeclared()),
              SettingsCodec.settings(view.getOverridden())));
    }
    return targets;
  }

  private static NavigableMap<String, String> config(BrokerSession session) {
    NavigableMap<String, String> config = new TreeMap<>();
    List<ConfigEntry> page;
    do {
      String last = config.isEmpty() ? "" : config.lastKey();
      ListConfigRequest request = ListConfigRequest.newBuilder().setStartAfter(last).build();
      page = session.call(VezAdminGrpc.getListConfigMethod(), request).getEntriesList();
      page.forEach(entry -> config.put(entry.getKey(), entry.getValue()));
    } while (!page.isEmpty());
    return config;
  }

  private static List<ApiKey> apiKeys(BrokerSession session) {
    return session
        .call(VezAdminGrpc.getListApiKeysMethod(), ListApiKeysRequest.getDefaultInstance())
        .getKeysList()
        .stream()
        .filter(key -> !key.getSuperadmin())
        .toList();
  }

  /**
   * Returns the definitions from which another broker can be set up. Dead-letter queues are created
   * with their queues, so they are omitted unless they have settings. If several API keys have the
   * same name, the newest one wins. A burst whose rate was removed is omitted, because a broker
   * would reject it.
   */
  Definitions definitions() {
    Definitions portable =
        new Definitions(new TreeMap<>(targets), new TreeMap<>(config), new TreeMap<>(), patterns());
    portable.targets().replaceAll(this::withoutLoneBurst);
    portable.targets().keySet().removeIf(this::isCreatedWithAnother);
    apiKeys.forEach(key -> portable.apiKeys().put(key.getName(), key));
    // The settings of shared limits contain their rates.
    portable.config().keySet().removeIf(key -> ThrottleKey.limitOf(key) != null);
    // Importing these would give another broker this broker's name, backup time and upgrade hold.
    portable.config().remove(ConfigView.BACKUP_BROKER);
    portable.config().remove(ConfigView.LATEST_BACKUP);
    portable.config().remove(ConfigView.UPGRADE_HOLD);
    return portable;
  }

  /** Returns the targets that have a burst but no rate. */
  List<Target> loneBursts() {
    return targets.entrySet().stream()
        .filter(each -> !withoutLoneBurst(each.getKey(), each.getValue()).equals(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private Layers withoutLoneBurst(Target target, Layers layers) {
    return hasRate(layers) || hasRate(targets.getOrDefault(target.parent(), Layers.NONE))
        ? layers
        : new Layers(
            Definitions.withoutBurst(layers.declared()),
            Definitions.withoutBurst(layers.overridden()));
  }

  private static boolean hasRate(Layers layers) {
    return Definitions.hasRate(layers.declared()) || Definitions.hasRate(layers.overridden());
  }

  private boolean isCreatedWithAnother(Target target) {
    String name = target.queue();
    return name.endsWith(Catalogue.DEAD_LETTER_SUFFIX)
        && targets.containsKey(
            Target.ofQueue(
                name.substring(0, name.length() - Catalogue.DEAD_LETTER_SUFFIX.length())))
        && Layers.NONE.equals(targets.get(target));
  }
}
