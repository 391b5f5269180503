package dev.vez.ports.storage;

import dev.vez.domain.config.Target;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.RecordKey.OfApiKey;
import dev.vez.domain.record.RecordKey.OfAuthentication;
import dev.vez.domain.record.RecordKey.OfCatalogue;
import dev.vez.domain.record.RecordKey.OfConfig;
import dev.vez.domain.record.RecordKey.OfConsumer;
import dev.vez.domain.record.RecordKey.OfDelayed;
import dev.vez.domain.record.RecordKey.OfDigest;
import dev.vez.domain.record.RecordKey.OfFailure;
import dev.vez.domain.record.RecordKey.OfFlow;
import dev.vez.domain.record.RecordKey.OfGroup;
import dev.vez.domain.record.RecordKey.OfIdempotencyKey;
import dev.vez.domain.record.RecordKey.OfKeyCheck;
import dev.vez.domain.record.RecordKey.OfKeyDeadline;
import dev.vez.domain.record.RecordKey.OfLease;
import dev.vez.domain.record.RecordKey.OfMember;
import dev.vez.domain.record.RecordKey.OfMessage;
import dev.vez.domain.record.RecordKey.OfPayload;
import dev.vez.domain.record.RecordKey.OfQueue;
import dev.vez.domain.record.RecordKey.OfSettings;
import dev.vez.domain.record.RecordKey.OfSharedLimit;
import dev.vez.domain.record.RecordKey.OfTenantSettings;
import dev.vez.domain.record.RecordKey.OfUniqueKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/**
 * The order defined by {@link RecordKey}: by type, then by components from left to right, text by
 * its UTF-8 bytes.
 */
public final class RecordKeyOrder implements Comparator<RecordKey> {

  public static final RecordKeyOrder INSTANCE = new RecordKeyOrder();

  private RecordKeyOrder() {}

  @Override
  public int compare(RecordKey left, RecordKey right) {
    int byType = left.type().compareTo(right.type());
    if (byType != 0) {
      return byType;
    }
    int byQueue = left.queue().compareTo(right.queue());
    return byQueue != 0 ? byQueue : compareWithinQueue(left, right);
  }

  private static int compareWithinQueue(RecordKey left, RecordKey right) {
    return switch (left) {
      case OfFlow(_, var tenant) -> compareText(tenant, ((OfFlow) right).tenant());
      case OfMessage message -> compareMessages(message, (OfMessage) right);
      case OfPayload(_, var published) -> published.compareTo(((OfPayload) right).published());
      case OfLease(_, var lease) -> lease.compareTo(((OfLease) right).lease());
      case OfConsumer(_, var consumer) -> consumer.compareTo(((OfConsumer) right).consumer());
      case OfDelayed delayed -> compareDelayed(delayed, (OfDelayed) right);
      case RecordKey.OfLanes lane -> compareLanes(lane, (RecordKey.OfLanes) right);
      case RecordKey.OfJob(_, var id) -> id.compareTo(((RecordKey.OfJob) right).id());
      case OfUniqueKey(_, var key) -> compareText(key, ((OfUniqueKey) right).uniqueKey());
      case OfFailure(_, var published) -> published.compareTo(((OfFailure) right).published());
      case OfIdempotencyKey(_, var key) ->
          compareText(key, ((OfIdempotencyKey) right).idempotencyKey());
      case OfKeyCheck expiry -> compareKeyChecks(expiry, (OfKeyCheck) right);
      case OfTenantSettings(_, var tenant) ->
          compareText(tenant, ((OfTenantSettings) right).tenant());
      case OfCatalogue(var name) -> compareText(name, ((OfCatalogue) right).name());
      case OfSharedLimit(var sharedLimit) ->
          compareText(sharedLimit, ((OfSharedLimit) right).sharedLimit());
      case OfSettings(var target) -> {
        Target other = ((OfSettings) right).target();
        int byQueue = compareText(target.queue(), other.queue());
        yield byQueue == 0 ? compareText(target.key(), other.key()) : byQueue;
      }
      case OfConfig(var name) -> compareText(name, ((OfConfig) right).name());
      case OfApiKey(var id) -> compareText(id, ((OfApiKey) right).id());
      case OfMember(var nodeId) -> Long.compare(nodeId, ((OfMember) right).nodeId());
      case OfQueue _, OfDigest _, OfKeyDeadline _, RecordKey.OfSchedules _ -> 0;
      case OfGroup(), OfAuthentication(), RecordKey.OfDirectory(), RecordKey.OfFence() -> 0;
    };
  }

  private static int compareMessages(OfMessage left, OfMessage right) {
    int byTenant = compareText(left.tenant(), right.tenant());
    return byTenant != 0 ? byTenant : left.position().compareTo(right.position());
  }

  private static int compareDelayed(OfDelayed left, OfDelayed right) {
    int byTenant = compareText(left.tenant(), right.tenant());
    if (byTenant != 0) {
      return byTenant;
    }
    int byTime = Long.compare(left.dueMicros(), right.dueMicros());
    return byTime != 0 ? byTime : left.position().compareTo(right.position());
  }

  private static int compareLanes(RecordKey.OfLanes left, RecordKey.OfLanes right) {
    int order = compareText(left.tenant(), right.tenant());
    if (order == 0 && left instanceof RecordKey.OfLaneTimer timer) {
      order = Long.compare(timer.micros(), ((RecordKey.OfLaneTimer) right).micros());
    }
    if (order == 0) {
      order = compareText(left.lane(), right.lane());
    }
    return order == 0 && left instanceof RecordKey.OfLaneMessage message
        ? message.position().compareTo(((RecordKey.OfLaneMessage) right).position())
        : order;
  }

  private static int compareKeyChecks(OfKeyCheck left, OfKeyCheck right) {
    int byTime = Long.compare(left.checkMicros(), right.checkMicros());
    return byTime != 0 ? byTime : compareText(left.idempotencyKey(), right.idempotencyKey());
  }

  /**
   * UTF-8 bytes have the same order as UTF-16 characters, except for characters outside the basic
   * multilingual plane.
   */
  private static int compareText(String left, String right) {
    int length = Math.min(left.length(), right.length());
    for (int i = 0; i < length; i++) {
      char ofLeft = left.charAt(i);
      char ofRight = right.charAt(i);
      if (ofLeft != ofRight) {
        return Character.isSurrogate(ofLeft) || Character.isSurrogate(ofRight)
            ? compareBytes(left, right)
            : Character.compare(ofLeft, ofRight);
      }
    }
    return Integer.compare(left.length(), right.length());
  }

  private static int compareBytes(String left, String right) {
    return Arrays.compareUnsigned(
        left.getBytes(StandardCharsets.UTF_8), right.getBytes(StandardCharsets.UTF_8));
  }
}
