package dev.vez.client.internal.worker;

import static dev.vez.client.internal.worker.Outbound.ITEM_BYTES;
import static dev.vez.protos.vez.v1.SettleStatus.SETTLE_STATUS_CANCELLED;
import static dev.vez.protos.vez.v1.SettleStatus.SETTLE_STATUS_FAILED;
import static dev.vez.protos.vez.v1.SettleStatus.SETTLE_STATUS_LEASE_LOST;
import static dev.vez.protos.vez.v1.SettleStatus.SETTLE_STATUS_NOT_FOUND;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.worker.Attempt.State;
import dev.vez.client.internal.worker.Outbound.Item;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NackResult;
import dev.vez.protos.vez.v1.Permanent;
import dev.vez.protos.vez.v1.SettleStatus;
import io.grpc.Status.Code;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Follows each settlement until the broker has answered it, and derives the attempt's outcome. */
final class Settlements {

  /** A worker takes no more jobs at this many unconfirmed settlements, plus two windows. */
  private static final int UNCONFIRMED_MAX = 1_000;

  /** The same for nacks, plus one for each slot, so that it cannot outrun an on_failure script. */
  private static final int UNCONFIRMED_NACKS_MAX = 32;

  /** More messages than this are rarely late at the same time. */
  private static final int LATE_ACKS_MAX = 1_000;

  /** For the job's type and the state machine's own errors. */
  private static final int NACK_BYTES = 1_536;

  private static final int REJECTION_BYTES = 4_200;

  private final Shell shell;
  private final Outbound outbound;

  /** The unconfirmed acks, by message ID. */
  private final Map<String, Attempt> acks = new HashMap<>();

  /** The broker may be delivering their messages to this worker again. */
  private final Map<String, Attempt> lateAcks = new LinkedHashMap<>();

  private int unconfirmed;
  private int unconfirmedNacks;

  Settlements(Shell shell, Outbound outbound) {
    this.shell = shell;
    this.outbound = outbound;
  }

  static boolean isRefusal(SettleStatus status) {
    return status == SETTLE_STATUS_LEASE_LOST || status == SETTLE_STATUS_NOT_FOUND;
  }

  static String jobType(Attempt attempt) {
    return Arguments.sanitized(attempt.delivery.getMessage().getType(), 128);
  }

  boolean areConfirmed() {
    return unconfirmed == 0;
  }

  boolean isBacklogged(int concurrency, int fixedPrefetch) {
    return unconfirmed >= UNCONFIRMED_MAX + 2 * (concurrency + fixedPrefetch)
        || unconfirmedNacks >= UNCONFIRMED_NACKS_MAX + concurrency;
  }

  void ack(Attempt attempt, Done ack, int encodedSize, int bytesMax) {
    int size = encodedSize + ITEM_BYTES;
    if (size > bytesMax && Attempt.hasEffects(ack)) { // The broker would end the stream.
      String limit = bytesMax + " bytes (server.max_message_bytes)";
      reject(attempt, ack, "the total size must be at most " + limit + ", but is " + size);
    } else {
      queue(attempt, ack, null, size);
    }
  }

  /** Acks a delivery if its job has succeeded here, but too late. Returns whether it has. */
  boolean ackAgain(Delivery delivery, Now now) {
    String id = delivery.getMessage().getId();
    Attempt attempt = acks.containsKey(id) ? acks.get(id) : lateAcks.remove(id);
    if (attempt != null) {
      attempt.lease(delivery, now);
      attempt.timesSent = 0;
      if (attempt.state == State.ENDED) {
        queue(attempt, attempt.ack, null, attempt.size);
      }
    }
    return attempt != null;
  }

  void nack(Attempt attempt, Nack.Builder nack, int size) {
    String type = jobType(attempt);
    if (!type.isEmpty()) { // The prefix separates job types in the broker's error groups.
      nack.setError("[" + type + "] " + nack.getError());
    }
    queue(attempt, null, nack.build(), ITEM_BYTES + NACK_BYTES + size);
  }

  void release(Attempt attempt) {
    queue(attempt, null, null, ITEM_BYTES);
  }

  /** Dead-letters a job whose ack cannot be applied, because a retry would repeat its work. */
  private void reject(Attempt attempt, Done ack, String why) {
    attempt.rejection =
        "cannot publish the job's messages or store its result: " + Arguments.sanitized(why, 1_024);
    Nack.Builder nack =
        Nack.newBuilder()
            .setError(attempt.rejection)
            .setPermanent(Permanent.getDefaultInstance())
            .putAllUsed(ack.getUsedMap());
    if (ack.getWorkedMs() != 0) {
      nack.setWorkedMs(ack.getWorkedMs());
    }
    // With a report of usage, it is sent alone, so that its size need not be known.
    nack(attempt, nack, ack.getUsedCount() > 0 ? Outbound.REQUEST_BYTES : REJECTION_BYTES);
  }

  private void queue(Attempt attempt, @Nullable Done ack, @Nullable Nack nack, int size) {
    if (attempt.state == State.SETTLING) { // It replaces one that has failed.
      forget(attempt);
    }
    attempt.state = State.SETTLING;
    attempt.ack = ack;
    attempt.nack = nack;
    attempt.size = size;
    attempt.timesSent = 0;
    unconfirmed++;
    if (nack != null) {
      unconfirmedNacks++;
    } else if (ack != null) {
      acks.put(attempt.id, attempt);
    }
    outbound.settle(attempt);
  }

  private void forget(Attempt attempt) {
    unconfirmed--;
    if (attempt.nack != null) {
      unconfirmedNacks--;
    } else if (attempt.ack != null) {
      acks.remove(attempt.id);
    }
  }

  void answered(Item item, SettleStatus status, NackResult nackResult, Failure failure, Now now) {
    Attempt attempt = item.attempt;
    if (status == SETTLE_STATUS_FAILED) {
      failed(item, failure);
    } else if (isRefusal(status)) {
      refused(item, status, now);
    } else if (attempt.nack != null) {
      conclude(attempt, outcomeOf(nackResult));
    } else if (attempt.ack == null) {
      conclude(attempt, OutcomeKind.RELEASED);
    } else {
      if (status == SETTLE_STATUS_CANCELLED) {
        shell.log(Notice.NOT_PUBLISHED, attempt, "");
      }
      conclude(attempt, OutcomeKind.SUCCEEDED);
    }
  }

  private static OutcomeKind outcomeOf(NackResult result) {
    return switch (result) {
      case NACK_RESULT_RETRYING -> OutcomeKind.RETRYING;
      case NACK_RESULT_POSTPONED -> OutcomeKind.POSTPONED;
      case NACK_RESULT_DEAD -> OutcomeKind.DEAD;
      case NACK_RESULT_DROPPED -> OutcomeKind.CANCELLED;
      case NACK_RESULT_UNSPECIFIED, UNRECOGNIZED -> OutcomeKind.UNKNOWN;
    };
  }

  private void refused(Item item, SettleStatus status, Now now) {
    Attempt attempt = item.attempt;
    boolean isLateAck = attempt.ack != null && status == SETTLE_STATUS_LEASE_LOST;
    if (!item.leaseId.equals(attempt.leaseId)) {
      outbound.settle(attempt); // The message has been delivered to this worker again.
    } else if (attempt.timesSent <= 1 || isLateAck) {
      lose(attempt);
      conclude(attempt, OutcomeKind.LOST);
      if (isLateAck) {
        rememberLateAck(attempt);
      }
    } else if (attempt.expiresAt <= now.micros()) {
      lose(attempt);
      conclude(attempt, OutcomeKind.UNKNOWN);
    } else if (attempt.nack != null) {
      conclude(attempt, OutcomeKind.UNKNOWN);
    } else { // Under a valid lease, a repeat is refused because the first one was applied.
      conclude(attempt, attempt.ack == null ? OutcomeKind.RELEASED : OutcomeKind.SUCCEEDED);
    }
  }

  private void rememberLateAck(Attempt attempt) {
    attempt.delivery = // Frees the payload.
        Delivery.newBuilder().setMessage(Message.newBuilder().setId(attempt.id)).build();
    attempt.shell = null;
    lateAcks.put(attempt.id, attempt);
    if (lateAcks.size() > LATE_ACKS_MAX) {
      lateAcks.remove(lateAcks.keySet().iterator().next());
    }
  }

  private void failed(Item item, Failure failure) {
    Attempt attempt = item.attempt;
    Nack nack = attempt.nack;
    if (failure.getRetryable()
        || failure.getCode() == Code.RESOURCE_EXHAUSTED.value()
        || failure.getCode() == Code.UNAVAILABLE.value()) {
      outbound.failed.add(item);
    } else if (attempt.ack != null && Attempt.hasEffects(attempt.ack)) {
      reject(attempt, attempt.ack, failure.getMessage());
    } else if (nack != null
        && nack.getVerdictCase() != Nack.VerdictCase.VERDICT_NOT_SET
        && failure.getCode() == Code.INVALID_ARGUMENT.value()) {
      shell.log(Notice.INVALID_VERDICT, attempt, failure.getMessage());
      Nack.Builder plain = nack.toBuilder().clearVerdict();
      if (attempt.isLastOfType && !nack.hasPermanent()) {
        plain.setPermanent(Permanent.getDefaultInstance());
      }
      queue(attempt, null, plain.build(), attempt.size);
    } else {
      if (attempt.hasBegun) {
        shell.log(Notice.UNSETTLED, attempt, failure.getMessage());
      }
      conclude(attempt, OutcomeKind.UNKNOWN);
    }
  }

  /** Notes that the broker no longer knows a job's lease. */
  void lose(Attempt attempt) {
    if (attempt.hasBegun && !attempt.isLost) {
      attempt.isLost = true;
      shell.log(Notice.LEASE_LOST, attempt, "");
    }
  }

  /** Returns the started jobs with an unconfirmed settlement. Call it only without a stream. */
  List<Attempt> awaitingOutcome() {
    return outbound.queued.stream()
        .filter(each -> each.attempt.hasBegun && !each.isExtension)
        .map(each -> each.attempt)
        .toList();
  }

  void giveUp() {
    List<Attempt> left = awaitingOutcome();
    if (!left.isEmpty()) {
      String ids = left.stream().map(each -> each.id).collect(Collectors.joining(", "));
      shell.log(Notice.UNCONFIRMED, null, ids);
    }
    left.forEach(each -> conclude(each, OutcomeKind.UNKNOWN));
  }

  private void conclude(Attempt attempt, OutcomeKind kind) {
    forget(attempt);
    attempt.state = State.ENDED;
    if (attempt.hasBegun && !attempt.hasOutcome) {
      attempt.hasOutcome = true;
      shell.outcome(attempt, kind, isError(attempt, kind));
    }
  }

  /** Only a job's first failure and its dead letter are errors, so that retries raise no alerts. */
  private static boolean isError(Attempt attempt, OutcomeKind kind) {
    Nack nack = attempt.nack;
    if (kind == OutcomeKind.DEAD || !attempt.rejection.isEmpty()) {
      return true;
    }
    boolean isUnknown = kind == OutcomeKind.UNKNOWN;
    if (!(isUnknown || kind == OutcomeKind.RETRYING)
        || nack == null
        || !Attempt.usesAttempt(nack)) {
      return false;
    }
    if (isUnknown && (attempt.delivery.getLastAttempt() || nack.hasPermanent())) {
      return true;
    }
    boolean isDeliberate =
        nack.hasRetryAfter() || nack.hasPause() || attempt.stopReason == StopCause.CANCELLED;
    return !isDeliberate && !attempt.hasFailedBefore();
  }
}
