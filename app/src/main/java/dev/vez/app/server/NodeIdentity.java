package dev.vez.app.server;

import dev.vez.app.config.ConsensusLibrary;

/**
 * The cluster and node to which a data folder belongs.
 *
 * @param clusterId ID of the cluster, empty until the node has joined
 * @param nodeId ID of the node
 * @param folderId random ID of the data folder
 * @param founder whether this node founded the cluster
 * @param consensus consensus library of the cluster
 */
record NodeIdentity(
    String clusterId, long nodeId, String folderId, boolean founder, ConsensusLibrary consensus) {

  boolean isMember() {
    return !clusterId.isEmpty();
  }

  NodeIdentity joined(String cluster) {
    return new NodeIdentity(cluster, nodeId, folderId, founder, consensus);
  }
}
