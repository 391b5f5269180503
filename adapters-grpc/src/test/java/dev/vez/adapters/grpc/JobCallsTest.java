package dev.vez.adapters.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.message.UniqueKeyClaim.Kind;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.result.Rejection;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The calls that name jobs by ID or by unique key, and declarations of schedules. */
class JobCallsTest {

  private final TestServer server = new TestServer();
  private final VezServiceGrpc.VezServiceBlockingStub service =
      VezServiceGrpc.newBlockingStub(server.connect());
  private final VezAdminGrpc.VezAdminBlockingStub admin =
      VezAdminGrpc.newBlockingStub(server.connect());
  private final DeclareSchedulesRequest.Builder declaration =
      DeclareSchedulesRequest.newBuilder().setQueue("jobs");

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void shouldCancelByIdAndReportEveryResult() {
    var request = CancelRequest.newBuilder().setQueue("jobs").setTenant("acme").addMessageIds("id");

    assertThat(service.cancel(request.build()).getResultsList())
        .containsExactly(
            CancelResult.CANCEL_RESULT_CANCELLED,
            CancelResult.CANCEL_RESULT_RUNNING,
            CancelResult.CANCEL_RESULT_NOT_FOUND,
            CancelResult.CANCEL_RESULT_DEAD);

    assertThat(server.messaging.cancellations)
        .containsExactly(
            new dev.vez.ports.api.CancelRequest("jobs", "acme", List.of(), List.of("id"), false));
  }

  @Test
  void shouldLookUpById() {
    service.lookup(LookupRequest.newBuilder().setQueue("jobs").setMessageId("id").build());

    assertThat(server.messaging.lookups)
        .singleElement()
        .returns("id", Lookup::messageId)
        .returns("", Lookup::uniqueKey);
  }

  /** The fake supersedes every declaration that is not forced. */
  @Test
  void shouldPassOnForceAndTheCatchUpWindow() {
    declaration.addSchedulesBuilder().getRepeatBuilder().setJitterMs(5).setCatchUpMs(7);

    assertThat(admin.declareSchedules(declaration.build()).getSuperseded()).isTrue();
    assertThat(admin.declareSchedules(declaration.setForce(true).build()).getSuperseded())
        .isFalse();

    assertThat(server.messaging.enqueued.getFirst().messages().getFirst().options().recurrence())
        .extracting(rule -> rule.jitterMillis(), rule -> rule.catchUpMillis())
        .containsExactly(5L, 7L);
  }

  @ParameterizedTest
  @CsvSource({
    "MESSAGE,           mail, MESSAGE,  mail, Set on_conflict to skip or replace",
    "MESSAGE,           mail, MESSAGE,  sms,  of type \"mail\"",
    "MESSAGE,           '',   MESSAGE,  sms,  without a type",
    "MESSAGE,           mail, SCHEDULE, mail, never replace or skip each other",
    "MESSAGE,           mail, ,         '',   Redrive the dead letter after",
    "BATCH,             '',   BATCH,    '',   cancel that batch first",
    "DECLARED_SCHEDULE, '',   SCHEDULE, '',   Only a declaration can change it"
  })
  void shouldSayWhatHelpsAgainstAConflict(
      Kind held, String heldType, @Nullable Kind rival, String rivalType, String advice) {
    server.messaging.rejectEverything(
        new Rejection.UniqueKeyConflict(
            new UniqueKeyClaim(FakeMessaging.FIRST_ID, held, heldType),
            rival == null ? null : new UniqueKeyClaim(FakeMessaging.FIRST_ID, rival, rivalType)));

    assertThatThrownBy(() -> admin.declareSchedules(declaration.build()))
        .hasMessageContainingAll("ALREADY_EXISTS", advice);
  }
}
