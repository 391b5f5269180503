package dev.vez.adapters.grpc.peers;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport.Lane;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one lane to another node on one gRPC stream, so that they arrive in order.
 * The stream is opened on demand, and reopened after it ends. Thread-safe.
 */
final class PeerStream {

  /** A request awaiting its response. */
  private record Pending(CompletableFuture<PeerResponse> response, long deadlineNanos) {}

  private final Supplier<Channel> connection;
  private final Lane lane;
  private final String address;
  private final VersionHandshake handshake;

  /** Null if no stream is open. Guarded by this object. */
  private @Nullable Exchange current;

  /**
   * Does not connect yet.
   *
   * @param connection returns the connection to the other node
   * @param address address of the other node, for error messages
   */
  PeerStream(Supplier<Channel> connection, Lane lane, String address, VersionHandshake handshake) {
    this.connection = connection;
    this.lane = lane;
    this.address = address;
    this.handshake = handshake;
  }

  CompletionStage<PeerResponse> ask(Bytes request, long timeoutMillis) {
    Pending pending =
        new Pending(
            new CompletableFuture<>(),
            System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
    exchange().send(request, pending);
    return pending.response();
  }

  private synchronized Exchange exchange() {
    Exchange open = current;
    if (open == null) {
      open = new Exchange();
      // Before the start, which fails at once if the other node has refused a connection.
      current = open;
      open.start();
    }
    return open;
  }

  private synchronized void forget(Exchange ended) {
    if (current == ended) {
      current = null;
    }
  }

  /** Fails requests that have timed out. Must be called periodically. */
  void checkDeadlines() {
    Exchange open;
    synchronized (this) {
      open = current;
    }
    if (open != null) {
      open.checkDeadlines();
    }
  }

  /** One gRPC stream. */
  private final class Exchange extends ClientCall.Listener<PeerFrame> {

    private final ClientCall<PeerFrame, PeerFrame> call =
        connection.get().newCall(PeerFrame.method(lane), CallOptions.DEFAULT);

    // Guarded by this object.
    private final Map<Long, Pending> pending = new HashMap<>();

    /**
     * Requests that wait until the other node is connected, by their numbers. gRPC would keep them
     * too, but would still send them after the caller has given up.
     */
    private final SequencedMap<Long, PeerFrame> unsent = new LinkedHashMap<>();

    /** Whether the other node has accepted the stream, and has a compatible version. */
    private boolean isConnected;

    /** Set if the other node has an incompatible version. */
    private @Nullable String versionError;

    private long lastNumber;

    /** The outcome of all requests once the stream has ended; null until then. */
    private @Nullable PeerResponse end;

    void start() {
      call.start(this, new Metadata());
      call.request(1);
    }

    void send(Bytes request, Pending added) {
      PeerResponse ended;
      synchronized (this) {
        ended = end;
        if (ended == null) {
          lastNumber++;
          pending.put(lastNumber, added);
          PeerFrame frame = new PeerFrame(lastNumber, PeerFrame.Kind.REQUEST, request);
          if (isConnected) {
            call.sendMessage(frame);
          } else {
            unsent.put(lastNumber, frame);
          }
        }
      }
      if (ended != null) {
        added.response().complete(ended);
      }
    }

    @Override
    public synchronized void onHeaders(Metadata headers) {
      checkVersion(headers);
      if (versionError != null) {
        call.cancel("incompatible version", null);
        return;
      }
      isConnected = true;
      unsent.values().forEach(call::sendMessage);
      unsent.clear();
    }

    private void checkVersion(Metadata headers) {
      versionError = handshake.check(headers, "the node at " + address, "this node");
    }

    @Override
    public void onMessage(PeerFrame frame) {
      call.request(1);
      Pending answered;
      synchronized (this) {
        answered = pending.remove(frame.number());
      }
      if (answered != null) {
        answered
            .response()
            .complete(
                switch (frame.kind()) {
                  case RESPONSE -> new PeerResponse.Answered(frame.content());
                  case REJECTED -> new PeerResponse.NotTaken("invalid request");
                  case FAILED, REQUEST -> new PeerResponse.Unknown("the request failed");
                });
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      PeerResponse outcome;
      List<Pending> lost;
      synchronized (this) {
        if (VersionHandshake.hasVersion(trailers)) {
          checkVersion(trailers);
        }
        if (versionError != null) {
          outcome = new PeerResponse.Incompatible(versionError);
        } else if (isConnected) {
          outcome = new PeerResponse.Unknown("no response: " + status.getCode());
        } else {
          outcome = new PeerResponse.NotTaken(describe(status));
        }
        end = outcome;
        lost = List.copyOf(pending.values());
        pending.clear();
        unsent.clear();
      }
      forget(this);
      lost.forEach(each -> each.response().complete(outcome));
    }

    void checkDeadlines() {
      long now = System.nanoTime();
      List<Pending> late = new ArrayList<>();
      PeerResponse outcome;
      synchronized (this) {
        outcome =
            isConnected
                ? new PeerResponse.Unknown("timed out waiting for a response")
                : new PeerResponse.NotTaken("timed out connecting");
        Iterator<Map.Entry<Long, Pending>> each = pending.entrySet().iterator();
        while (each.hasNext()) {
          Map.Entry<Long, Pending> next = each.next();
          if (now - next.getValue().deadlineNanos() > 0) {
            late.add(next.getValue());
            unsent.remove(next.getKey());
            each.remove();
          }
        }
      }
      late.forEach(each -> each.response().complete(outcome));
    }
  }

  private static String describe(Status status) {
    Throwable cause = status.getCause();
    if (cause instanceof NotSslRecordException || status.getCode() == Status.Code.UNIMPLEMENTED) {
      return "this address is not a node's cluster port (cluster.bind_addr)";
    }
    String text = status.getCode() + ": " + status.getDescription();
    return cause == null ? text : text + ": " + cause.getMessage();
  }
}
