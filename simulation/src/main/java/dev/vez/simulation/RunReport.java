package dev.vez.simulation;

import dev.vez.simulation.audit.Violation;
import dev.vez.simulation.world.FaultKind;
import java.util.Map;
import java.util.Optional;

/**
 * Result of one run.
 *
 * @param seed of the run
 * @param violation the first violated invariant, if any
 * @param traceHash hash of the complete history
 * @param events number of executed tasks
 * @param faultyEvents number of these tasks that ran before faults ended or an invariant was
 *     violated
 * @param virtualNanos virtual time that passed
 * @param incarnations number of node starts
 * @param accepted messages that were accepted
 * @param delivered deliveries
 * @param settled messages that were acked
 * @param entries log entries written
 * @param faults number of faults of each kind
 * @param namedGroups number of Raft groups that were created besides {@code default}
 */
public record RunReport(
    long seed,
    Optional<Violation> violation,
    long traceHash,
    long events,
    long faultyEvents,
    long virtualNanos,
    long incarnations,
    long accepted,
    long delivered,
    long settled,
    long entries,
    Map<FaultKind, Long> faults,
    long namedGroups) {}
