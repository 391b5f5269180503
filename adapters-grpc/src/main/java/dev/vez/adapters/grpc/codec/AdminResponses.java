package dev.vez.adapters.grpc.codec;

import dev.vez.domain.access.Grant;
import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.ApiKeyInfo;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.QueueStats.SharedLimitStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.protos.vez.v1.ApiKey;
import dev.vez.protos.vez.v1.ListApiKeysResponse;
import dev.vez.protos.vez.v1.ListConfigResponse;
import dev.vez.protos.vez.v1.ListQueuesResponse;
import dev.vez.protos.vez.v1.ListSharedLimitsResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Converts the lists that {@code vez.v1.VezAdmin} returns. */
public final class AdminResponses {

  private AdminResponses() {}

  public static ListQueuesResponse queues(List<QueueSummary> queues, GroupId group) {
    Map<String, Long> depths =
        queues.stream().collect(Collectors.toMap(QueueSummary::name, QueueSummary::depth));
    ListQueuesResponse.Builder list = ListQueuesResponse.newBuilder();
    for (QueueSummary queue : queues) {
      list.addQueuesBuilder()
          .setName(queue.name())
          .setGroup(WireTypes.groupName(group))
          .setPending(queue.depth() - queue.leased() - queue.delayed())
          .setRunning(queue.leased())
          .setScheduled(queue.delayed() - queue.retrying())
          .setRetrying(queue.retrying())
          .setDeadLetters(depths.getOrDefault(queue.deadLetterQueue(), 0L))
          .setWorkers(queue.consumers());
    }
    return list.build();
  }

  public static ListSharedLimitsResponse sharedLimits(List<SharedLimitStats> limits) {
    ListSharedLimitsResponse.Builder list = ListSharedLimitsResponse.newBuilder();
    for (SharedLimitStats limit : limits) {
      list.addLimitsBuilder()
          .setName(limit.sharedLimit())
          .setTokens(limit.tokensMicros() / WireTypes.MICROS)
          .setRate(limit.rateMicros() / WireTypes.MICROS)
          .setBurst(limit.burstMicros() / WireTypes.MICROS);
    }
    return list.build();
  }

  public static ListConfigResponse config(List<ConfigEntry> entries) {
    ListConfigResponse.Builder list = ListConfigResponse.newBuilder();
    entries.forEach(entry -> list.addEntriesBuilder().setKey(entry.key()).setValue(entry.value()));
    return list.build();
  }

  public static ListApiKeysResponse apiKeys(List<ApiKeyInfo> keys) {
    ListApiKeysResponse.Builder list = ListApiKeysResponse.newBuilder();
    for (ApiKeyInfo key : keys) {
      ApiKey.Builder converted =
          list.addKeysBuilder()
              .setKeyId(key.id())
              .setName(key.name())
              .setCreatedAtMs(key.createdAtMillis())
              .setExpiresAtMs(key.expiresAtMillis())
              .setSuperadmin(key.isSuperadmin())
              .setTenant(key.tenant());
      for (Grant grant : key.grants()) {
        converted
            .addPermissionsBuilder()
            .setKind(grant.kind().name().toLowerCase(Locale.ROOT))
            .setPattern(grant.pattern());
      }
    }
    return list.build();
  }
}
