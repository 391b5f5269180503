package dev.vez.adapters.grpc.codec;

import dev.vez.domain.config.Target;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.SettingsAdmin.Page;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.protos.vez.v1.ConfigEntry;
import dev.vez.protos.vez.v1.DescribeQueuesResponse;
import dev.vez.protos.vez.v1.EraseTenantResponse;
import dev.vez.protos.vez.v1.ListConfigResponse;
import dev.vez.protos.vez.v1.ListQueuesResponse;
import dev.vez.protos.vez.v1.ListSettingsResponse;
import dev.vez.protos.vez.v1.ListSharedLimitsResponse;
import dev.vez.protos.vez.v1.QueueDescription;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.SharedLimitLevel;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Merges two responses of a list method from different Raft groups. If either was cut off at a
 * limit, the result ends no later than that one, so the next page misses nothing.
 */
public final class MergedLists {

  /** A page of settings ends after this size. Clients accept responses of up to 4 MiB. */
  private static final int SETTINGS_BYTES = 1 << 20;

  /** A list of configuration entries that is larger than this may have been cut off. */
  private static final int CONFIG_BYTES =
      ConfigAdmin.LIST_BYTES_MAX - ScriptConfig.KEY_BYTES_MAX - ConfigAdmin.VALUE_BYTES_MAX;

  private MergedLists() {}

  /** Adds up what an erasure has removed from two groups. */
  public static EraseTenantResponse erasures(EraseTenantResponse a, EraseTenantResponse b) {
    return EraseTenantResponse.newBuilder()
        .setMessages(a.getMessages() + b.getMessages())
        .setApiKeys(a.getApiKeys() + b.getApiKeys())
        .setStillActive(a.getStillActive() || b.getStillActive())
        .build();
  }

  public static ListQueuesResponse queues(ListQueuesResponse a, ListQueuesResponse b) {
    return ListQueuesResponse.newBuilder()
        .addAllQueues(sorted(a.getQueuesList(), b.getQueuesList(), QueueInfo::getName))
        .build();
  }

  public static dev.vez.protos.fila.v1.ListQueuesResponse filaQueues(
      dev.vez.protos.fila.v1.ListQueuesResponse a, dev.vez.protos.fila.v1.ListQueuesResponse b) {
    return a.toBuilder()
        .clearQueues()
        .addAllQueues(sorted(a.getQueuesList(), b.getQueuesList(), queue -> queue.getName()))
        .build();
  }

  public static DescribeQueuesResponse descriptions(
      DescribeQueuesResponse a, DescribeQueuesResponse b) {
    return DescribeQueuesResponse.newBuilder()
        .addAllQueues(sorted(a.getQueuesList(), b.getQueuesList(), QueueDescription::getName))
        .build();
  }

  public static ListSharedLimitsResponse sharedLimits(
      ListSharedLimitsResponse a, ListSharedLimitsResponse b) {
    var all = sorted(a.getLimitsList(), b.getLimitsList(), SharedLimitLevel::getName);
    return ListSharedLimitsResponse.newBuilder()
        .addAllLimits(all.subList(0, Math.min(all.size(), QueueStats.SHARED_LIMITS_MAX)))
        .build();
  }

  public static ListConfigResponse config(ListConfigResponse a, ListConfigResponse b) {
    var all = sorted(a.getEntriesList(), b.getEntriesList(), ConfigEntry::getKey);
    return ListConfigResponse.newBuilder()
        .addAllEntries(firstEntries(all, entry -> entry.getKey() + entry.getValue()))
        .build();
  }

  public static dev.vez.protos.fila.v1.ListConfigResponse filaConfig(
      dev.vez.protos.fila.v1.ListConfigResponse a, dev.vez.protos.fila.v1.ListConfigResponse b) {
    var all = sorted(a.getEntriesList(), b.getEntriesList(), entry -> entry.getKey());
    var page = firstEntries(all, entry -> entry.getKey() + entry.getValue());
    return a.toBuilder().clearEntries().addAllEntries(page).setTotalCount(page.size()).build();
  }

  private static <T> List<T> firstEntries(List<T> all, Function<T, String> text) {
    int count = 0;
    long bytes = 0;
    while (count < Math.min(all.size(), ConfigAdmin.ENTRIES_MAX) && bytes <= CONFIG_BYTES) {
      bytes += text.apply(all.get(count++)).getBytes(StandardCharsets.UTF_8).length;
    }
    return all.subList(0, count);
  }

  public static ListSettingsResponse settings(ListSettingsResponse a, ListSettingsResponse b) {
    Optional<Target> next =
        Stream.of(a, b)
            .flatMap(each -> Page.startOf(each.getNextPageToken()).stream())
            .min(Comparator.naturalOrder());
    ListSettingsResponse.Builder page = ListSettingsResponse.newBuilder();
    long bytes = 0;
    for (SettingsView view : sorted(a.getTargetsList(), b.getTargetsList(), MergedLists::target)) {
      if (next.isPresent() && target(view).compareTo(next.get()) >= 0) {
        break;
      }
      if (bytes > SETTINGS_BYTES) {
        return page.setNextPageToken(Page.tokenOf(target(view))).build();
      }
      page.addTargets(view);
      bytes += view.getSerializedSize();
    }
    return page.setNextPageToken(next.map(Page::tokenOf).orElse("")).build();
  }

  private static Target target(SettingsView view) {
    var target = view.getTarget();
    return new Target(target.getQueue(), target.getTenant() + target.getLimit());
  }

  private static <T, K extends Comparable<K>> List<T> sorted(
      List<T> a, List<T> b, Function<T, K> key) {
    return Stream.concat(a.stream(), b.stream()).sorted(Comparator.comparing(key)).toList();
  }
}
