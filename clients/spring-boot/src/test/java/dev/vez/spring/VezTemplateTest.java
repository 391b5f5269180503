package dev.vez.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.client.CancelResult;
import dev.vez.client.JobStatus;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.Publisher;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.NewMessage;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Publishing in real transactions, with and without the outbox. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
final class VezTemplateTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final DataSource database = database();
  private final DataSource other = database();
  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  @AutoClose private final FakeBroker broker = new FakeBroker();
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(VezAutoConfiguration.class))
          .withPropertyValues(
              "vez.addr=" + broker.address(), "management.health.vez.enabled=false");

  VezTemplateTest() {
    jdbc.execute(
        "CREATE TABLE vez_outbox (id serial, queue text, tenant text, type text, payload bytea, options bytea,"
            + " error text, retry_at timestamp)");
  }

  /** Without auto-commit, a row that nobody commits is lost. */
  private static DataSource database() {
    return new DriverManagerDataSource(
        "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;AUTOCOMMIT=OFF");
  }

  private void run(boolean outbox, Consumer<VezTemplate> test) {
    runner
        .withBean(DataSource.class, () -> database)
        .withPropertyValues("vez.outbox=" + outbox)
        .run(context -> test.accept(context.getBean(VezTemplate.class)));
  }

  private void transaction(Propagation propagation, boolean commits, Runnable work) {
    transaction(new DataSourceTransactionManager(database), propagation, commits, work);
  }

  private void inOther(boolean commits, Runnable work) {
    transaction(new DataSourceTransactionManager(other), Propagation.REQUIRED, commits, work);
  }

  private static void transaction(
      DataSourceTransactionManager manager,
      Propagation propagation,
      boolean commits,
      Runnable work) {
    var template = new TransactionTemplate(manager);
    template.setPropagationBehavior(propagation.value());
    template.executeWithoutResult(
        status -> {
          work.run();
          if (!commits) {
            status.setRollbackOnly();
          }
        });
  }

  private void commit(Runnable work) {
    transaction(Propagation.REQUIRED, true, work);
  }

  private static Message job(String tenant) {
    return Message.of("q", "").tenant(tenant);
  }

  private List<String> tenants(boolean outbox) {
    return outbox
        ? jdbc.queryForList("SELECT tenant FROM vez_outbox ORDER BY id", String.class)
        : broker.published.stream().map(NewMessage::getTenant).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldPublishExactlyWhatIsCommitted(boolean outbox, CapturedOutput log) {
    run(
        outbox,
        vez -> {
          commit(
              () -> {
                transaction(Propagation.NESTED, false, () -> vez.publish(job("undone first")));
                vez.publish(job("outer"));
                transaction(Propagation.NESTED, false, () -> vez.publish(job("undone later")));
                transaction(Propagation.NESTED, true, () -> vez.publish(job("nested")));
                assertThat(broker.published).isEmpty();
              });
          transaction(
              Propagation.REQUIRED,
              false,
              () -> {
                vez.send(job("rolled back")).toCompletableFuture().join();
                transaction(Propagation.REQUIRES_NEW, true, () -> vez.publish(job("independent")));
              });
          vez.publish(job("plain"));
        });

    assertThat(tenants(outbox)).containsExactly("outer", "nested", "independent", "plain");
    assertThat(tenants(!outbox)).isEmpty();
    assertThat(log.getAll()).doesNotContain("within a transaction");
  }

  @ParameterizedTest
  @CsvSource({
    "false,before",
    "false,after",
    "false,completion",
    "true,before",
    "true,after",
    "true,completion"
  })
  void shouldPublishFromACallbackOfTheCommit(boolean outbox, String phase) {
    run(
        outbox,
        vez ->
            commit(
                () ->
                    inEachPhase(
                        each -> {
                          if (each.equals(phase)) {
                            vez.publish(job(each));
                          }
                        })));

    assertThat(tenants(outbox)).containsExactly(phase);
  }

  private static void inEachPhase(Consumer<String> callback) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean isReadOnly) {
            callback.accept("before");
          }

          @Override
          public void afterCommit() {
            callback.accept("after");
          }

          @Override
          public void afterCompletion(int status) {
            callback.accept("completion");
          }
        });
  }

  @Test
  void shouldFollowTheTransactionOfAnyDataSource() {
    run(
        false,
        vez -> {
          inOther(false, () -> vez.publish(job("rolled back")));
          inOther(true, () -> vez.publish(job("committed")));
        });

    assertThat(tenants(false)).containsExactly("committed");
  }

  @Test
  void shouldKeepTheOutboxOutOfTheTransactionOfAnotherDataSource() {
    run(
        true,
        vez ->
            inOther(
                true,
                () -> {
                  assertThat(tenants(true)).isEmpty(); // Binds a connection, which nobody commits.
                  assertThatThrownBy(() -> vez.publish(job("a")))
                      .hasMessageContaining("primary DataSource");
                }));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRejectTransactionsThatItCannotFollow(boolean outbox) {
    var unsynchronized = new DataSourceTransactionManager(other);
    unsynchronized.setTransactionSynchronization(
        DataSourceTransactionManager.SYNCHRONIZATION_NEVER);
    run(
        outbox,
        vez -> {
          Runnable rejected =
              () -> {
                assertThatThrownBy(() -> vez.publish(job("a"))).hasMessageContaining("several");
                assertThatThrownBy(() -> vez.send(job("a"))).hasMessageContaining("several");
              };
          commit(() -> inOther(true, rejected));
          inOther(true, () -> commit(rejected));
          transaction(unsynchronized, Propagation.REQUIRED, true, rejected);
          commit(
              () -> {
                inOther(false, () -> {});
                new JdbcTemplate(other).execute("SELECT 1");
                vez.publish(job("only one is open"));
              });
        });

    assertThat(tenants(outbox)).containsExactly("only one is open");
  }

  @Test
  void shouldWaitForTheRelayBeforeItCancelsOrAwaitsAJob() {
    run(
        true,
        vez -> {
          Published first = vez.publish(job("a").handle(true));
          assertThat(whileRelaying(first, () -> vez.client().cancel(first)))
              .isEqualTo(CancelResult.CANCELLED);
          Published second = vez.publish(job("a").handle(true));
          assertThat(whileRelaying(second, () -> vez.client().lookup(second, MINUTE).state()))
              .isEqualTo(JobStatus.State.SUCCEEDED);
          Published third = vez.publish(job("a").uniqueKey("k"));
          assertThat(whileRelaying(third, () -> vez.client().cancel("q", "a", "k")))
              .isEqualTo(CancelResult.CANCELLED);
        });
  }

  /** Makes a call, and does the relay's work a little later. */
  private <T> T whileRelaying(Published handle, Supplier<T> call) {
    CompletableFuture<Void> relay =
        CompletableFuture.runAsync(
            () -> {
              broker.published.add(
                  NewMessage.newBuilder().setUniqueKey(handle.uniqueKey()).build());
              commit(() -> jdbc.update("DELETE FROM vez_outbox"));
            },
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
    T result = call.get();
    relay.join();
    return result;
  }

  @Test
  void shouldFailIfTheRelayDoesNotPublishTheRow() {
    runner
        .withBean(DataSource.class, () -> database)
        .withPropertyValues("vez.outbox=true", "vez.timeout=50ms")
        .run(
            context -> {
              VezTemplate vez = context.getBean(VezTemplate.class);
              Published handle = vez.publish(job("a").handle(true));
              assertThatThrownBy(() -> vez.client().cancel(handle))
                  .isInstanceOf(VezException.class)
                  .hasMessageContaining("within 50 ms. Check that vez relay is running");

              commit(() -> jdbc.update("UPDATE vez_outbox SET error = 'full', retry_at = now()"));
              assertThatThrownBy(() -> vez.client().lookup(handle, Duration.ofMillis(20)))
                  .hasMessageContaining("within 20 ms. Its last attempt failed: full");
            });
  }

  @Test
  void shouldReportARejectedRowOnlyForItsHandle() {
    run(
        true,
        vez -> {
          vez.client().publish(job("a").uniqueKey("k"));
          Published handle = vez.publish(job("a").uniqueKey("k"));
          commit(() -> jdbc.update("UPDATE vez_outbox SET error = 'UNIQUE_KEY_CONFLICT'"));
          vez.publish(job("a").uniqueKey("waits, but has another key"));

          assertThatThrownBy(() -> vez.client().cancel(handle))
              .hasMessageContaining("Repair or delete it: UNIQUE_KEY_CONFLICT");
          assertThatThrownBy(() -> vez.client().lookup(handle, MINUTE))
              .hasMessageContaining("UNIQUE_KEY_CONFLICT");
          assertThat(vez.client().cancel("q", "a", "k")).isEqualTo(CancelResult.CANCELLED);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotCancelOrAwaitAJobBeforeItsCommit(boolean outbox) {
    run(
        outbox,
        vez ->
            commit(
                () -> {
                  Published handle = vez.publish(job("a").handle(true));
                  assertThatThrownBy(() -> vez.client().cancel(handle))
                      .hasMessageContaining("after the commit");
                  assertThatThrownBy(() -> vez.client().lookup(handle, MINUTE))
                      .hasMessageContaining("after the commit");
                  assertThat(vez.client().cancel("q", "a", "another"))
                      .isEqualTo(CancelResult.NOT_FOUND);
                }));
  }

  @Test
  void shouldValidateCopyAndNameAMessageBeforeTheCommit() {
    List<Published> handles = new ArrayList<>();
    run(
        false,
        vez ->
            commit(
                () -> {
                  List<Integer> payload = new ArrayList<>(List.of(1));
                  handles.add(vez.publish(Message.of("q", payload).handle(true)));
                  payload.clear();
                  assertThatThrownBy(() -> vez.publish(job("x".repeat(129))))
                      .hasMessageContaining("tenant");
                }));

    NewMessage sent = broker.published.remove();
    assertThat(sent.getPayload().toStringUtf8()).isEqualTo("[1]");
    assertThat(sent.getUniqueKey()).isNotEmpty();
    assertThat(handles)
        .containsExactly(
            new Published("", Published.Status.PENDING, "q", "", sent.getUniqueKey(), true));
  }

  @Test
  void shouldPublishTheOthersIfAMessageFailsAfterTheCommit() {
    run(
        false,
        vez ->
            assertThatThrownBy(
                    () ->
                        commit(
                            () -> {
                              vez.publish(job(FakeBroker.REJECTED));
                              vez.publish(job("other"));
                            }))
                .isInstanceOf(VezException.class));

    assertThat(tenants(false)).containsExactly("other");
  }

  @Test
  void shouldWarnOnceIfTheClientPublishesInATransaction(CapturedOutput log) {
    run(
        false,
        vez ->
            commit(
                () -> {
                  vez.client().publish(job("a"));
                  vez.client().publish(job("b"));
                }));

    assertThat(log.getAll()).containsOnlyOnce("VezClient published within a transaction");
  }

  @Test
  void shouldExplainWhatTheOutboxLacks() {
    runner
        .withPropertyValues("vez.outbox=true")
        .run(
            context -> assertThat(context).getFailure().hasMessageContaining("primary DataSource"));
    jdbc.execute("DROP TABLE vez_outbox");
    run(
        true,
        vez ->
            assertThatThrownBy(() -> vez.publish(job("a"))).hasMessageContaining("--print-schema"));
  }

  @Test
  void shouldUseTheBeansForHeadersAndOpenTelemetry() {
    runner
        .withBean(VezHeaders.class, () -> () -> Map.of("request-id", "7"))
        .withBean(OpenTelemetry.class, () -> OpenTelemetrySdk.builder().build())
        .run(context -> commit(() -> context.getBean(Publisher.class).publish(job("a"))));

    assertThat(broker.published.remove().getHeadersMap())
        .containsOnlyKeys("request-id", "traceparent");
  }
}
