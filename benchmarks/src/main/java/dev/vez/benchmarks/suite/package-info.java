/**
 * The command {@code vez bench}. Measures whole brokers over the network protocol. Each workload
 * starts its own broker processes. More than 25 classes, because each workload is a class.
 */
@NullMarked
package dev.vez.benchmarks.suite;

import org.jspecify.annotations.NullMarked;
