package dev.vez.app.cli.definitions;

import dev.vez.app.cli.definitions.Definitions.Queue;
import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.CommandFailure;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.engine.catalogue.ConfigView;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.protos.fila.v1.AclPermission;
import dev.vez.protos.fila.v1.ApiKeyInfo;
import dev.vez.protos.fila.v1.ConfigEntry;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.GetAclRequest;
import dev.vez.protos.fila.v1.ListApiKeysRequest;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.protos.fila.v1.ListConfigResponse;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.fila.v1.QueueInfo;
import dev.vez.protos.vez.v1.GetQueueRequest;
import dev.vez.protos.vez.v1.GetQueueResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a broker has of everything that {@link Definitions} can contain.
 *
 * @param queues all queues by name, including dead-letter queues
 * @param config values of the runtime configuration by key
 * @param apiKeys API keys except those of superadmins, who need no permissions; the oldest first
 */
record BrokerState(
    SortedMap<String, Queue> queues, SortedMap<String, String> config, List<ApiKey> apiKeys) {

  /** An API key. Several keys can have the same name. */
  record ApiKey(String id, String name, List<AclPermission> permissions) {}

  static BrokerState read(BrokerSession session) {
    return new BrokerState(queues(session), config(session), apiKeys(session));
  }

  private static SortedMap<String, Queue> queues(BrokerSession session) {
    SortedMap<String, Queue> queues = new TreeMap<>();
    for (QueueInfo queue :
        session
            .call(FilaAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
            .getQueuesList()) {
      GetQueueResponse config =
          session.call(
              VezAdminGrpc.getGetQueueMethod(),
              GetQueueRequest.newBuilder().setQueue(queue.getName()).build());
      queues.put(
          queue.getName(),
          new Queue(
              config.getVisibilityTimeoutMs(),
              config.getOnEnqueueScript(),
              config.getOnFailureScript()));
    }
    return queues;
  }

  private static SortedMap<String, String> config(BrokerSession session) {
    ListConfigResponse list =
        session.call(FilaAdminGrpc.getListConfigMethod(), ListConfigRequest.getDefaultInstance());
    int longestEntry = ScriptConfig.KEY_BYTES_MAX + ConfigAdmin.VALUE_BYTES_MAX;
    if (list.getEntriesCount() == ConfigAdmin.ENTRIES_MAX
        || list.getSerializedSize() > ConfigAdmin.LIST_BYTES_MAX - longestEntry) {
      throw new CommandFailure(
          "the runtime configuration is too long for a file of definitions: expected fewer than %d"
                  .formatted(ConfigAdmin.ENTRIES_MAX)
              + " entries, and less than 3 MiB");
    }
    SortedMap<String, String> config = new TreeMap<>();
    for (ConfigEntry entry : list.getEntriesList()) {
      config.put(entry.getKey(), entry.getValue());
    }
    return config;
  }

  private static List<ApiKey> apiKeys(BrokerSession session) {
    List<ApiKey> keys = new ArrayList<>();
    for (ApiKeyInfo key :
        session
            .call(FilaAdminGrpc.getListApiKeysMethod(), ListApiKeysRequest.getDefaultInstance())
            .getKeysList()) {
      if (!key.getIsSuperadmin()) {
        keys.add(
            new ApiKey(
                key.getKeyId(),
                key.getName(),
                session
                    .call(
                        FilaAdminGrpc.getGetAclMethod(),
                        GetAclRequest.newBuilder().setKeyId(key.getKeyId()).build())
                    .getPermissionsList()));
      }
    }
    return keys;
  }

  /**
   * Returns the definitions from which another broker can be set up. Dead-letter queues are created
   * with their queues, so they are missing unless their configuration has been changed. If several
   * API keys have the same name, the newest one counts.
   */
  Definitions definitions() {
    SortedMap<String, Queue> defined = new TreeMap<>(queues);
    defined.entrySet().removeIf(queue -> isCreatedWithAnother(queue.getKey(), queue.getValue()));
    SortedMap<String, List<AclPermission>> permissions = new TreeMap<>();
    apiKeys.forEach(key -> permissions.put(key.name(), key.permissions()));
    Map<String, String> portable = new TreeMap<>(config);
    // An import would make another broker look like this one, and as if it had been backed up.
    portable.remove(ConfigView.BACKUP_BROKER);
    portable.remove(ConfigView.LATEST_BACKUP);
    return new Definitions(defined, portable, permissions);
  }

  private boolean isCreatedWithAnother(String name, Queue queue) {
    return name.endsWith(Catalogue.DEAD_LETTER_SUFFIX)
        && queues.containsKey(
            name.substring(0, name.length() - Catalogue.DEAD_LETTER_SUFFIX.length()))
        && queue.equals(new Queue(Settings.NONE.number(Setting.VISIBILITY_TIMEOUT), "", ""));
  }
}
