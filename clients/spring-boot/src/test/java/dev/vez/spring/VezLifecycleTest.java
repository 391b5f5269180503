package dev.vez.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesResponse;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What an application asks of a broker when it starts. */
@Timeout(120)
final class VezLifecycleTest {

  private final BlockingQueue<String> declared = new LinkedBlockingQueue<>();
  private final BlockingQueue<SubscribeOpen> opened = new LinkedBlockingQueue<>();
  private final BlockingQueue<DeclareSchedulesRequest> schedules = new LinkedBlockingQueue<>();
  private volatile Status ofSchedules = Status.OK;
  private final Server broker;
  private final ApplicationContextRunner runner;

  VezLifecycleTest() throws IOException {
    broker =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Admin())
            .addService(new Service())
            .build()
            .start();
    runner =
        new ApplicationContextRunner()
            .withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
            .withConfiguration(AutoConfigurations.of(VezAutoConfiguration.class))
            .withBean(Reports.class)
            .withPropertyValues("vez.addr=http://127.0.0.1:" + broker.getPort());
  }

  @AfterEach
  void stop() {
    broker.shutdownNow();
  }

  static final class Reports {
    @VezListener("reports")
    void render() {}
  }

  @Test
  void shouldStartAListenerWithTheNameOfTheWorker() {
    runner
        .withPropertyValues("vez.worker-name=billing-1")
        .run(
            context -> {
              SubscribeOpen open = opened.take();
              assertThat(open.getQueue()).isEqualTo("reports");
              assertThat(open.getWorker().getName()).isEqualTo("billing-1");
            });
  }

  @Test
  void shouldOnlyDeclareTheQueuesOfDisabledListeners() {
    runner
        .withPropertyValues("vez.listeners-enabled=false")
        .run(
            context -> {
              assertThat(declared.take()).isEqualTo("reports");
              // A listener would have subscribed before this worker.
              context.getBean(VezClient.class).consume("later", 1, job -> {});
              assertThat(opened.take().getQueue()).isEqualTo("later");
            });

    assertThat(opened).extracting(SubscribeOpen::getQueue).doesNotContain("reports");
  }

  @Test
  @Tag("ci")
  void shouldListenUntilTheCombinedSchedulesAreAccepted() {
    ofSchedules = Status.ALREADY_EXISTS;
    withSchedules()
        .run(
            context -> {
              opened.take();
              ofSchedules = Status.OK;
              assertThat(schedules.take().getSchedulesList())
                  .extracting(NewMessage::getUniqueKey)
                  .containsExactly("first", "second");
            });
  }

  @Test
  void shouldNotStartAWorkerWithInvalidSchedules() {
    ofSchedules = Status.INVALID_ARGUMENT;
    withSchedules()
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasStackTraceContaining("Cannot declare the VezSchedules"));
    withSchedules()
        .withPropertyValues("vez.listeners-enabled=false")
        .run(context -> assertThat(context).hasNotFailed());
  }

  private ApplicationContextRunner withSchedules() {
    Message hourly = Message.of("reports", "x").every(Duration.ofHours(1));
    return runner
        .withBean(
            "first",
            VezSchedules.class,
            () -> VezSchedules.of("reports", hourly.uniqueKey("first")))
        .withBean(
            "second",
            VezSchedules.class,
            () -> VezSchedules.of("reports", hourly.uniqueKey("second")));
  }

  private final class Admin extends VezAdminGrpc.VezAdminImplBase {
    @Override
    public void declareSchedules(
        DeclareSchedulesRequest request, StreamObserver<DeclareSchedulesResponse> response) {
      Status status = ofSchedules;
      if (status.isOk()) {
        schedules.add(request);
        response.onNext(DeclareSchedulesResponse.getDefaultInstance());
        response.onCompleted();
      } else {
        response.onError(status.asRuntimeException());
      }
    }

    @Override
    public void declare(DeclareRequest request, StreamObserver<SettingsView> response) {
      declared.add(request.getTarget().getQueue());
      response.onNext(SettingsView.getDefaultInstance());
      response.onCompleted();
    }
  }

  private final class Service extends VezServiceGrpc.VezServiceImplBase {
    @Override
    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> responses) {
      responses.onNext(SubscribeResponse.getDefaultInstance());
      return new StreamObserver<>() {
        @Override
        public void onNext(SubscribeRequest request) {
          if (request.hasOpen()) {
            opened.add(request.getOpen());
          }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
          responses.onCompleted();
        }
      };
    }
  }
}
