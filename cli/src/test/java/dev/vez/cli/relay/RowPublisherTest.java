package dev.vez.cli.relay;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.FindGroupsRequest;
import dev.vez.protos.vez.v1.FindGroupsResponse;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a round against a broker whose Raft groups are named by the first letter of a queue. */
final class RowPublisherTest {

  @ParameterizedTest
  @CsvSource({"none, 5", "a, 3"})
  void shouldPublishToEveryGroupThatHasALeader(String lostGroup, int expected)
      throws IOException, InterruptedException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                ServerServiceDefinition.builder(VezServiceGrpc.SERVICE_NAME)
                    .addMethod(
                        VezServiceGrpc.getFindGroupsMethod(),
                        ServerCalls.asyncUnaryCall(RowPublisherTest::findGroups))
                    .addMethod(
                        VezServiceGrpc.getPublishMethod(), (call, _) -> publish(call, lostGroup))
                    .build())
            .build()
            .start();
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    Deadline deadline = Deadline.after(1, TimeUnit.MINUTES);
    try (BrokerStream first = new BrokerStream(channel);
        GroupStreams streams = new GroupStreams(channel, first)) {
      first.awaitOpen(deadline);
      RowPublisher round = new RowPublisher();

      round.publish(
          List.of(row(1, "a1"), row(2, "b1"), row(3, "a2"), row(4, "c1"), row(5, "b2")),
          streams,
          deadline);

      assertThat(round.published()).hasSize(expected).contains(2L, 4L, 5L);
      assertThat(round.errors()).isEmpty();
      assertThat(streams.isPaused("a2")).isEqualTo(lostGroup.equals("a"));
      assertThat(streams.isPaused("b2")).isFalse();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static Row row(long id, String queue) {
    return new Row(id, new Flow(queue, ""), "key", 0, 0, "", ByteString.EMPTY, ByteString.EMPTY);
  }

  private static void findGroups(
      FindGroupsRequest request, StreamObserver<FindGroupsResponse> answer) {
    FindGroupsResponse.Builder response = FindGroupsResponse.newBuilder();
    request.getQueuesList().forEach(queue -> response.addGroups(queue.substring(0, 1)));
    answer.onNext(response.build());
    answer.onCompleted();
  }

  private static ServerCall.Listener<PublishRequest> publish(
      ServerCall<PublishRequest, PublishResponse> call, String lostGroup) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER), "1000");
    headers.put(Metadata.Key.of("vez-groups", Metadata.ASCII_STRING_MARSHALLER), "true");
    call.sendHeaders(headers);
    call.request(1);
    Set<String> groups = new HashSet<>();
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(PublishRequest request) {
        groups.add(request.getQueue().substring(0, 1));
        if (groups.size() > 1 || groups.contains(lostGroup)) {
          call.close(Status.UNAVAILABLE, new Metadata());
        } else {
          call.sendMessage(
              PublishResponse.newBuilder()
                  .addResults(PublishResult.newBuilder().setMessageId("id"))
                  .build());
          call.request(1);
        }
      }
    };
  }
}
