package dev.vez.systemtests.telemetry;

import static dev.vez.systemtests.server.Answers.join;

import com.google.protobuf.ByteString;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Receives the metrics and traces of a complete server as an OpenTelemetry collector does. */
@Timeout(180)
final class OtlpExportIT {

  private static final String COLLECTOR = "opentelemetry.proto.collector.";

  @RegisterExtension final Brokers brokers = new Brokers();

  /** Method and content of each request. Protocol Buffers leave texts readable. */
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private Server collector;

  @BeforeEach
  void startCollector() throws IOException {
    collector =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                InsecureServerCredentials.create())
            .fallbackHandlerRegistry(new AnyMethod())
            .build()
            .start();
  }

  @AfterEach
  void stopCollector() {
    collector.shutdownNow();
  }

  @Test
  void shouldSendMetricsAndTracesToACollector() {
    Broker broker =
        brokers.start(
            "telemetry.otlp_endpoint=http://127.0.0.1:" + collector.getPort(),
            "telemetry.service_name=broker-of-a-test");
    join(broker.client().createQueue(NewQueue.named("orders")));
    join(broker.client().enqueue("orders", Map.of(), ByteString.EMPTY));
    broker.stop();
    awaitRequest("metrics.v1.MetricsService/Export", "vez.messages.published", "orders");
    awaitRequest("trace.v1.TraceService/Export", "fila.v1.FilaService/Enqueue");
  }

  private void awaitRequest(String method, String... texts) {
    Conditions.await(
        method,
        () ->
            requests.stream()
                .filter(request -> request.startsWith(COLLECTOR + method))
                .filter(request -> request.contains("broker-of-a-test"))
                .anyMatch(request -> List.of(texts).stream().allMatch(request::contains)));
  }

  /** Accepts every call. An empty response means success. */
  private final class AnyMethod extends HandlerRegistry {

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String method, @Nullable String authority) {
      return ServerMethodDefinition.create(
          MethodDescriptor.newBuilder(new Text(), new Text())
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(method)
              .build(),
          ServerCalls.asyncUnaryCall(
              (request, response) -> {
                requests.add(method + request);
                response.onNext("");
                response.onCompleted();
              }));
    }
  }

  private static final class Text implements MethodDescriptor.Marshaller<String> {

    @Override
    public InputStream stream(String value) {
      return new ByteArrayInputStream(value.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public String parse(InputStream stream) {
      try {
        return new String(stream.readAllBytes(), StandardCharsets.ISO_8859_1);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
