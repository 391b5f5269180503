/**
 * Receives jobs, runs their handlers, extends their leases and settles them. Start with {@link
 * dev.vez.client.internal.worker.WorkerStateMachine}, which has the rules, and its shell {@link
 * dev.vez.client.internal.worker.Subscriber}.
 *
 * <p>Not public API: any release can change it.
 */
@NullMarked
package dev.vez.client.internal.worker;

import org.jspecify.annotations.NullMarked;
