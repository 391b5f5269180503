package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.ChangeMessage.Action;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.DelayedKind;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Finding, showing and changing one message, with the whole engine. */
class SingleMessageTest {

  private static final String QUEUE = "mail";
  private static final String DEAD = "mail.dlq";
  private static final Verdict LATER = new Verdict.RetryAfter(3_600_000);

  private final TestNode node = TestNode.withQueue(QUEUE);
  private final RecordingSink worker = new RecordingSink().handingOver();

  @Test
  void shouldRetryNowAndKeepOnlyTheLastStackTrace() {
    publish("a.b", "", 0);
    node.consume(QUEUE, 10, worker);
    nack("first", "at First", LATER);
    String place = only(QUEUE).place();

    node.accepted(change(QUEUE, place, Action.RETRY));
    node.scheduler.runReady();
    assertThat(worker.deliveries()).hasSize(2);
    assertThat(at(place)).as("while it is running").hasSize(1);
    assertThat(node.rejected(change(QUEUE, place, Action.DELETE)))
        .isInstanceOf(Rejection.MessageNotFound.class);
    assertInvalid(change(QUEUE, only(QUEUE).place(), Action.DELETE));

    nack("second", "é".repeat(5_000), LATER);
    node.crashAndRestart();
    assertThat(node.rejected(change(QUEUE, place, Action.RETRY)))
        .isInstanceOf(Rejection.MessageNotFound.class);
    assertThat(stackTrace(only(QUEUE))).as("in a list").isEmpty();
    assertThat(stackTrace(at(only(QUEUE).place()).getFirst())).isEqualTo("é".repeat(2_048));
    assertThat(node.store().image().all(RecordKey.Type.FAILURE).toString())
        .contains("first")
        .doesNotContain("at First");
  }

  @Test
  void shouldStartAScheduledMessageEarlyOrDeleteIt() {
    publish("acme", "reminder", 60_000);
    node.accepted(change(QUEUE, only(QUEUE).place(), Action.RETRY));
    assertThat(only(QUEUE).state()).isEqualTo(MessageState.PENDING);
    assertInvalid(change(QUEUE, only(QUEUE).place(), Action.RETRY));
    assertInvalid(change(QUEUE, only(QUEUE).place(), Action.REDRIVE));

    node.accepted(change(QUEUE, only(QUEUE).place(), Action.DELETE));
    assertThat(node.summary(QUEUE).depth()).isZero();
    assertThat(node.store().image().all(RecordKey.Type.UNIQUE_KEY)).isEmpty();
  }

  @Test
  void shouldRedriveOneDeadLetterOrAGroupOfErrors() {
    node.consume(QUEUE, 10, worker);
    for (String error : List.of("chosen", "no user 1", "no user 22", "timeout")) {
      publish("acme", "", 0);
      nack(error, "", new Verdict.Permanent());
    }
    worker.close();

    PeekedMessage chosen = list(DEAD).getFirst();
    node.accepted(change(DEAD, chosen.place(), Action.REDRIVE));
    assertThat(only(QUEUE).message().id()).isEqualTo(chosen.message().id());
    assertThat(only(QUEUE).message().attempts()).isZero();

    Redrive group = new Redrive(DEAD, 0, null, "no user *", 0, false);
    assertThat(node.accepted(node.services().admin().redrive(group)).moved()).isEqualTo(2);
    assertThat(only(DEAD).content().headers()).containsEntry("vez-failure", "timeout");
  }

  @Test
  void shouldRetryRedriveAndDeleteMessagesInLanes() {
    node.createQueue("parking");
    set(Setting.DEAD_LETTER_QUEUE, "parking");
    set(Setting.PER_LANE_CONCURRENCY, 1L);
    MessageId scheduled = publish("billing", new PublishOptions(60_000, 0, "", 0));
    node.accepted(change(QUEUE, only(QUEUE).place(), Action.RETRY));
    node.consume(QUEUE, 10, worker);
    nack("bad", "", new Verdict.Permanent());
    worker.close();
    List<MessageId> ids = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      ids.add(publish("billing", PublishOptions.NONE));
    }

    node.accepted(change("parking", only("parking").place(), Action.REDRIVE));
    List<PeekedMessage> pending = list(QUEUE);
    assertInvalid(change(QUEUE, pending.getFirst().place(), Action.RETRY));
    // The front of the lane and a message behind it, in one entry, and then the new front.
    var front = change(QUEUE, pending.get(0).place(), Action.DELETE);
    node.accepted(change(QUEUE, pending.get(2).place(), Action.DELETE));
    node.accepted(front);
    node.accepted(change(QUEUE, pending.get(1).place(), Action.DELETE));
    node.crashAndRestart();

    assertThat(list("parking")).isEmpty();
    assertThat(list(QUEUE))
        .extracting(each -> each.message().id())
        .containsExactly(ids.getLast(), scheduled);
    assertThat(list(QUEUE)).allMatch(each -> each.message().lane().name().equals("billing"));
  }

  @Test
  void shouldOnlyDeleteASchedule() {
    publish("", named("hourly").with(0, Recurrence.every(3_600_000)));
    String place = only(QUEUE).place();

    assertInvalid(change(QUEUE, place, Action.RETRY));
    assertInvalid(change(QUEUE, place, Action.REDRIVE));
    node.accepted(change(QUEUE, place, Action.DELETE));
    node.scheduler.advanceMillis(7_200_000);

    assertThat(list(QUEUE)).isEmpty();
    assertThat(node.store().image().all(RecordKey.Type.UNIQUE_KEY)).isEmpty();
  }

  @Test
  void shouldReleaseAFollowUpWhenItsLastMemberIsDeleted() {
    node.accepted(change(QUEUE, batchWithOneMember().getFirst().place(), Action.DELETE));

    assertThat(only(QUEUE).state()).isEqualTo(MessageState.PENDING);
    assertThat(only(QUEUE).message().traits().uniqueKey()).isEqualTo("import");
  }

  @Test
  void shouldDeleteAFollowUpInTheEntryThatCompletesItsBatch() {
    List<PeekedMessage> batch = batchWithOneMember();
    assertInvalid(change(QUEUE, batch.getLast().place(), Action.RETRY));

    var member = change(QUEUE, batch.getFirst().place(), Action.DELETE);
    node.accepted(change(QUEUE, batch.getLast().place(), Action.DELETE));
    node.accepted(member);

    assertThat(list(QUEUE)).isEmpty();
    assertThat(
            node.accepted(
                    node.services().messaging().lookup(new Lookup(QUEUE, "acme", "import", 0)))
                .state())
        .isEqualTo(JobStatus.State.CANCELLED);
    node.scheduler.advanceMillis(120_000);
    assertThat(node.store().image().all(RecordKey.Type.UNIQUE_KEY)).isEmpty();
  }

  @Test
  void shouldChangeNothingForAWrongPlace() {
    publish("acme", "", 0);
    publish("zenith", "", 0);
    List<PeekedMessage> before = list(QUEUE);
    String place = before.getFirst().place();

    for (String wrong :
        List.of(
            place.replace("acme", "zenith"),
            before.getLast().message().id() + place.substring(36))) {
      assertThat(node.rejected(change(QUEUE, wrong, Action.DELETE)))
          .isInstanceOf(Rejection.MessageNotFound.class);
      assertThat(at(wrong)).isEmpty();
    }
    for (String invalid : List.of("", ".", place.substring(0, 36), place + "x".repeat(100_000))) {
      assertInvalid(change(QUEUE, invalid, Action.DELETE));
    }
    assertThat(list(QUEUE)).isEqualTo(before);
  }

  @Test
  void shouldFindANameInAllTenants() {
    for (int i = 0; i < 1_100; i++) {
      publish("t%04d".formatted(i), i == 3 || i == 4 || i == 1_050 ? "report" : "", 0);
    }
    publish("", "report", 0);

    List<String> tenants = new ArrayList<>();
    String token = "";
    do {
      PeekedMessages page = peek(new Peek(QUEUE, null, null, "report", token, 100, false));
      page.messages().forEach(each -> tenants.add(each.tenant()));
      token = page.nextPageToken();
    } while (!token.isEmpty());

    assertThat(tenants).containsExactly("default", "t0003", "t0004", "t1050");
  }

  @Test
  void shouldListOneKindOfDelayedMessagesWithFewPages() {
    for (int i = 0; i < 2_400; i++) {
      publish(i < 1_200 ? "t%04d".formatted(i) : "zenith", "", 60_000);
    }
    node.consume(QUEUE, 10, worker);
    for (String tenant : List.of("t0001", "t0001", "t0001", "t1100", "zenith")) {
      publish(tenant, "", 0);
      nack("error", "", LATER);
    }

    List<PeekedMessages> retrying = pages(DelayedKind.RETRYING, 2);
    assertThat(retrying).hasSizeLessThan(6);
    assertThat(retrying)
        .flatExtracting(PeekedMessages::messages)
        .extracting(PeekedMessage::tenant)
        .containsExactly("t0001", "t0001", "t0001", "t1100", "zenith");
    assertThat(pages(DelayedKind.SCHEDULED, 70))
        .flatExtracting(PeekedMessages::messages)
        .extracting(PeekedMessage::place)
        .hasSize(2_400)
        .doesNotHaveDuplicates();
  }

  /** Returns the member of a closed batch, and its follow-up, whose outcome is kept. */
  private List<PeekedMessage> batchWithOneMember() {
    MessageId followUp =
        publish(
            "",
            PublishOptions.NONE
                .withKey("import", OnConflict.FAIL)
                .with(60_000, null)
                .withBatch(null, 60_000));
    BatchKey batch = new BatchKey(QUEUE, "import", followUp.toString());
    publish("billing", PublishOptions.NONE.withBatch(batch, 0));
    node.accepted(node.services().messaging().closeBatch("acme", batch, false));
    return List.of(
        only(QUEUE),
        peek(new Peek(QUEUE, null, "acme", "import", "", 0, false)).messages().getFirst());
  }

  private static PublishOptions named(String name) {
    return new PublishOptions(PublishOptions.UNSET, PublishOptions.UNSET, name, 0);
  }

  private MessageId publish(String lane, PublishOptions options) {
    MessageContent content =
        MessageContent.of(Map.of(), Bytes.EMPTY).withRequestedTenant("acme").withLane(lane);
    return node.accepted(node.publish(QUEUE, new PublishInput.Message(content, "", options), 1));
  }

  private void set(Setting setting, Object value) {
    node.accepted(
        node.change(SettingsChange.override(Target.ofQueue(QUEUE), Settings.of(setting, value))));
  }

  private List<PeekedMessages> pages(DelayedKind kind, int limit) {
    List<PeekedMessages> pages = new ArrayList<>();
    String token = "";
    do {
      pages.add(
          peek(new Peek(QUEUE, MessageState.DELAYED, null, "", token, limit, false, "", "", kind)));
      token = pages.getLast().nextPageToken();
    } while (!token.isEmpty());
    return pages;
  }

  private void publish(String tenant, String name, long delayMillis) {
    MessageContent content = MessageContent.of(Map.of(), Bytes.EMPTY).withRequestedTenant(tenant);
    PublishOptions options = new PublishOptions(delayMillis, 0, name, 0);
    node.accepted(node.publish(QUEUE, new PublishInput.Message(content, "", options), 1));
  }

  private void nack(String error, String stackTrace, Verdict verdict) {
    node.scheduler.runReady();
    Delivery job = worker.deliveries().getLast();
    Settlement nack =
        new Settlement.Nack(
            new LeasedMessage(job.message().id(), job.lease()),
            error,
            WorkReport.NONE,
            verdict,
            stackTrace,
            false,
            "",
            -1);
    node.accepted(node.services().messaging().settle(SettleInput.of(QUEUE, nack)));
  }

  private static String stackTrace(PeekedMessage message) {
    return Objects.requireNonNull(message.failure()).stackTrace();
  }

  private CompletionStage<Result<Done>> change(String queue, String place, Action action) {
    return node.services().maintenance().changeMessage(queue, place, action);
  }

  private void assertInvalid(CompletionStage<Result<Done>> call) {
    assertThat(node.rejected(call))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class,
            invalid -> assertThat(invalid.field()).isEqualTo("place"));
  }

  private PeekedMessage only(String queue) {
    assertThat(list(queue)).hasSize(1);
    return list(queue).getFirst();
  }

  private List<PeekedMessage> list(String queue) {
    return peek(new Peek(queue, null, null, "", "", 100, false)).messages();
  }

  private List<PeekedMessage> at(String place) {
    return peek(new Peek(QUEUE, null, null, "", "", 0, false, place)).messages();
  }

  private PeekedMessages peek(Peek peek) {
    return node.accepted(node.services().maintenance().peek(peek));
  }
}
