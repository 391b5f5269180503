/** Outbound port to the consensus library: the replicated log. */
@NullMarked
package dev.vez.ports.consensus;

import org.jspecify.annotations.NullMarked;
