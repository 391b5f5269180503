/**
 * The fixture of the system tests, and a test harness inspired by Jepsen. {@link
 * dev.vez.systemtests.harness.Brokers} runs brokers and clusters. {@link
 * dev.vez.systemtests.harness.Workload} generates load and records all calls and deliveries in a
 * {@link dev.vez.systemtests.harness.History}. Afterwards, {@link
 * dev.vez.systemtests.harness.Checker}s check the history. The harness does not look inside the
 * broker: it checks only guarantees that clients can observe. {@link
 * dev.vez.systemtests.harness.JobWorkload} and {@link dev.vez.systemtests.harness.JobChecker} do
 * the same with the Java client instead of {@code fila.v1}.
 */
@NullMarked
package dev.vez.systemtests.harness;

import org.jspecify.annotations.NullMarked;
