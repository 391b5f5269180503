/**
 * Fault injection into a cluster of three real processes. A seed chooses which nodes are killed,
 * paused, disconnected, emptied, removed and added again, while producers and consumers work
 * through all of them. {@link dev.vez.systemtests.harness} checks the history of the clients.
 */
@NullMarked
package dev.vez.systemtests.campaign;

import org.jspecify.annotations.NullMarked;
