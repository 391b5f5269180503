/**
 * Rate limits, concurrency limits and pauses: {@code Throttler} enforces shared limits, and {@code
 * ParkedFlows} the limits of single tenants.
 */
@NullMarked
package dev.vez.domain.queue.limit;

import org.jspecify.annotations.NullMarked;
