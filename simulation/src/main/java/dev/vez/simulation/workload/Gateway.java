package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Event.Called;
import dev.vez.simulation.audit.Event.Verb;
import dev.vez.simulation.audit.SettingOf;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the transport: passes calls and answers between clients and a node, and records
 * both as the node sees them. If a request or an answer is lost, the client gets no answer.
 */
final class Gateway {

  private final World world;
  private final Scenario scenario;

  Gateway(World world, Scenario scenario) {
    this.world = world;
    this.scenario = scenario;
  }

  /**
   * Sends a message.
   *
   * @param stream the stream on which the client sends it, null for a unary call
   */
  void publish(
      Connection connection,
      @Nullable PublishSequence stream,
      SentMessage message,
      Consumer<AuditedAnswer> onAnswer) {
    FlowPlan chosen = message.chosen();
    Called called =
        new Event.PublishCalled(
            message.number(),
            connection.incarnation(),
            message.queue().name(),
            stream == null ? 0 : connection.number(),
            chosen.tenant(),
            chosen.weight(),
            message.chosenAmounts(),
            message.chosenFailure(),
            message.isPoison() && message.queue().hasScript(),
            message.auditedIdempotencyKey(),
            message.auditedPublication());
    connection.toNode(
        () ->
            call(
                connection,
                called,
                () ->
                    (stream == null ? connection.node().messaging() : connection.node().streams())
                        .publish(message.toInput(connection.number(), stream))
                        .thenApply(Result::single),
                published -> {
                  if (!message.idempotencyKey().isEmpty()) {
                    world.happened(new Event.Identified(called.call(), published.id()));
                  }
                },
                onAnswer));
  }

  /** Cancels messages by unique key. */
  void cancel(Connection connection, String queue, String tenant, List<String> names) {
    Called called =
        new Event.CancelCalled(
            world.nextNumber(),
            connection.incarnation(),
            queue,
            names.stream().map(name -> SentMessage.audited(tenant, name)).toList());
    connection.toNode(
        () ->
            call(
                connection,
                called,
                () -> connection.node().messaging().cancel(new CancelRequest(queue, tenant, names)),
                _ -> {}));
  }

  void settle(
      Connection connection,
      ConsumerMessage held,
      Verb verb,
      LeaseId lease,
      long durationMillis,
      Consumer<AuditedAnswer> onAnswer) {
    settle(connection, held, verb, lease, durationMillis, NackKind.PLAIN, onAnswer);
  }

  /** Settles a message. Only a nack uses {@code kind}. */
  void settle(
      Connection connection,
      ConsumerMessage held,
      Verb verb,
      LeaseId lease,
      long durationMillis,
      NackKind kind,
      Consumer<AuditedAnswer> onAnswer) {
    Event.SettleCalled called =
        new Event.SettleCalled(
            world.nextNumber(),
            connection.incarnation(),
            held.queue(),
            verb,
            held.number(),
            held.id(),
            lease,
            durationMillis,
            kind.verdict(),
            kind.isAbandoned());
    connection.toNode(
        () -> call(connection, called, () -> settle(connection, held, called), onAnswer));
  }

  private static CompletionStage<Result<Settled>> settle(
      Connection connection, ConsumerMessage held, Event.SettleCalled call) {
    LeasedMessage message = new LeasedMessage(held.id(), call.lease());
    Settlement settlement =
        switch (call.verb()) {
          case ACK -> new Settlement.Ack(message, held.report());
          case NACK ->
              new Settlement.Nack(
                  message,
                  "",
                  WorkReport.NONE,
                  call.verdict(),
                  "",
                  call.isAbandoned(),
                  "",
                  /* backoffMillis= */ -1);
          case EXTEND -> new Settlement.Extend(message, call.durationMillis());
        };
    return connection
        .node()
        .messaging()
        .settle(SettleInput.of(call.queue(), settlement))
        .thenApply(Result::single);
  }

  /** Extends a lease of a broker that was lost. */
  void extendLost(Connection connection, String queue, LeasedMessage message) {
    connection.toNode(
        () ->
            world.listen(
                connection
                    .node()
                    .messaging()
                    .settle(SettleInput.of(queue, new Settlement.Extend(message, 1_000)))
                    .thenApply(Result::single),
                result -> {
                  if (result instanceof Result.Accepted<Settled>) {
                    world.happened(new Event.LostLeaseExtended(message.lease()));
                  }
                }));
  }

  void create(Connection connection, QueuePlan queue, Consumer<AuditedAnswer> onAnswer) {
    Called called =
        new Event.CreateCalled(
            world.nextNumber(),
            connection.incarnation(),
            queue.name(),
            queue.visibilityMillis(),
            queue.keepsOrder());
    SettingsChange creation =
        SettingsChange.of(
            Target.ofQueue(queue.name()), SettingsChange.Mode.CREATE, queue.settings());
    connection.toNode(
        () ->
            call(
                connection,
                called,
                () -> connection.node().settings().change(byAdmin(creation), false),
                onAnswer));
  }

  void delete(Connection connection, String queue) {
    Called called = new Event.DeleteCalled(world.nextNumber(), connection.incarnation(), queue);
    connection.toNode(
        () ->
            call(connection, called, () -> connection.node().admin().deleteQueue(queue), _ -> {}));
  }

  void redrive(Connection connection, Redrive redrive) {
    Called called =
        new Event.RedriveCalled(
            world.nextNumber(),
            connection.incarnation(),
            redrive.deadLetterQueue(),
            redrive.count());
    connection.toNode(
        () ->
            call(
                connection,
                called,
                () -> connection.node().admin().redrive(redrive),
                result -> world.happened(new Event.Redriven(called.call(), result.moved())),
                _ -> {}));
  }

  void update(Connection connection, SettingsChange update) {
    Called called =
        new Event.UpdateCalled(
            world.nextNumber(), connection.incarnation(), update.target().queue());
    connection.toNode(
        () ->
            call(
                connection,
                called,
                () -> connection.node().settings().change(byAdmin(update), false),
                _ -> {}));
  }

  /** Declares settings, unless the queue is missing, which the declaration might create. */
  void declare(Connection connection, SettingsChange change, Consumer<AuditedAnswer> onAnswer) {
    Target target = change.target();
    Called called =
        new Event.UpdateCalled(world.nextNumber(), connection.incarnation(), target.queue());
    Runnable declare =
        () ->
            call(
                connection,
                called,
                () -> connection.node().settings().change(byAdmin(change), false),
                onAnswer);
    connection.toNode(
        () ->
            world.listen(
                connection.node().settings().get(target),
                result -> {
                  if (result instanceof Result.Accepted<SettingsAdmin.View>) {
                    connection.toClient(() -> connection.toNode(declare));
                  } else if (result
                      instanceof Result.Rejected<SettingsAdmin.View>(Rejection.QueueNotFound _)) {
                    connection.toClient(() -> onAnswer.accept(AuditedAnswer.QUEUE_NOT_FOUND));
                  }
                }));
  }

  /** Returns a change as the admin of its queue makes it. */
  private SettingsChange byAdmin(SettingsChange change) {
    Target target = change.target();
    return target.kind() == Target.Kind.QUEUE && scenario.isRestricted(target.queue())
        ? change.restrictedTo("team")
        : change;
  }

  void purge(Connection connection, Purge purge) {
    Called called =
        new Event.PurgeCalled(world.nextNumber(), connection.incarnation(), purge.queue());
    connection.toNode(
        () ->
            call(connection, called, () -> connection.node().maintenance().purge(purge), _ -> {}));
  }

  void pause(Connection connection, String queue, String tenant, String lane, long millis) {
    Called called = new Event.UpdateCalled(world.nextNumber(), connection.incarnation(), queue);
    connection.toNode(
        () ->
            call(
                connection,
                called,
                () -> connection.node().maintenance().pause(queue, tenant, lane, millis),
                _ -> {}));
  }

  void cancelAll(Connection connection, String queue, String tenant) {
    Called called = new Event.PurgeCalled(world.nextNumber(), connection.incarnation(), queue);
    connection.toNode(
        () -> {
          world.happened(new Event.Stopping(queue, 0));
          call(
              connection,
              called,
              () -> connection.node().maintenance().cancelAll(queue, tenant),
              _ -> {});
        });
  }

  /** Stops a job. If that succeeds, its worker extends the lease or releases it. */
  void stop(Connection connection, ConsumerMessage job, boolean isDropped, long extensionMillis) {
    Called called =
        new Event.UpdateCalled(world.nextNumber(), connection.incarnation(), job.queue());
    connection.toNode(
        () -> {
          world.happened(new Event.Stopping(job.queue(), isDropped ? job.number() : 0));
          call(
              connection,
              called,
              () -> connection.node().maintenance().stopJob(job.queue(), job.id(), isDropped),
              answer -> {
                if (answer == AuditedAnswer.ACCEPTED && world.chance().percent(50)) {
                  extendStopped(connection, job, extensionMillis);
                } else if (answer == AuditedAnswer.ACCEPTED) {
                  releaseStopped(connection, job);
                }
              });
        });
  }

  private void releaseStopped(Connection connection, ConsumerMessage job) {
    Settlement release = new Settlement.Release(new LeasedMessage(job.id(), job.lease()));
    connection.toNode(
        () -> {
          world.happened(new Event.Releasing(job.number(), job.lease()));
          world.listen(
              connection.node().messaging().settle(SettleInput.of(job.queue(), release)), _ -> {});
        });
  }

  private void extendStopped(Connection connection, ConsumerMessage job, long millis) {
    Settlement extension = new Settlement.Extend(new LeasedMessage(job.id(), job.lease()), millis);
    connection.toNode(
        () ->
            world.listen(
                connection
                    .node()
                    .messaging()
                    .settle(SettleInput.of(job.queue(), extension))
                    .thenApply(Result::single),
                result -> {
                  if (result.equals(Result.accepted(Settled.APPLIED))) {
                    world.happened(new Event.StopUnreported(job.lease()));
                  }
                }));
  }

  void setConfig(
      Connection connection, String key, String value, Consumer<AuditedAnswer> onAnswer) {
    Called called =
        new Event.SetConfigCalled(world.nextNumber(), connection.incarnation(), key, value);
    connection.toNode(
        () ->
            call(
                connection,
                called,
                () -> connection.node().config().setConfig(key, value),
                onAnswer));
  }

  /**
   * Overrides one setting, or a rate with its burst. Removes the override if there are no values.
   */
  void override(
      Connection connection, SettingOf setting, Settings values, Consumer<AuditedAnswer> onAnswer) {
    Called called =
        new Event.OverrideCalled(world.nextNumber(), connection.incarnation(), setting, values);
    Setting[] clear =
        Stream.concat(Stream.of(setting.setting()), Stream.ofNullable(setting.setting().burst()))
            .filter(each -> !values.has(each))
            .toArray(Setting[]::new);
    SettingsChange change = SettingsChange.override(setting.target(), values, clear);
    connection.toNode(
        () ->
            call(
                connection,
                called,
                () -> connection.node().settings().change(change, false),
                onAnswer));
  }

  /** Lists the overrides, which fit on one page. There is no answer if that fails. */
  void listOverrides(Connection connection, Consumer<Map<Target, Settings>> onAnswer) {
    connection.toNode(
        () ->
            world.listen(
                connection.node().settings().list("", _ -> true, ""),
                result -> {
                  if (result instanceof Result.Accepted<SettingsAdmin.Page>(var page)) {
                    Map<Target, Settings> overrides = new TreeMap<>();
                    page.targets().forEach(view -> overrides.put(view.target(), view.overridden()));
                    connection.toClient(() -> onAnswer.accept(overrides));
                  }
                }));
  }

  /** Lists the configuration. There is no answer if that fails. */
  void listConfig(Connection connection, Consumer<List<ConfigEntry>> onAnswer) {
    connection.toNode(
        () ->
            world.listen(
                connection.node().config().listConfig(""),
                result -> {
                  if (result instanceof Result.Accepted<List<ConfigEntry>>(var entries)) {
                    connection.toClient(() -> onAnswer.accept(entries));
                  }
                }));
  }

  /**
   * Lists all queues. There is no answer if that fails.
   *
   * @param onAnswer also receives the log index that the node had applied before it listed them
   */
  void list(Connection connection, ObjLongConsumer<List<QueueSummary>> onAnswer) {
    connection.toNode(
        () -> {
          long index = connection.node().appliedIndex();
          world.listen(
              connection.node().admin().listQueues(),
              result -> {
                if (result instanceof Result.Accepted<List<QueueSummary>>(var queues)) {
                  connection.toClient(() -> onAnswer.accept(queues, index));
                }
              });
        });
  }

  /** Attaches a consumer. The client is notified when its subscription ends for any reason. */
  void subscribe(Connection connection, Transport transport) {
    Called called =
        new Event.SubscribeCalled(
            transport.number(),
            connection.incarnation(),
            transport.queue(),
            transport.window(),
            transport.isReleasing());
    connection.toNode(
        () -> {
          world.happened(called);
          world.listen(
              connection.node().streams().subscribe(transport.request(), transport),
              result -> {
                if (connection.node().isAlive(connection.incarnation())) {
                  world.happened(new Event.Answered(called.call(), AuditedAnswer.of(result)));
                  transport.answered(result);
                }
              });
        });
  }

  private <T> void call(
      Connection connection,
      Called called,
      NodeCall<T> nodeCall,
      Consumer<AuditedAnswer> onAnswer) {
    call(connection, called, nodeCall, _ -> {}, onAnswer);
  }

  private <T> void call(
      Connection connection,
      Called called,
      NodeCall<T> nodeCall,
      Consumer<? super T> onAccepted,
      Consumer<AuditedAnswer> onAnswer) {
    world.happened(called);
    world.listen(
        nodeCall.make(),
        result -> {
          if (connection.node().isAlive(connection.incarnation())) {
            AuditedAnswer answer = AuditedAnswer.of(result);
            if (result instanceof Result.Accepted<T>(var value)) {
              onAccepted.accept(value);
            }
            world.happened(new Event.Answered(called.call(), answer));
            connection.toClient(() -> onAnswer.accept(answer));
          }
        });
  }

  /** A call to a node. */
  @FunctionalInterface
  private interface NodeCall<T> {
    CompletionStage<Result<T>> make();
  }
}
