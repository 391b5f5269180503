package dev.vez.adapters.grpc.peers;

import dev.vez.adapters.grpc.connection.NodeConnections;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport.Lane;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the requests from other nodes to the engine and to the consensus library. */
public final class PeerServiceMethods extends ServerCall.Listener<PeerFrame> {

  private static final Logger LOG = LoggerFactory.getLogger(PeerServiceMethods.class);

  private final ServerCall<PeerFrame, PeerFrame> call;
  private final PeerService service;
  private final long caller;

  /** Guarded by this object. */
  private boolean isEnded;

  private PeerServiceMethods(ServerCall<PeerFrame, PeerFrame> call, PeerService service) {
    this.call = call;
    this.service = service;
    this.caller = NodeConnections.nodeId(call.getAttributes());
  }

  /**
   * Binds the services of a node.
   *
   * @param services returns the handler for a lane's requests
   * @param handshake sends this node's version to callers
   */
  public static ServerServiceDefinition bind(
      Function<Lane, PeerService> services, VersionHandshake handshake) {
    ServerServiceDefinition.Builder bound = ServerServiceDefinition.builder(PeerFrame.SERVICE);
    for (Lane lane : Lane.values()) {
      MethodDescriptor<PeerFrame, PeerFrame> method = PeerFrame.method(lane);
      PeerService service = services.apply(lane);
      bound.addMethod(
          method,
          (call, _) -> {
            if (NodeConnections.nodeId(call.getAttributes()) == 0) {
              call.close(
                  Status.UNAUTHENTICATED.withDescription("the certificate is no longer valid"),
                  new Metadata());
              return new ServerCall.Listener<>() {};
            }
            call.sendHeaders(handshake.headers());
            call.request(1);
            return new PeerServiceMethods(call, service);
          });
    }
    return bound.build();
  }

  @Override
  public void onMessage(PeerFrame request) {
    call.request(1);
    CompletionStage<Bytes> response;
    try {
      response = service.asked(caller, request.content());
    } catch (IllegalArgumentException invalid) {
      LOG.debug("Rejected an invalid request from node {}", caller, invalid);
      send(new PeerFrame(request.number(), PeerFrame.Kind.REJECTED, Bytes.EMPTY));
      return;
    }
    response.whenComplete(
        (content, failure) -> {
          if (content == null) {
            LOG.warn("A request from node {} failed", caller, failure);
            send(new PeerFrame(request.number(), PeerFrame.Kind.FAILED, Bytes.EMPTY));
          } else {
            send(new PeerFrame(request.number(), PeerFrame.Kind.RESPONSE, content));
          }
        });
  }

  /** Responses come from several threads, but a call is not thread-safe. */
  private synchronized void send(PeerFrame response) {
    if (!isEnded) {
      call.sendMessage(response);
    }
  }

  @Override
  public synchronized void onHalfClose() {
    isEnded = true;
    call.close(Status.OK, new Metadata());
  }

  @Override
  public synchronized void onCancel() {
    isEnded = true;
  }
}
