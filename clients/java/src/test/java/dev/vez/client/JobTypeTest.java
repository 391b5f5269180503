package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Routing, attempts and timeouts. The starter, which has Jackson, tests the payloads. */
@Timeout(60)
final class JobTypeTest {

  @JobType(
      name = "mail",
      queue = "mails",
      maxAttempts = 2,
      timeoutSeconds = 1,
      keepSeconds = 60,
      ttlSeconds = 60)
  record Mail() {}

  private static final JsonCodec MAILS =
      new JsonCodec() {
        @Override
        public byte[] encode(Object value) {
          return new byte[0];
        }

        @Override
        public <T> T decode(byte[] json, Class<T> type) {
          return type.cast(new Mail());
        }
      };

  private static final Message MAIL = Message.of(new Mail());
  private static final Message UNTYPED = Message.of("mails", "");
  private static final JobHandler HANDLER = JobHandler.returning(Mail.class, (_, _) -> "typed");
  private static final JobHandler FALLBACK = JobHandler.returning(_ -> "fallback");

  private final HandlerTester tester = new HandlerTester(MAILS);

  @Test
  void shouldRouteByType() {
    JobHandler route = JobHandler.route(JobHandler.route(FALLBACK), HANDLER);

    assertThat(List.of(MAIL, UNTYPED, UNTYPED.type("sms")))
        .map(each -> tester.run(route, each).result())
        .containsExactly("typed", "fallback", "fallback");
    assertThatThrownBy(() -> tester.run(HANDLER, UNTYPED.type("sms")))
        .isInstanceOf(AssertionError.class)
        .hasMessage("The job was declined: unknown job type sms");
  }

  @Test
  void shouldRejectMistakesAtTheCall() {
    assertThatThrownBy(() -> Message.of("text")).hasMessageContaining("no @JobType");
    assertThatThrownBy(() -> JobHandler.of(String.class, (_, _) -> {}))
        .hasMessageContaining("no @JobType");
    assertThatThrownBy(() -> UNTYPED.type("send mail")).hasMessageContaining("whitespace");
    assertThatThrownBy(JobHandler::route).hasMessageContaining("at least 1");
    assertThatThrownBy(() -> JobHandler.route(HANDLER, HANDLER))
        .hasMessageContaining("two handlers");
    assertThatThrownBy(() -> JobHandler.route(FALLBACK, FALLBACK)).hasMessageContaining("fallback");
  }

  @Test
  void shouldNotApplyTheDefaultKeepToASchedule() {
    assertThat(MAIL.encode(MAILS).getKeepMs()).isEqualTo(60_000);
    assertThat(MAIL.uniqueKey("k").every(Duration.ofHours(1)).encode(MAILS).getKeepMs()).isZero();
  }

  @Test
  void shouldNotApplyTheDefaultTtlToAFollowUp() {
    Duration minute = Duration.ofMinutes(1);

    assertThat(List.of(MAIL, MAIL.followUp(minute), MAIL.ttl(minute).followUp(minute)))
        .map(each -> each.encode(MAILS).getTtlMs())
        .containsExactly(60_000L, 0L, 60_000L);
  }

  @Test
  void shouldGiveAPreparedDuplicateTheKeyOfItsOriginal() {
    Function<String, String> keyOf =
        request -> PreparedMessage.of(MAIL.idempotencyKey(request), MAILS).handle().uniqueKey();

    assertThat(keyOf.apply("a")).isEqualTo(keyOf.apply("a")).isNotEqualTo(keyOf.apply("b"));
    assertThat(keyOf.apply("")).isNotEqualTo(keyOf.apply(""));
  }

  @Test
  void shouldRejectInvalidRetryDelays() {
    @JobType(name = "t", queue = "q", retryDelaysSeconds = 3_600_000)
    record Slow() {}

    assertThatThrownBy(() -> Message.of(new Slow())).hasMessageContaining("retryDelaysSeconds");
    assertThatThrownBy(() -> Settings.of().retryDelays()).hasMessageContaining("1 to 16 delays");
  }

  @Test
  void shouldDeadLetterAJobWhoseMessagesConflict() {
    Message keyed = MAIL.uniqueKey("k");
    Message skip = keyed.onConflict(OnConflict.SKIP);
    Message schedule = keyed.every(Duration.ofHours(1));

    assertThat(chain(keyed, keyed).verdict()).isInstanceOf(Permanent.class);
    assertThat(chain(schedule, skip).verdict()).isInstanceOf(Permanent.class);
    assertThat(chain(keyed, skip.type("other")).verdict()).isInstanceOf(Permanent.class);
    assertThat(chain(keyed, skip, keyed.queue("other")).failure()).isNull();
    assertThat(chain(schedule, schedule).failure()).isNull();
  }

  private HandlerResult chain(Message... messages) {
    return tester.run(job -> List.of(messages).forEach(job::chain), UNTYPED);
  }

  @Test
  void shouldMakeOnlyCountedFailuresOfTheLastAttemptPermanent() {
    Duration delay = Duration.ofSeconds(1);
    List<Exception> counted =
        List.of(new IllegalStateException(), new RetryAfter(delay), new Pause(delay));
    assertThat(counted).noneMatch(this::isPermanent);

    tester.attempts(1);

    assertThat(tester.run(HANDLER, MAIL).job().isLastAttempt()).isTrue();
    assertThat(counted).allMatch(this::isPermanent);
    assertThat(List.of(new Snooze(delay), new Pause(delay, "api"))).noneMatch(this::isPermanent);
  }

  private boolean isPermanent(Exception failure) {
    return tester.run(JobHandler.returning(Mail.class, (_, _) -> failure), MAIL).verdict()
        instanceof Permanent;
  }

  @Test
  void shouldNotRunAJobWithoutAttemptsUnlessItIsADeadLetter() {
    tester.attempts(2);

    assertThat(tester.run(HANDLER, MAIL).verdict()).isInstanceOf(Permanent.class);
    assertThat(tester.run(HANDLER, MAIL.header("vez-attempts", "2")).result()).isEqualTo("typed");
  }

  @Test
  void shouldDeadLetterALastAttemptThatExceedsTheTimeoutOfItsType() {
    try (StreamingBroker broker = new StreamingBroker();
        VezClient client = broker.client(ClientOptions.DEFAULT.withJson(MAILS))) {
      broker.deliverWith(
          "slow",
          each -> each.getMessageBuilder().setType("mail").getMetadataBuilder().setAttempts(1));

      client.consume(
          "mails", 1, JobHandler.of(Mail.class, (_, _) -> new CountDownLatch(1).await()));

      SubscriberTest.until(() -> broker.nacks().size() == 1);
      assertThat(broker.nacks().getFirst().getError()).startsWith("[mail] the job was stopped");
      assertThat(broker.nacks().getFirst().hasPermanent()).isTrue();
    }
  }

  @JobType(name = "charge", queue = "mails", maxAttempts = 1)
  record Charge() {}

  @Test
  void shouldNotRunJobsOfUnknownTypesOrSingleAttemptsThatWereLost() {
    try (StreamingBroker broker = new StreamingBroker()) {
      for (String type : List.of("sms", "", "charge")) {
        broker.deliverWith("a" + type, each -> each.setLosses(1).getMessageBuilder().setType(type));
      }

      broker.client().consume("mails", 1, new JobRouter(Payloads.jobType(Charge.class), _ -> {}));

      SubscriberTest.until(() -> broker.nacks().size() == 3);
      assertThat(broker.nacks())
          .map(each -> each.getVerdictCase() + " " + each.getDecline().getUnknownType())
          .containsExactly("DECLINE true", "DECLINE false", "PERMANENT false");
      assertThat(broker.nacks().getLast().getError()).contains("its worker was lost");
    }
  }

  @JobType(name = "remind", queue = "q", handle = true)
  record Reminder(int cart) {}

  @Test
  void shouldAskForAHandleUnlessTheMessageDeclines() {
    Message message = Message.of(new Reminder(7));

    assertThat(message).isEqualTo(message.handle(true)).isNotEqualTo(message.handle(false));
  }
}
