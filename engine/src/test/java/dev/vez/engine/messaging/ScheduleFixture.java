package dev.vez.engine.messaging;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.record.JobDetails;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** A node for tests of the schedule "nightly". Its wall clock starts at 2026-01-01T00:00Z. */
abstract class ScheduleFixture {

  static final String QUEUE = "reports";
  static final long UNSET = PublishOptions.UNSET;
  static final long HOUR = 3_600_000;
  static final Recurrence EVERY_MINUTE = Recurrence.every(60_000);

  final TestNode node = TestNode.withQueue(QUEUE);

  CompletionStage<Result<Done>> change(ChangeSchedule.Action action) {
    return node.services()
        .maintenance()
        .changeSchedule(new JobKey(QUEUE, "acme", "nightly"), action);
  }

  CompletionStage<Result<DeclareSchedules.Declared>> declare(PublishInput.Message... schedules) {
    return node.services()
        .messaging()
        .declareSchedules(
            new PublishInput(QUEUE, List.of(schedules), 1, null), /* isForced= */ false);
  }

  static PublishInput.Message scheduled(String key, String body, Recurrence rule) {
    return new PublishInput.Message(
        MessageContent.of(Map.of(), TestNode.bytes(body)).withRequestedTenant("acme"),
        "",
        new PublishOptions(UNSET, UNSET, key, 0).with(0, rule));
  }

  MessageId publish(String body, Recurrence rule) {
    return node.accepted(send(body, new PublishOptions(UNSET, UNSET, "nightly", 0).with(0, rule)));
  }

  CompletionStage<Result<MessageId>> send(String body, PublishOptions options) {
    MessageContent content =
        MessageContent.of(Map.of(), TestNode.bytes(body)).withRequestedTenant("acme");
    return node.publish(QUEUE, new PublishInput.Message(content, "", options), 1);
  }

  CompletionStage<Result<List<CancelMessages.Result>>> cancel() {
    return node.services().messaging().cancel(new CancelRequest(QUEUE, "acme", List.of("nightly")));
  }

  /** Stops the node for a time. Its consumers are gone afterwards. */
  void outage(long millis) {
    node.crash(_ -> 0);
    advance(millis);
    node.replaceProcess();
    node.start();
  }

  /** Attaches a consumer that leaves it to the test to settle its runs. */
  RecordingSink holdRuns() {
    return node.consume(QUEUE, 10, new RecordingSink().handingOver());
  }

  RecordingSink work() {
    return node.consume(
        QUEUE,
        10,
        new RecordingSink(
                run -> {
                  var _ = node.ack(run);
                })
            .handingOver());
  }

  void override(Settings settings) {
    node.accepted(node.change(SettingsChange.override(Target.ofQueue(QUEUE), settings)));
  }

  JobStatus lookup() {
    return node.accepted(
        node.services().messaging().lookup(new Lookup(QUEUE, "acme", "nightly", 0)));
  }

  JobDetails.Schedule schedule() {
    return (JobDetails.Schedule) lookup().details();
  }

  void advance(long millis) {
    node.scheduler.advanceMillis(millis);
  }

  static long plannedMillis(Delivery run) {
    return Objects.requireNonNull(run.message().traits().run()).plannedMillis();
  }

  static long millis(String time) {
    return Instant.parse(time).toEpochMilli();
  }
}
