package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.EnqueueResponse;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.FaultyNetwork.Cut;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Revokes an API key while one node cannot learn about it. */
@EnabledOnOs(OS.LINUX)
@Timeout(300)
@Tag("clusters")
final class RevocationIT {

  /** The leader waits for no other node. The rest is a margin for a busy machine. */
  private static final Duration REVOCATION_MAX = Duration.ofSeconds(5);

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldRevokeAKeyAtANodeThatIsCutOff() {
    Cluster cluster =
        brokers
            .cluster(3)
            .asProcesses()
            .withFaultyNetwork()
            .each(Broker::withApiKey)
            .with("cluster.election_timeout_ms=2000")
            .start();
    Broker leader = cluster.awaitLeader();
    int cutOff = cluster.others(leader.node()).getFirst().node();
    TestClient root = leader.client();
    CreateApiKeyResponse key = ApiKeys.create(root, "app", "consume:*", "produce:results");
    join(root.createQueue(NewQueue.named("results")));
    List<Channel> nodes =
        cluster.nodes().stream().map(member -> connect(member, key.getKey())).toList();
    List<Call<ConsumeResponse>> streams = new ArrayList<>();
    for (Channel node : nodes) {
      String queue = "queue-" + streams.size();
      join(root.createQueue(NewQueue.named(queue)));
      join(root.enqueue(queue, Map.of(), ByteString.copyFromUtf8("hello")));
      Call<ConsumeResponse> stream = new Call<>();
      FilaServiceGrpc.newStub(node)
          .consume(ConsumeRequest.newBuilder().setQueue(queue).build(), stream);
      streams.add(stream);
    }
    assertThat(streams).allSatisfy(stream -> assertThat(stream.first()).isEqualTo(Status.Code.OK));
    assertThat(nodes).allSatisfy(node -> assertThat(enqueue(node)).isEqualTo(Status.Code.OK));

    cluster
        .others(cutOff)
        .forEach(other -> cluster.network().cutBothWays(cutOff, other.node(), Cut.SILENT));
    long start = System.nanoTime();
    ApiKeys.revoke(root, key.getKeyId());

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(REVOCATION_MAX);
    for (Broker member : cluster.nodes()) {
      boolean isCutOff = member.node() == cutOff;
      Status.Code expected = isCutOff ? Status.Code.UNAVAILABLE : Status.Code.UNAUTHENTICATED;
      assertThat(enqueue(nodes.get(member.node() - 1))).isEqualTo(expected);
      assertThat(streams.get(member.node() - 1).end()).isEqualTo(expected);
    }
  }

  private Channel connect(Broker member, String token) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", member.port()).usePlaintext().build();
    brokers.closeLater(channel::shutdownNow);
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static Status.Code enqueue(Channel node) {
    try {
      EnqueueResponse _ =
          FilaServiceGrpc.newBlockingStub(node)
              .withDeadlineAfter(30, TimeUnit.SECONDS)
              .enqueue(EnqueueRequest.newBuilder().setQueue("results").build());
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    }
  }

  private static final class Call<A> implements StreamObserver<A> {

    private final CompletableFuture<Status.Code> first = new CompletableFuture<>();
    private final CompletableFuture<Status.Code> end = new CompletableFuture<>();

    /** OK if there is a response, else the status of the call. */
    Status.Code first() {
      return first.orTimeout(30, TimeUnit.SECONDS).join();
    }

    Status.Code end() {
      return end.orTimeout(30, TimeUnit.SECONDS).join();
    }

    @Override
    public void onNext(A response) {
      first.complete(Status.Code.OK);
    }

    @Override
    public void onError(Throwable failure) {
      first.complete(Status.fromThrowable(failure).getCode());
      end.complete(Status.fromThrowable(failure).getCode());
    }

    @Override
    public void onCompleted() {
      first.complete(Status.Code.OK);
      end.complete(Status.Code.OK);
    }
  }
}
