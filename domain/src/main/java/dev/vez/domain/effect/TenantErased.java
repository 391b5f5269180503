package dev.vez.domain.effect;

import dev.vez.domain.id.SweepId;

/**
 * An erasure has ended.
 *
 * @param messages number of removed messages, schedules and outcomes
 * @param isComplete false if new records of the tenant kept arriving, so that some may remain
 */
public record TenantErased(SweepId id, String tenant, long messages, boolean isComplete)
    implements Effect {}
