package dev.vez.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.SubscribeOpen;
import io.grpc.Status;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What an application asks of a broker when it starts. */
@Timeout(120)
final class VezLifecycleTest {

  @AutoClose private final FakeBroker broker = new FakeBroker();
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
          .withConfiguration(AutoConfigurations.of(VezAutoConfiguration.class))
          .withBean(Reports.class)
          .withPropertyValues("vez.addr=" + broker.address());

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
              SubscribeOpen open = broker.opened.take();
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
              assertThat(broker.declared.take()).isEqualTo("reports");
              // A listener would have subscribed before this worker.
              context.getBean(VezClient.class).consume("later", 1, job -> {});
              assertThat(broker.opened.take().getQueue()).isEqualTo("later");
            });

    assertThat(broker.opened).extracting(SubscribeOpen::getQueue).doesNotContain("reports");
  }

  @Test
  @Tag("ci")
  void shouldListenUntilTheCombinedSchedulesAreAccepted() {
    broker.ofSchedules = Status.ALREADY_EXISTS;
    withSchedules()
        .run(
            context -> {
              broker.opened.take();
              broker.ofSchedules = Status.OK;
              assertThat(broker.schedules.take().getSchedulesList())
                  .extracting(NewMessage::getUniqueKey)
                  .containsExactly("first", "second");
            });
  }

  @Test
  void shouldNotStartAWorkerWithInvalidSchedules() {
    broker.ofSchedules = Status.INVALID_ARGUMENT;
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
}
