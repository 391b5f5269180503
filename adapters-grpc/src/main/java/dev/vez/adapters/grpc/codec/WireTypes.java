package dev.vez.adapters.grpc.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueStats.SharedLimitStats;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.fila.v1.ListConfigResponse;
import dev.vez.protos.fila.v1.ListQueuesResponse;
import dev.vez.protos.fila.v1.PerFairnessKeyStats;
import dev.vez.protos.fila.v1.PerThrottleKeyStats;
import dev.vez.protos.fila.v1.QueueConfig;
import dev.vez.protos.fila.v1.QueueInfo;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.MessageMetadata;
import dev.vez.protos.vez.v1.MessageTimestamps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Converts between protobuf messages and the types of the API port. */
public final class WireTypes {

  /** Micro-tokens per token. */
  static final double MICROS = 1_000_000;

  private WireTypes() {}

  /** Converts a delivery for {@code fila.v1}. */
  public static ConsumeResponse delivered(Delivery delivery) {
    dev.vez.domain.message.MessageMetadata info = delivery.message();
    var message = merge(dev.vez.protos.fila.v1.Message.newBuilder(), delivery.content());
    message.setId(info.id().toString());
    message
        .getMetadataBuilder()
        .setFairnessKey(delivery.tenant())
        .setWeight(info.weight())
        .addAllThrottleKeys(info.sharedLimits())
        .setAttemptCount(info.attempts())
        .setQueueId(delivery.queue());
    message
        .getTimestampsBuilder()
        .setEnqueuedAt(timestamp(info.publishedAtMillis()))
        .setLeasedAt(timestamp(delivery.leasedAtMillis()));
    return ConsumeResponse.newBuilder().setMessage(message).build();
  }

  public static Message message(Delivery delivery) {
    dev.vez.domain.message.MessageMetadata info = delivery.message();
    return message(delivery.content())
        .setId(info.id().toString())
        .setMetadata(
            MessageMetadata.newBuilder()
                .setTenant(delivery.tenant())
                .setLane(info.lane().name())
                .setWeight(info.weight())
                .addAllSharedLimits(info.sharedLimits())
                .setAttempts(info.attempts())
                .setQueue(delivery.queue()))
        .setTimestamps(
            MessageTimestamps.newBuilder()
                .setPublishedAt(timestamp(info.publishedAtMillis()))
                .setLeasedAt(timestamp(delivery.leasedAtMillis())))
        .build();
  }

  /** Returns a message with the fields that its producer sent. Does not copy the payload. */
  static Message.Builder message(MessageContent content) {
    return merge(Message.newBuilder(), content);
  }

  private static <B extends MessageLite.Builder> B merge(B message, MessageContent content) {
    try {
      CodedInputStream encoded = shared(content.encoded()).newCodedInput();
      encoded.enableAliasing(true);
      message.mergeFrom(encoded);
      return message;
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  /** Converts bytes without copying them. */
  public static ByteString shared(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.offset(), bytes.size());
  }

  public static NewQueue newQueue(CreateQueueRequest request) {
    QueueConfig config = request.getConfig();
    return new NewQueue(
        request.getName(),
        config.getOnEnqueueScript(),
        config.getOnFailureScript(),
        count(config.getVisibilityTimeoutMs()));
  }

  public static ListQueuesResponse queueList(List<QueueSummary> queues, int clusterNodes) {
    ListQueuesResponse.Builder list =
        ListQueuesResponse.newBuilder().setClusterNodeCount(clusterNodes);
    for (QueueSummary queue : queues) {
      list.addQueues(
          QueueInfo.newBuilder()
              .setName(queue.name())
              .setDepth(queue.depth())
              .setInFlight(queue.leased())
              .setActiveConsumers(queue.consumers())
              .setLeaderNodeId(queue.leaderNodeId()));
    }
    return list.build();
  }

  public static GetStatsResponse stats(QueueStats stats) {
    GetStatsResponse.Builder answer =
        GetStatsResponse.newBuilder()
            .setDepth(stats.summary().depth())
            .setInFlight(stats.summary().leased())
            .setActiveFairnessKeys(stats.activeTenants())
            .setActiveConsumers(stats.summary().consumers())
            .setQuantum(stats.quantum())
            .setLeaderNodeId(stats.summary().leaderNodeId())
            .setReplicationCount(stats.replicas());
    for (TenantStats tenant : stats.tenants()) {
      answer.addPerKeyStats(
          PerFairnessKeyStats.newBuilder()
              .setKey(tenant.tenant())
              .setPendingCount(tenant.pending())
              .setCurrentDeficit(tenant.deficit())
              .setWeight(tenant.weight()));
    }
    for (SharedLimitStats limit : stats.sharedLimits()) {
      answer.addPerThrottleStats(
          PerThrottleKeyStats.newBuilder()
              .setKey(limit.sharedLimit())
              .setTokens(limit.tokensMicros() / MICROS)
              .setRatePerSecond(limit.rateMicros() / MICROS)
              .setBurst(limit.burstMicros() / MICROS));
    }
    return answer.build();
  }

  public static ListConfigResponse configList(List<ConfigEntry> entries) {
    ListConfigResponse.Builder list = ListConfigResponse.newBuilder().setTotalCount(entries.size());
    for (ConfigEntry entry : entries) {
      list.addEntries(
          dev.vez.protos.fila.v1.ConfigEntry.newBuilder()
              .setKey(entry.key())
              .setValue(entry.value()));
    }
    return list.build();
  }

  static Timestamp timestamp(long epochMillis) {
    return Timestamp.newBuilder()
        .setSeconds(Math.floorDiv(epochMillis, 1_000L))
        .setNanos((int) Math.floorMod(epochMillis, 1_000L) * 1_000_000)
        .build();
  }

  /** Converts an unsigned count. Values that do not fit into a long become the maximum. */
  public static long count(long unsigned) {
    return unsigned < 0 ? Long.MAX_VALUE : unsigned;
  }

  /** Returns the name of a Raft group in responses: empty for {@code default}. */
  public static String groupName(GroupId group) {
    return group.isDefault() ? "" : group.name();
  }
}
