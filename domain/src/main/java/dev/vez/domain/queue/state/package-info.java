/**
 * The in-memory model: queues, flows, leases, consumers and shared limits, with the rings and
 * timers that index them. These objects refer to each other, and only this package assigns their
 * fields. The rules that use them are in the sibling packages. DESIGN.md in the parent package
 * explains both.
 */
@NullMarked
package dev.vez.domain.queue.state;

import org.jspecify.annotations.NullMarked;
