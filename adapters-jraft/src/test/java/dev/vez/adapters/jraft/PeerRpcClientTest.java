package dev.vez.adapters.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerWatch;
import dev.vez.ports.runtime.Conditions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Heartbeats must overtake entries that have not been answered. */
class PeerRpcClientTest {

  private static final Endpoint FOLLOWER = new Endpoint("127.0.0.1", 5556);

  private final RecordingPeers peers = new RecordingPeers();
  private final PeerRpcClient client = new PeerRpcClient();

  @BeforeEach
  void start() {
    assertThat(client.init(new PeerRpcClient.Options(peers))).isTrue();
  }

  @Test
  void shouldBeWhatJraftSendsRequestsWith() {
    assertThat(RpcFactoryHelper.rpcFactory().createRpcClient(null))
        .isInstanceOf(PeerRpcClient.class);
  }

  @Test
  void shouldSendHeartbeatsPastEntries() {
    CompletableFuture<Object> entriesAnswered = send(entries());
    CompletableFuture<Object> heartbeatAnswered = send(heartbeat());

    assertThat(peers.sent.getLast().lane).isEqualTo(PeerTransport.Lane.HEARTBEATS);
    assertThat(peers.sent.getLast().request)
        .isEqualTo(heartbeat().toBuilder().setPrevLogIndex(0).setPrevLogTerm(0).build());
    peers.sent.getLast().respond();
    assertThat(heartbeatAnswered.join()).isEqualTo(response());
    assertThat(entriesAnswered).isNotDone();
  }

  /** A leader that cannot replicate must lose its leadership. */
  @Test
  @Tag("ci")
  void shouldSendHeartbeatsWithEntriesThatDoNotGetThrough() {
    var _ = send(entries());

    Conditions.await(
        () -> {
          var _ = send(heartbeat());
          return peers.sent.getLast().lane == PeerTransport.Lane.ENTRIES;
        });
    peers.sent.getFirst().respond();
    var _ = send(heartbeat());
    assertThat(peers.sent.getLast().lane).isEqualTo(PeerTransport.Lane.HEARTBEATS);
  }

  @Test
  void shouldCommitWithHeartbeatsWhereNoEntriesDo() {
    var _ = send(entries());
    peers.sent.getFirst().respond();

    var _ = send(heartbeat());

    assertThat(peers.sent.getLast().request).isEqualTo(heartbeat());
  }

  @Test
  void shouldKeepProbesBehindEntries() {
    AppendEntriesRequest probe = heartbeat().toBuilder().setData(ByteString.EMPTY).build();

    var _ = send(probe);

    assertThat(peers.sent.getLast().lane).isEqualTo(PeerTransport.Lane.ENTRIES);
    assertThat(peers.sent.getLast().request).isEqualTo(probe);
  }

  @Test
  void shouldReportThatARequestWasNotAnswered() {
    CompletableFuture<Object> answer = send(entries());

    peers.sent.getLast().answer.complete(new PeerResponse.Unknown("the connection is broken"));

    assertThat(answer)
        .failsWithin(java.time.Duration.ofSeconds(20))
        .withThrowableThat()
        .withMessageContaining("the connection is broken");
  }

  private CompletableFuture<Object> send(Message request) {
    CompletableFuture<Object> answered = new CompletableFuture<>();
    client.invokeAsync(
        FOLLOWER,
        request,
        null,
        (answer, failure) -> {
          if (failure == null) {
            answered.complete(answer);
          } else {
            answered.completeExceptionally(failure);
          }
        },
        20_000);
    return answered;
  }

  private static AppendEntriesResponse response() {
    return AppendEntriesResponse.newBuilder().setTerm(3).setSuccess(true).build();
  }

  private static AppendEntriesRequest heartbeat() {
    return AppendEntriesRequest.newBuilder()
        .setGroupId("group")
        .setServerId("leader")
        .setPeerId("follower")
        .setTerm(3)
        .setPrevLogTerm(2)
        .setPrevLogIndex(7)
        .setCommittedIndex(7)
        .build();
  }

  private static AppendEntriesRequest entries() {
    return heartbeat().toBuilder()
        .addEntries(EntryMeta.newBuilder().setTerm(3).setType(EntryType.ENTRY_TYPE_DATA))
        .setData(ByteString.copyFromUtf8("content"))
        .build();
  }

  private record Sent(
      PeerTransport.Lane lane, Message request, CompletableFuture<PeerResponse> answer) {

    void respond() {
      answer.complete(new PeerResponse.Answered(RpcMessage.encode(response())));
    }
  }

  private static final class RecordingPeers implements PeerTransport {

    private final List<Sent> sent = new ArrayList<>();

    @Override
    public CompletionStage<PeerResponse> ask(
        String address, Lane lane, Bytes request, long timeoutMillis) {
      assertThat(address).isEqualTo(FOLLOWER.toString());
      sent.add(new Sent(lane, RpcMessage.decode(request), new CompletableFuture<>()));
      return sent.getLast().answer;
    }

    @Override
    public boolean isConnected(String address) {
      return true;
    }

    @Override
    public PeerWatch watch(String address, Runnable onGone) {
      throw new UnsupportedOperationException("Expected no watch");
    }

    @Override
    public void close() {}
  }
}
