package dev.vez.simulation.workload;

import java.util.List;

/**
 * A tenant that producers use.
 *
 * @param tenant the tenant's name
 * @param weight its weight, the same in all messages
 * @param sharedLimits token buckets that most of its messages use
 */
record FlowPlan(String tenant, int weight, List<String> sharedLimits) {}
