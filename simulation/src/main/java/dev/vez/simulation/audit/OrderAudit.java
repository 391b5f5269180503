package dev.vez.simulation.audit;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the order of messages: the positions of a stream's messages, and the order in which
 * messages of a tenant are first delivered. Delivery order can only be checked if all leases were
 * observed, so only within the term of one leader, and until a consumer leaves.
 *
 * <p>A lease that expires before it can be sent, for example during a slow commit, is never
 * delivered. Its message must then have been leased in order.
 */
final class OrderAudit {

  /** One queue during the term of one leader. */
  private record Stretch(String queue, long term) {}

  private record Sender(long origin, String queue) {}

  private record Leased(MessagePosition message, long term) {}

  private record First(MessageStory message, MessagePosition position) {}

  private final boolean isRouted;
  private final Findings findings;

  /** Delivered messages of each stream, in the order of their calls. */
  private final Map<Sender, NavigableMap<Long, First>> sent = new LinkedHashMap<>();

  /** The first lease of each message in each term, whether or not it was delivered. */
  private final Map<Leased, LeaseId> firstLeases = new HashMap<>();

  /**
   * First deliveries of each tenant, sorted by first lease. If deliveries pass through several
   * nodes, they may arrive in another order, and are only checked at the end.
   */
  private final Map<Stretch, Map<String, NavigableMap<LeaseId, First>>> firsts =
      new LinkedHashMap<>();

  /** Periods that are no longer checked, because a lease may have ended without being observed. */
  private final Set<Stretch> spoilt = new HashSet<>();

  OrderAudit(boolean isRouted, Findings findings) {
    this.isRouted = isRouted;
    this.findings = findings;
  }

  /** An entry has leased the message that was published at this position. */
  void leased(MessagePosition message, LeaseId lease, GroupLog log) {
    firstLeases.putIfAbsent(new Leased(message, log.term(lease.index())), lease);
  }

  /**
   * A message was delivered under a new lease.
   *
   * @param mayBeRedriven whether it may have come back from the dead-letter queue
   */
  void delivered(MessageStory message, LeaseStory lease, boolean mayBeRedriven, GroupLog log) {
    boolean isFirst =
        lease.queue.equals(message.call.queue())
            && message.leases.size() == 1
            && lease.attempts == 0
            && !mayBeRedriven;
    if (!isFirst) {
      return;
    }
    if (message.position != null && message.call.origin() != 0) {
      sent.computeIfAbsent(
              new Sender(message.call.origin(), message.call.queue()), _ -> new TreeMap<>())
          .put(message.calledAt, new First(message, message.position));
    }
    if (!message.call.publication().isPlain()) {
      return; // It may have waited, or have the place of a message that it has replaced.
    }
    long term = log.term(lease.id.index());
    Stretch stretch = new Stretch(lease.queue, term);
    // A message from an earlier term may have been leased before without being observed.
    if (!spoilt.contains(stretch)
        && message.position != null
        && message.tenant != null
        && message.position.index() > log.firstIndexOf(term)) {
      NavigableMap<LeaseId, First> deliveries =
          firsts
              .computeIfAbsent(stretch, _ -> new LinkedHashMap<>())
              .computeIfAbsent(message.tenant, _ -> new TreeMap<>());
      LeaseId firstLease = firstLeases.getOrDefault(new Leased(message.position, term), lease.id);
      First first = new First(message, message.position);
      Map.Entry<LeaseId, First> last = deliveries.lastEntry();
      deliveries.put(firstLease, first);
      if (isRouted || last == null) {
        return;
      }
      if (firstLease.equals(lease.id)) {
        checkTenant(last.getValue().position(), first);
      } else {
        checkTenant(deliveries);
      }
    }
  }

  /** Checks at the end of the run what needs all answers and all unobserved leases. */
  void end() {
    sent.values().forEach(this::checkConnection);
    firsts.values().forEach(tenants -> tenants.values().forEach(this::checkTenant));
  }

  private void checkTenant(NavigableMap<LeaseId, First> deliveries) {
    MessagePosition before = null;
    for (First first : deliveries.values()) {
      checkTenant(before, first);
      before = first.position();
    }
  }

  private void checkTenant(@Nullable MessagePosition before, First first) {
    if (before != null && before.compareTo(first.position()) > 0) {
      findings.breach(
          Invariant.FIFO_WITHIN_TENANT,
          first.message()
              + " lies at "
              + first.position()
              + ", but was first delivered after a message of its tenant at "
              + before);
    }
  }

  /** Ends the check of a queue for these terms, because leases may not be observed from now on. */
  void spoil(String queue, long firstTerm, long lastTerm) {
    for (long term = firstTerm; term <= lastTerm; term++) {
      Stretch stretch = new Stretch(queue, term);
      spoilt.add(stretch);

      firsts.remove(stretch);
    }
  }

  /**
   * Checks that the messages of one stream to one queue are in the order of their calls. Those with
   * an unknown outcome may come later.
   */
  private void checkConnection(NavigableMap<Long, First> messages) {
    MessagePosition before = MessagePosition.NONE;
    for (First each : messages.values()) {
      if (each.message().answer != AuditedAnswer.ACCEPTED || each.message().isConfirmed) {
        continue;
      }
      if (before.compareTo(each.position()) >= 0) {
        findings.breach(
            Invariant.FIFO_WITHIN_TENANT,
            each.message()
                + " is stored at "
                + each.position()
                + ", but one that its stream has sent before is at "
                + before);
      }
      before = each.position();
    }
  }
}
