package dev.vez.simulation.audit;

import java.util.Locale;

/** Invariants that must hold in every run, whatever faults occur. */
public enum Invariant {
  NO_ACCEPTED_MESSAGE_LOST(
      "An accepted message is delivered until it is settled, expires, is replaced, cancelled or"
          + " purged, or its queue is deleted."),
  NO_SETTLED_MESSAGE_RETURNS("After a successful ack, a message is never leased again."),
  AT_MOST_ONE_LIVE_LEASE(
      "In log time, no lease of a message begins before the previous one has ended, and"
          + " lease IDs only increase."),
  LEASE_DELIVERED_ONCE("Each lease is delivered at most once."),
  STALE_LEASE_REFUSED(
      "A call with a lease ID is rejected if the message has a later lease or is settled. The"
          + " exception is a late ack, which counts while no worker holds the message."),
  NO_LEASE_TAKEN_BEFORE_DEADLINE(
      "A lease that is not settled is honoured until its deadline, or for 30 seconds after its"
          + " job was stopped or cancelled."),
  ATTEMPTS_ONLY_GROW(
      "A nack, and a failure that the leader has counted, increase the attempts of a message,"
          + " even after a leader change; only a redrive resets them to 0. A snooze and the pause"
          + " of a shared limit do not count."),
  SETBACKS_EXACT(
      "A decline or a loss uses no attempt, and delays the job. It makes a dead letter only as the"
          + " 200th decline of an undecodable job, the tenth loss, or the loss of a job with a single"
          + " attempt. The attempt of an abandoned job counts, and its retry waits a minute."),
  DELAY_KEPT(
      "In log time, a scheduled or retrying message is not leased before its delay has passed,"
          + " even after a leader change, unless a bulk retry ends the delay, as it must."
          + " Repeated replacement does not postpone a message beyond"
          + " its maximum delay."),
  EXPIRED_NOT_DELIVERED(
      "In log time, no lease of a message begins after its time to live has ended, even after a"
          + " leader change."),
  KEY_OF_NEWEST(
      "A unique key belongs to the newest message that its tenant has stored with it. A message that"
          + " was replaced or cancelled is not leased again, even after a leader change. A dead"
          + " letter returns with its key, and only while no other job holds that."),
  ONE_LEASE_PER_KEY("No two leases share a unique key."),
  BLOCKED_JOB_CONTINUES(
      "A job waits for its unique key only as long as an older job with that key has a lease."),
  ID_NAMES_ONE_JOB(
      "A lookup or cancellation by ID finds no other job, and no job of another tenant. It affects"
          + " only that job, its members and its run."),
  SKIP_KEEPS_REQUEST(
      "After a skip, the holder of the key is as sure to run as the skipped job was: it expires no"
          + " earlier, keeps its outcome as long, and survives the purge in progress. No batch"
          + " cancels a request from outside that one of its members has skipped or replaced."),
  RETRY_PAUSE_HAS_JOB("Each retry pause names a job that still waits in that lane or flow."),

  CONFLICTS_EXACT(
      "A publish ends a live message only if it asks to replace it. Messages, schedules and batches"
          + " never replace or skip one of another kind or job type. The answer says what has happened, and a"
          + " conflict or skip names the holder of the key."),
  DEAD_LETTERS_MOVE(
      "A message with too many failed attempts, or one that its worker or script gives up on,"
          + " moves to the dead-letter queue and returns only through a redrive."),
  DEAD_LETTERS_FIND_THEIR_WAY(
      "A dead letter moves to the queue that the settings name, or stays if that queue is missing."
          + " It remembers its source, and a redrive moves it nowhere else."),
  LAST_ATTEMPT_ANNOUNCED(
      "A delivery is marked as the last attempt if and only if a failure would exhaust the"
          + " message's attempts, and the dead-letter queue exists."),
  INVALID_VERDICT_REJECTED(
      "A nack is rejected if its duration is out of range, or if it pauses a shared limit that"
          + " its message does not have."),
  ORDER_KEPT(
      "In a queue with keep_order, a message that is retried or snoozed keeps its position,"
          + " unless it has no lane and the queue has per_lane limits."),
  LANE_ORDER_KEPT(
      "A message joins the end of the lane that its producer or its script has chosen. It keeps"
          + " its position when it is released or replaced. Each delivery is the oldest pending"
          + " message of its lane."),
  LANE_LIMITS_KEPT(
      "No lease begins in a lane that is paused, or at its concurrency limit or rate limit, even"
          + " after a leader change. A pause lasts for the requested duration, unless an"
          + " administrator replaces it."),
  LANES_ADVANCE(
      "A lane with pending messages has exactly one of them in the flow, or a timer, or is at its"
          + " concurrency limit. Meanwhile, no other lane of its tenant passes it more than"
          + " twice. An empty lane has a timer that removes it."),
  PURGE_EXACT(
      "A purge removes the pending, scheduled and retrying messages that it matches, even after a"
          + " leader change, and no others."),
  ERASURE_COMPLETE(
      "An erasure leaves no record of a tenant whose clients have stopped, even after a leader"
          + " change."),
  STOPPED_JOB_ENDS(
      "The worker of a stopped or cancelled job, and no other, gets a notice at once. It also gets"
          + " the stop signal when it extends the lease,"
          + " and the lease ends within 30 seconds of log time. No message of a cancelled tenant"
          + " is leased again, even after a leader change."),

  CHAINS_EXACT(
      "An ack succeeds if and only if each of its messages is published once or has a reason to be"
          + " skipped, even if the ack is late. They inherit the lane and tenant of the job. A"
          + " cancelled job publishes nothing, and a replaced job does not take its key back from a newer one."),

  BATCHES_EXACT(
      "A follow-up is released once, after the close and all members, with exact counts. No"
          + " complete batch waits after an entry, and none times out early or after its"
          + " cancellation. A close succeeds if and only if it or an earlier one found the batch open."),

  CANCELLATION_FINAL(
      "After an accepted cancellation, nothing that it covers gets a lease. A batch that ends"
          + " before it is complete has cancelled its members, also in nested batches."),
  SCHEDULES_ON_TIME(
      "In log time, the runs of a schedule are never early, doubled, overlapping or postponed,"
          + " even if it is changed. Each attempt has the newest content, and none starts after a"
          + " cancellation. A pause outlives its schedule."),
  PLANNED_TIMES_COUNTED(
      "Each planned time starts one run, or is counted as skipped. A schedule that catches up skips"
          + " no time within its window, unless it is paused."),
  NEWEST_DECLARATION_APPLIES(
      "While a declaration of schedules is renewed, no older one applies without force. Only a"
          + " declaration ends a declared schedule."),
  OUTCOME_KEPT(
      "A lookup shows a job with its own progress and result, and as succeeded after its ack. An"
          + " outcome says how its job has ended, and is kept for as long as its producer"
          + " requested, and no longer."),
  ONE_MESSAGE_PER_KEY(
      "In log time, an idempotency key adds one message to its queue until its window ends and the"
          + " message has left the queue, and duplicates are answered with the ID of that message;"
          + " after that, the key can be used again. A position of a retry key adds one message"
          + " within its window."),
  FIFO_WITHIN_TENANT(
      "Messages of one connection to one queue are stored in the order of their calls, except"
          + " those with an unknown outcome. Messages of one tenant are first delivered in the"
          + " order in which they are stored, except those with a delay or a unique key."),
  FAIRNESS_BOUND(
      "While two tenants of a queue have pending messages, their service per weight differs by"
          + " at most the quantum, even after a leader change."),
  THROTTLE_NEVER_EXCEEDED(
      "In any period of log time, no more is taken from a shared limit than its rate and burst"
          + " allow, except by the last message, which leaves a debt; a change of the rate does"
          + " not return tokens. Each shared limit that matches a pattern inherits the pattern's"
          + " settings. Tenants with a rate are limited in the same way."),
  CONCURRENCY_NEVER_EXCEEDED(
      "No lease of a tenant or shared limit begins while that tenant or limit is paused or has"
          + " reached its concurrency limit, even after a leader change."),
  PAUSE_KEPT(
      "In log time, a tenant, lane or shared limit that was paused delivers nothing until"
          + " the pause has ended, even after a leader change."),
  PAUSE_BOUNDED(
      "A worker pauses a shared limit for at most ten minutes. In the queue of a restricted admin"
          + ", workers and scripts pause it for at most a minute."),
  ACCEPTED_CONFIG_STAYS(
      "The broker lists and applies only configuration that was set, and keeps an accepted value"
          + " until the next change."),
  OVERRIDES_WIN(
      "A declaration replaces the previous one and preserves all overrides. Overrides take"
          + " precedence, both for a single tenant and in per_tenant."),
  LOG_TIME_MONOTONIC("Log index and log time never decrease."),
  LOG_TIME_KEEPS_PACE(
      "Log time counts real time, including downtime, but no step of a running node's clock, even"
          + " after a restart or a leader change. So no message is delivered or expires early."),
  UNKNOWN_NEVER_REPORTED_AS_FAILURE(
      "A call that was reported as not executed never has an effect."),
  FAILED_GROUP_ANSWERS_NOTHING(
      "After its store has failed, a node reports no call as successful, except for a late ack"
          + " or a change of settings that an earlier entry has applied."),
  DIGEST_EQUALS_RECOUNT("The stored digest matches the records in the store."),
  MESSAGE_IN_EXACTLY_ONE_PLACE(
      "After every entry, each message is in exactly one state in one queue and got"
          + " there by a valid transition; each payload belongs to one message, and all counts are"
          + " correct."),
  MESSAGE_UNCHANGED(
      "A delivery has the body, headers, queue, tenant and shared limits that were stored. The"
          + " last two follow from the script, the requested tenant and the queue's settings."),
  SCRIPT_FAILURE_REFUSED(
      "If so configured, a message on which its script fails is rejected, so that a"
          + " defective script cannot disable rate limits."),
  CREDIT_KEPT("A consumer never receives more messages than its credit allows."),
  DELETED_QUEUE_STAYS_DELETED(
      "A queue whose deletion was accepted never comes back, and neither do its messages."),
  NO_CREATED_QUEUE_LOST("A queue whose creation was accepted exists until it is deleted."),
  WORK_CONSERVING(
      "If an entry leaves no scheduling work, then no queue has a deliverable message, a"
          + " consumer with credit and capacity for another lease."),
  NO_TENANT_STARVES(
      "A tenant whose messages need several limits gets its turn, even alongside tenants that need"
          + " only one of these, if each of the limits frees capacity at least once a second."),
  WORKER_TIME_CHARGED(
      "If a queue is fair by time, a message is charged to its tenant while it runs, and a"
          + " tenant that has used more than its turn waits for a later round."),
  BLOCKED_TENANTS_COST_NOTHING(
      "The work for scheduling grows with the number of messages and changes of limits, but not"
          + " with the number of tenants that are at their limits."),
  WAITING_EXPLAINED(
      "The broker reports the actual reason why a tenant waits, and requests no workers for"
          + " tenants that are paused or at their concurrency limit."),
  JOB_DONE_ONCE(
      "A job whose worker stays alive is done once, even if the worker or the broker is suspended"
          + " for a while, or the connection breaks."),
  FAILING_JOB_GIVEN_UP(
      "A job that always fails becomes a dead letter after the configured number of attempts, and one that always kills its worker after ten losses."),
  WORKING_JOB_KEPT(
      "No other job becomes a dead letter, even if all jobs fail during an outage: an attempt only counts if it has failed, and a loss only if the worker may have been lost."),
  REPLICAS_AGREE("At the same log index, all nodes have the same entry and the same digest."),
  SNAPSHOT_EQUALS_REPLAY(
      "A state that was installed from a snapshot equals the state that results from the log."),
  READABLE_BY_OLD_NODES(
      "The log contains nothing that needs a higher machine version than the group uses."),
  STALE_TERM_HAS_NO_EFFECT("An entry that was proposed for another term changes nothing."),
  REVOKED_KEY_REJECTED(
      "After the revocation of an API key has returned, no node accepts the key, whatever it"
          + " knows about the others."),
  NAME_IN_ONE_GROUP(
      "Only the Raft group that owns a queue or a shared limit stores its settings, or uses it."),
  DELETED_GROUP_EMPTY("A deleted Raft group has no queue, and so no accepted message."),
  NO_VOTE_AFTER_DATA_LOSS(
      "No node deletes a replica that has a vote, and no empty replica inherits the vote of an earlier one."),
  MOVE_KEEPS_VOTERS(
      "A named group with three voters never gives up one that is on a node of the cluster."),
  GROUPS_INDEPENDENT(
      "A Raft group commits entries, whatever happens to the others, if it has a connected majority with a node that has reached its fence."),
  GROUP_CHANGES_COMPLETE(
      "After faults have ended, the creations, moves and deletions of Raft groups complete, and so does the replacement of a node."),
  NOTHING_THROWN("There are no unexpected exceptions."),
  EVERY_CALL_ANSWERED(
      "A node answers every call while it is running and when it shuts down cleanly."),
  DRAINS(
      "After faults have ended, all nodes recover, and healthy consumers empty all queues"
          + " within a time limit.");

  private final String promise;

  Invariant(String promise) {
    this.promise = promise;
  }

  /** Returns the name for documents and output, such as {@code NoAcceptedMessageLost}. */
  public String label() {
    StringBuilder label = new StringBuilder();
    for (String word : name().split("_", -1)) {
      label.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return label.toString();
  }

  /** Returns the description. */
  public String promise() {
    return promise;
  }
}
