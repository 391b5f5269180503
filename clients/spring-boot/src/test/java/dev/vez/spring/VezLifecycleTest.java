package dev.vez.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Outcome;
import dev.vez.client.OutcomeHook;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.SubscribeOpen;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.actuate.health.HealthIndicator;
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
    final CompletableFuture<Void> end = new CompletableFuture<>();

    @VezListener("reports")
    void render(Job job) {
      if (job.id().startsWith("hung")) {
        end.join();
      }
    }
  }

  @Test
  void shouldCallAnOutcomeHookBean() {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    broker.jobs.add("a");
    runner
        .withBean(OutcomeHook.class, () -> (job, each) -> outcome.complete(each))
        .run(context -> assertThat(outcome.get().kind()).isEqualTo(Outcome.Kind.SUCCEEDED));
  }

  @Test
  @Tag("extended")
  void shouldBecomeUnhealthyAndExitIfTooManyHandlersHang() {
    broker.jobs.addAll(List.of("hung-1", "hung-2", "hung-3", "hung-4"));
    runner
        .withPropertyValues("vez.listeners.reports.concurrency=4")
        .run(
            context -> {
              CountDownLatch exited = new CountDownLatch(1);
              context.getBean(VezLifecycle.class).exit = exited::countDown;

              exited.await();

              assertThat(context.getBean(HealthIndicator.class).health().toString())
                  .contains("DOWN", "4 abandoned handlers");
              context.getBean(Reports.class).end.complete(null);
            });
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
