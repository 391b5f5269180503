package dev.vez.engine.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.engine.catalogue.ApiKeyView;
import dev.vez.engine.catalogue.ApiKeyViews;
import dev.vez.ports.api.Caller;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class AccessControlTest {

  private static final String TOKEN = "vez_token";
  private static final String CREDENTIAL = TokenHash.of(TOKEN).text();

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final VirtualProcess process = scheduler.process();
  private final ApiKeyView keys = ApiKeyViews.of(key("id", TOKEN, 0));
  private final AccessControl access =
      new AccessControl(
          keys, new AccessOptions(null, () -> 1, 10), process, process, this::refresh);

  private boolean isReachable = true;
  private int requests;

  private static ApiKeyRecord key(String id, String token, long expiresAtMillis) {
    return new ApiKeyRecord(
        id,
        "orders",
        Bytes.wrap(TokenHash.of(token).bytes()),
        0,
        expiresAtMillis,
        false,
        List.of(),
        "");
  }

  private CompletionStage<Result<Done>> refresh() {
    requests++;
    return CompletableFuture.completedFuture(
        isReachable
            ? Result.accepted(Done.INSTANCE)
            : Result.rejected(new Rejection.LeaderUnknown()));
  }

  @Test
  void shouldKeepIdleStreamsOpenWithoutAskingTheCluster() {
    access.start();
    Caller caller = Objects.requireNonNull(access.find(CREDENTIAL));
    int before = requests;

    for (int second = 0; second < 60; second++) {
      scheduler.advanceMillis(1_000);
      assertThat(caller.refusal()).isNull();
    }

    assertThat(requests).isEqualTo(before);
  }

  /** Reads need no log entry, so a node without contact to the others would not notice. */
  @Test
  void shouldExecuteCallsOfAKeyOnlyWhileTheClusterAnswers() {
    access.start();
    Caller caller = Objects.requireNonNull(access.find(CREDENTIAL));
    assertThat(confirmed(caller)).isEqualTo(Result.accepted(Done.INSTANCE));

    isReachable = false;

    assertThat(confirmed(caller)).isEqualTo(Result.rejected(new Rejection.LeaderUnknown()));
    assertThat(confirmed(Objects.requireNonNull(access.find("bootstrap"))))
        .as("an operator who looks for the cause")
        .isEqualTo(Result.accepted(Done.INSTANCE));
  }

  private Result<Done> confirmed(Caller caller) {
    return access
        .confirmed(
            caller,
            () -> CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE)),
            this::refresh)
        .toCompletableFuture()
        .join();
  }

  @Test
  void shouldNotRelyOnAnExpiredKeyUntilTheNextCheck() {
    String token = "vez_expiring";
    ApiKeyView expiring = ApiKeyViews.of(key("expiring", token, process.wallMillis() + 1_000));
    AccessControl control =
        new AccessControl(
            expiring, new AccessOptions(null, () -> 1, 10), process, process, this::refresh);
    Caller caller = Objects.requireNonNull(control.find(control.credential(token)));
    assertThat(caller.refusal()).isNull();

    scheduler.advanceMillis(1_000);

    assertThat(caller.refusal()).isInstanceOf(Rejection.Unauthenticated.class);
  }
}
