/**
 * Brokers with deliberate defects, one for each invariant, which prove that its check can fail. A
 * mutant wraps a port or the message API; the broker itself has no switch for mutants.
 */
@NullMarked
package dev.vez.simulation.mutant;

import org.jspecify.annotations.NullMarked;
