package dev.vez.client.internal.worker;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Extend;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SubscribeRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Settlements and extensions, from when they are due until the broker has answered them. */
final class Outbound {

  /** Any broker accepts a request of this size. A larger ack is sent alone. */
  static final int REQUEST_BYTES = 48 * 1024;

  /** An upper bound for a lease ID with its framing and numbers. */
  static final int ITEM_BYTES = 64;

  /** Minimum time between reports of a job's progress. */
  private static final long PROGRESS_INTERVAL = Now.SECOND;

  /** A settlement or an extension. */
  static final class Item {
    final Attempt attempt;
    final boolean isExtension;
    ByteString leaseId = ByteString.EMPTY; // Once it is sent.

    Item(Attempt attempt, boolean isExtension) {
      this.attempt = attempt;
      this.isExtension = isExtension;
    }
  }

  /** The items of a request, in the order of their results. */
  record Sent(List<Item> items, Now at) {}

  final ArrayDeque<Item> queued = new ArrayDeque<>();
  final ArrayDeque<Sent> unanswered = new ArrayDeque<>();
  final List<Item> failed = new ArrayList<>(); // To send again after the next tick.

  void settle(Attempt attempt) {
    queued.add(new Item(attempt, false));
  }

  void extend(Attempt attempt) {
    if (!attempt.isExtensionQueued) {
      attempt.isExtensionQueued = true;
      queued.add(new Item(attempt, true));
    }
  }

  void retryFailed() {
    queued.addAll(failed);
    failed.clear();
  }

  /** Takes back the settlements that a stream has not answered. A repeat names the same lease. */
  void requeue() {
    List<Item> later = List.copyOf(queued);
    queued.clear();
    for (Sent sent : unanswered) {
      sent.items.stream().filter(each -> !each.isExtension).forEach(queued::add);
    }
    unanswered.clear();
    retryFailed();
    queued.addAll(later);
  }

  /** Moves as many queued items into a request as fit. */
  void fill(SubscribeRequest.Builder request, Now now) {
    if (queued.isEmpty()) {
      return;
    }
    SettleRequest.Builder settle = SettleRequest.newBuilder();
    List<Item> acks = new ArrayList<>();
    List<Item> nacks = new ArrayList<>();
    List<Item> extensions = new ArrayList<>();
    List<Item> done = new ArrayList<>();
    List<Item> releases = new ArrayList<>();
    Set<Attempt> extended = new HashSet<>();
    long size = 0;
    for (Item item = queued.peek(); item != null; item = queued.peek()) {
      Attempt attempt = item.attempt;
      if (item.isExtension && !needsExtension(attempt)) {
        attempt.isExtensionQueued = false;
        queued.remove();
        continue;
      }
      int itemSize = item.isExtension ? ITEM_BYTES + attempt.progress.size() : attempt.size;
      // The broker applies a nack before an extension of the same request, which would lose the
      // last progress.
      if ((size > 0 && size + itemSize > REQUEST_BYTES)
          || (!extended.isEmpty() && extended.contains(attempt))) {
        break;
      }
      size += itemSize;
      queued.remove();
      item.leaseId = attempt.leaseId;
      if (item.isExtension) {
        extended.add(attempt);
        extensions.add(item);
        settle.addExtends(extension(attempt, now));
        continue;
      }
      attempt.timesSent++;
      Done ack = attempt.ack;
      if (attempt.nack != null) {
        nacks.add(item);
        settle.addNacks(attempt.nack.toBuilder().setLeaseId(item.leaseId));
      } else if (ack == null) {
        releases.add(item);
        settle.addReleases(item.leaseId);
      } else if (ack.getSerializedSize() > 0) {
        done.add(item);
        settle.addDone(ack.toBuilder().setLeaseId(item.leaseId));
      } else {
        acks.add(item);
        settle.addAcks(item.leaseId);
      }
    }
    if (size > 0) {
      List.of(nacks, extensions, done, releases).forEach(acks::addAll); // The order of the results.
      unanswered.add(new Sent(acks, now));
      request.setSettle(settle);
    }
  }

  /** A job that has ended without an ack needs one only to leave its last progress. */
  private static boolean needsExtension(Attempt attempt) {
    return attempt.hasSlot() ? !attempt.isLost : attempt.hasNewProgress() && attempt.ack == null;
  }

  private static Extend.Builder extension(Attempt attempt, Now now) {
    attempt.isExtensionQueued = false;
    attempt.extended(now.micros());
    Extend.Builder extension =
        Extend.newBuilder().setLeaseId(attempt.leaseId).setDurationMs(attempt.visibilityMillis);
    if (attempt.delivery.getKeepsResult() && !attempt.progress.isEmpty()) {
      extension.setProgress(attempt.progress); // Also if unchanged: an extension can get lost.
      attempt.progressAt = now.micros() + PROGRESS_INTERVAL;
    }
    attempt.sentProgress = attempt.progress;
    return extension;
  }
}
