/**
 * Communication between the nodes of a cluster, over gRPC. Each node's cluster port serves peer
 * requests and relayed client calls.
 */
@NullMarked
package dev.vez.adapters.grpc.peers;

import org.jspecify.annotations.NullMarked;
