/**
 * The queues in memory, with their flows, leases, consumers, and the limits for which flows wait.
 * Only this package assigns their fields. Other packages call operations, each of which also
 * updates the records, rings and indexes that depend on it.
 */
@NullMarked
package dev.vez.domain.queue.flow;

import org.jspecify.annotations.NullMarked;
