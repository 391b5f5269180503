/**
 * The clients: producers, administrators, and consumers with many kinds of behaviour, drawn anew
 * for each seed. They call a node through a {@link dev.vez.simulation.workload.Gateway}, which
 * stands in for the transport and records every call, answer and delivery.
 */
@NullMarked
package dev.vez.simulation.workload;

import org.jspecify.annotations.NullMarked;
