/** Joining and leaving the cluster, the placement of replicas, and upgrades. */
@NullMarked
package dev.vez.engine.cluster.membership;

import org.jspecify.annotations.NullMarked;
