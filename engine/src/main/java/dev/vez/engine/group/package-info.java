/**
 * This node's replica of the group: the inbox for requests, the leader, the apply loop, and group
 * commit.
 *
 * <p>A leader change (failover), step by step:
 *
 * <ol>
 *   <li>The consensus library elects this node and calls {@code onLeaderReady} with the new term.
 *   <li>{@code ReplicatedStateMachine} creates a {@code Leader} for this term, which proposes
 *       {@code BecomeLeader} and nothing else. Requests are still rejected with NOT_LEADER.
 *   <li>Applying {@code BecomeLeader} detaches the consumers of the previous leader. Their leases
 *       stay valid until they are settled or expire.
 *   <li>The inbox opens, the listener of the replica is notified, and clients can attach again.
 *   <li>A deposed leader receives {@code onLeadershipLost}. It completes requests that it had
 *       proposed with OUTCOME_UNKNOWN, and all others with NOT_LEADER. Entries that it had proposed
 *       may still be committed, and then take effect. Only an entry that the log committed in
 *       another term than it was proposed for has no effect.
 * </ol>
 */
@NullMarked
package dev.vez.engine.group;

import org.jspecify.annotations.NullMarked;
