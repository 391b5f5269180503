/** Joining and leaving the cluster, and the placement of replicas. */
@NullMarked
package dev.vez.engine.cluster.membership;

import org.jspecify.annotations.NullMarked;
