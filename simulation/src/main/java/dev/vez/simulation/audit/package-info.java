/**
 * Checks a run by what the broker was asked and what it answered. The auditor has no model of the
 * broker's internals. It knows only the invariants, each listed in {@link
 * dev.vez.simulation.audit.Invariant}, and the history of the run.
 *
 * <p>More than 25 classes, because each group of invariants has its own audit.
 */
@NullMarked
package dev.vez.simulation.audit;

import org.jspecify.annotations.NullMarked;
