package dev.vez.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Decline;
import dev.vez.client.HandlerResult;
import dev.vez.client.HandlerTester;
import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import dev.vez.client.JobType;
import dev.vez.client.Message;
import dev.vez.client.Permanent;
import dev.vez.client.RetryAfter;
import dev.vez.client.Snooze;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Email;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.validation.ValidationAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.scheduling.annotation.Async;

/**
 * Needs no broker. {@code examples/check} runs an application with both versions of Spring Boot.
 */
final class VezAutoConfigurationTest {

  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
          .withConfiguration(AutoConfigurations.of(VezAutoConfiguration.class))
          .withPropertyValues("vez.addr=http://127.0.0.1:1");

  public record Report(int number) {}

  static final class Reports {
    @VezListener("${queue}")
    CompletableFuture<String> render(Job job, Report report) {
      if (report.number() < 0) {
        throw new Permanent("no such report");
      }
      return report.number() == 0
          ? CompletableFuture.failedFuture(new IllegalStateException("later"))
          : CompletableFuture.completedFuture(job.tenant());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "vez.timeout=5000",
        "vez.queues.q.visibility-timeout=${missing:30}",
        "vez.queues.q.retry-delays=1s, 10",
        "vez.queues.q.retry-delays[0]=10"
      })
  void shouldRejectADurationWithoutAUnit(String property) {
    runner
        .withPropertyValues(property)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("needs a unit"));
  }

  @Test
  void shouldBindAListOfRetryDelays() {
    runner
        .withPropertyValues("vez.queues.q.retry-delays=0, 10s,1m")
        .run(
            context ->
                assertThat(context.getBean(VezProperties.class).queues().values())
                    .map(VezProperties.Queue::retryDelays)
                    .contains(
                        List.of(Duration.ZERO, Duration.ofSeconds(10), Duration.ofMinutes(1))));
  }

  @Test
  void shouldRejectAFractionThatYamlBindingWouldTruncate() {
    var yaml = new MapPropertySource("yaml", Map.of("vez.limits.api.concurrency", 0.5));
    runner
        .withInitializer(context -> context.getEnvironment().getPropertySources().addFirst(yaml))
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("whole number"));
  }

  @Test
  void shouldCallAListenerWithItsPayload() {
    runner
        .withBean(Reports.class)
        .withPropertyValues("queue=reports", "vez.listeners.reports.concurrency=3")
        .run(
            context -> {
              Subscription listener = onlySubscription(context);

              assertThat(listener.queue()).isEqualTo("reports");
              assertThat(listener.options().concurrency()).isEqualTo(3);
              assertThat(run(listener, new Report(1)).result()).isEqualTo("acme");
              assertThat(run(listener, new Report(0)).isSuccess()).isFalse();
              assertThat(run(listener, new Report(-1)).verdict()).isInstanceOf(Permanent.class);
              assertThatThrownBy(() -> run(listener, "no JSON")).hasCauseInstanceOf(Decline.class);
            });
  }

  @JobType(name = "mail", queue = "notifications")
  record Mail(@Email String to) {}

  @JobType(name = "sms", queue = "notifications")
  record Sms(int number) {}

  static final class Notifications {
    @VezListener
    String mail(@Valid Mail mail) {
      return mail.to();
    }

    @VezListener
    String sms(Sms sms, Job job) {
      return job.type() + sms.number();
    }
  }

  @Test
  void shouldRouteAndValidateTypedJobsInOneSubscription() {
    runner
        .withConfiguration(AutoConfigurations.of(ValidationAutoConfiguration.class))
        .withBean(Notifications.class)
        .run(
            context -> {
              Subscription all = onlySubscription(context);

              assertThat(all.queue()).isEqualTo("notifications");
              assertThat(run(all, new Mail("a@b.org")).result()).isEqualTo("a@b.org");
              assertThat(run(all, new Sms(1)).result()).isEqualTo("sms1");
              assertThatThrownBy(() -> run(all, new Report(1))).hasCauseInstanceOf(Decline.class);
              assertThatThrownBy(() -> run(all, new Mail("secret")))
                  .cause()
                  .isInstanceOf(Decline.class)
                  .hasMessage("invalid payload: to violates @Email");
            });
  }

  @Test
  void shouldNotObserveARequestedRetryAsAnError() {
    List<Throwable> errors = new ArrayList<>();
    ObservationRegistry registry = ObservationRegistry.create();
    registry
        .observationConfig()
        .observationHandler(
            new ObservationHandler<>() {
              @Override
              public boolean supportsContext(Observation.Context context) {
                return true;
              }

              @Override
              public void onError(Observation.Context context) {
                errors.add(context.getError());
              }
            });
    Exception bug = new IllegalStateException();
    Exception permanent = new Permanent("never");
    Duration delay = Duration.ofSeconds(1);

    for (Exception thrown : List.of(new RetryAfter(delay), bug, new Snooze(delay), permanent)) {
      JobHandler failing =
          job -> {
            throw thrown;
          };
      var subscription = new Subscription("q", ConsumeOptions.DEFAULT, failing, List.of());
      new HandlerTester().run(subscription.handler(registry), Message.of("q", "x"));
    }

    assertThat(errors).containsExactly(bug, permanent);
  }

  private static Subscription onlySubscription(ConfigurableApplicationContext context) {
    List<Subscription> all =
        Subscription.ofAll(
            Listener.findAll(context.getBeanFactory()), context.getBean(VezProperties.class));
    assertThat(all).hasSize(1);
    return all.get(0);
  }

  private static HandlerResult run(Subscription listener, Object payload) {
    return new HandlerTester()
        .run(
            listener.handler(ObservationRegistry.NOOP),
            Message.of("reports", payload).tenant("acme"));
  }

  static final class Asynchronous {
    @Async
    @VezListener("a")
    void handle() {}
  }

  static final class Reactive {
    @VezListener("a")
    Flow.Publisher<String> handle() {
      return new SubmissionPublisher<>();
    }
  }

  static final class TwoPayloads {
    @VezListener("a")
    void handle(String tenant, Report report) {}
  }

  static final class GenericPayload {
    @VezListener("a")
    void handle(List<Report> reports) {}
  }

  static final class NoQueue {
    @VezListener
    void handle(Report report) {}
  }

  static final class SameQueue {
    @VezListener("a")
    void first() {}

    @VezListener("a")
    void second() {}
  }

  static Stream<Arguments> invalidListeners() {
    return Stream.of(
        Arguments.of(Asynchronous.class, "acked too early"),
        Arguments.of(Reactive.class, "acked too early"),
        Arguments.of(TwoPayloads.class, "at most one parameter"),
        Arguments.of(GenericPayload.class, "cannot be generic"),
        Arguments.of(SameQueue.class, "untyped fallback"),
        Arguments.of(NoQueue.class, "name its queue"),
        Arguments.of(Notifications.class, "spring-boot-starter-validation"),
        Arguments.of(Reports.class, "\"${queue}\" does not resolve"));
  }

  @ParameterizedTest
  @MethodSource("invalidListeners")
  void shouldRejectAnInvalidListener(Class<?> type, String error) {
    runner
        .withBean(type)
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .rootCause()
                    .hasMessageContainingAll(type.getName(), error));
  }

  @Test
  void shouldStartWithoutABrokerAndStayHealthy() {
    runner
        .withInitializer(TestPropertyValues.of(Map.of("vez.limits[llm:tokens].rate", "5"))::applyTo)
        .withPropertyValues("vez.queues.send_Mail.timeout=60s")
        .run(
            context -> {
              VezProperties properties = context.getBean(VezProperties.class);
              assertThat(properties.queues().values())
                  .extracting(VezProperties.Queue::timeout)
                  .containsExactly(Duration.ofMinutes(1));
              assertThat(properties.queues()).containsOnlyKeys("send_Mail");
              assertThat(properties.limits()).containsOnlyKeys("llm:tokens");
              var health = context.getBean(HealthIndicator.class).health();
              assertThat(health.getStatus()).isEqualTo(Status.UP);
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"vez.tls-ca-cert", "vez.tls-cert", "vez.tls-key"})
  void shouldRejectTlsPropertiesWithAPlainAddress(String property) {
    runner
        .withPropertyValues(property + "=file.pem", "VEZ_TLS_CA_CERT=")
        .run(context -> assertThat(context).getFailure().hasMessageContaining("https://"));
  }

  @Test
  void shouldIgnoreTheVariableForCaCertificatesWithAPlainAddress() {
    runner
        .withPropertyValues("vez.tls-ca-cert=file.pem", "VEZ_TLS_CA_CERT=file.pem")
        .run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  @Tag("extended")
  void shouldStartWhileDeclarationsTimeOutAndListenLater(@TempDir Path folder) throws Exception {
    try (FakeBroker broker = new FakeBroker()) {
      broker.isDown = true;
      runner
          .withBean(Reports.class)
          .withPropertyValues("queue=reports", "vez.addr=" + broker.address())
          .run(
              context -> {
                assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                    .isEqualTo(Status.UP);
                try (WatchService watcher = folder.getFileSystem().newWatchService()) {
                  folder.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
                  context.getBean(VezLifecycle.class).heartbeatFile = folder + "/heartbeat";
                  assertThat(watcher.poll(1, TimeUnit.MINUTES)).as("a heartbeat").isNotNull();
                }

                broker.isDown = false;

                assertThat(broker.declared.poll(1, TimeUnit.MINUTES)).isEqualTo("reports");
                assertThat(broker.opened.poll(1, TimeUnit.MINUTES)).isNotNull();
              });
    }
  }

  @Test
  void shouldRejectAMisspelledProperty() {
    runner
        .withPropertyValues("vez.queues.a.per-tenant.concurency=3")
        .run(
            context ->
                assertThat(context).getFailure().rootCause().hasMessageContaining("concurency"));
  }

  @Test
  void shouldRejectAnInvalidPropertyWithoutABroker() {
    runner
        .withPropertyValues("vez.queues.a.max-attempts=-1")
        .run(
            context ->
                assertThat(context).getFailure().rootCause().hasMessageContaining("maxAttempts"));
  }

  @Test
  void shouldDescribeItsPropertiesForIdes() throws Exception {
    assertThat(
            new ClassPathResource(
                    "META-INF/spring-configuration-metadata.json",
                    VezProperties.class.getClassLoader())
                .getContentAsString(StandardCharsets.UTF_8))
        .contains("vez.shutdown-timeout", "How long running jobs may continue");
  }
}
