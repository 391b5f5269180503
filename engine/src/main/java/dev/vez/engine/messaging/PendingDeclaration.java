package dev.vez.engine.messaging;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.Recurrence;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request to declare the schedules of a queue. They are resolved like published messages, but
 * accepted or rejected together.
 */
final class PendingDeclaration extends PendingRequest<DeclareSchedules.Declared> {

  private static final int SMALL_BYTES_MAX = 64 << 10;

  private final PendingPublish publish;

  private final long hash;
  private final DeclareSchedules.Mode mode;

  private PendingDeclaration(PendingPublish publish, long hash, DeclareSchedules.Mode mode) {
    this.publish = publish;
    this.hash = hash;
    this.mode = mode;
  }

  /** Wraps a publish that is never submitted itself. If that is rejected, so is the declaration. */
  static PendingDeclaration of(PendingPublish publish, long hash, DeclareSchedules.Mode mode) {
    PendingDeclaration call = new PendingDeclaration(publish, hash, mode);
    var _ =
        publish.thenAccept(
            result -> {
              if (result instanceof Result.Rejected<?>(var reason)) {
                call.refused(reason);
              }
            });
    return call;
  }

  /**
   * Whether a request is accepted even if the disk is nearly full: workers declare when they start,
   * and only workers can free space.
   */
  static boolean isSmall(PublishInput input) {
    return input.messages().stream().mapToLong(each -> each.content().encoded().size()).sum()
        <= SMALL_BYTES_MAX;
  }

  /** Identifies a valid declaration by its content, in whichever order it lists its schedules. */
  static long hashOf(PublishInput input) {
    long sum = 0;
    for (PublishInput.Message each : input.messages()) {
      PublishOptions options = each.options();
      Recurrence rule = Objects.requireNonNull(options.recurrence());
      List<?> parts =
          List.of(
              XxHash64.of(each.content().encoded()),
              options.uniqueKey(),
              options.ttlMillis(),
              rule.everyMillis(),
              rule.cron(),
              rule.zone(),
              rule.jitterMillis(),
              rule.catchUpMillis());
      sum += XxHash64.of(Bytes.wrap(parts.toString().getBytes(StandardCharsets.UTF_8)));
    }
    return sum == 0 ? 1 : sum;
  }

  /** Returns the problem of a request, or null. */
  static @Nullable Rejection check(PublishInput input, RequestValidator checks) {
    List<PublishInput.Message> schedules = input.messages();
    if (schedules.size() > DeclareSchedules.SCHEDULES_MAX) {
      return new Rejection.InvalidArgument(
          "schedules",
          "at most %d can be declared, but there are %d. Publish each tenant's schedule instead; see docs/guides/cron.md#a-schedule-for-each-tenant"
              .formatted(DeclareSchedules.SCHEDULES_MAX, schedules.size()));
    }
    Set<String> keys = new HashSet<>();
    for (int i = 0; i < schedules.size(); i++) {
      Rejection problem = checks.message(schedules.get(i));
      if (problem == null) {
        problem = checkSchedule(schedules.get(i), keys);
      }
      if (problem != null) {
        return at(i, problem);
      }
    }
    return RequestValidator.existingQueue("queue", input.queue());
  }

  private static @Nullable Rejection checkSchedule(PublishInput.Message message, Set<String> keys) {
    if (message.options().recurrence() == null) {
      return new Rejection.InvalidArgument(
          "repeat", "an interval or a cron expression is required");
    }
    if (!message.idempotencyKey().isEmpty()) {
      return new Rejection.InvalidArgument(
          "idempotency_key", "must be empty, because a declaration is already safe to repeat");
    }
    return keys.add(
            ScopedKey.of(message.content().requestedTenant(), message.options().uniqueKey()))
        ? null
        : new Rejection.InvalidArgument("unique_key", "is declared twice for the same tenant");
  }

  /** Says which schedule has an invalid field. */
  private static Rejection at(int index, Rejection reason) {
    return reason instanceof Rejection.InvalidArgument(var field, var problem)
        ? new Rejection.InvalidArgument("schedules[" + index + "]." + field, problem)
        : reason;
  }

  /** Submits the command, unless a schedule was rejected. */
  void submit(QueueRuntime group) {
    for (int i = 0; i < publish.results().size(); i++) {
      if (publish.results().get(i) instanceof Result.Rejected<?>(var reason)) {
        refused(at(i, reason));
        return;
      }
    }
    group.submit(this);
  }

  @Override
  public DeclareSchedules command() {
    PublishMessages resolved = publish.command();
    return new DeclareSchedules(
        resolved.queue(), resolved.messages(), resolved.tenantBytesMax(), hash, mode);
  }

  @Override
  public Client client() {
    return publish.client();
  }

  @Override
  public int bytes() {
    return publish.bytes();
  }

  /** Even an empty declaration can cancel this many schedules. */
  @Override
  public int messages() {
    return DeclareSchedules.SCHEDULES_MAX;
  }

  @Override
  public void answered(CommandOutcome outcome) {
    publish.releaseKeys();
    switch ((DeclareSchedules.Outcome) outcome) {
      case DeclareSchedules.Declared declared -> accept(declared);
      case DeclareSchedules.Conflict(var claim, var rejected) ->
          refused(new Rejection.UniqueKeyConflict(claim, rejected));
      case DeclareSchedules.NotCurrent() ->
          throw new IllegalStateException("Only a renewal has this outcome");
      case DeclareSchedules.TooManyTenants() -> refused(publish.tooManyTenants());
      case CommandOutcome.QueueNotFound() ->
          refused(new Rejection.QueueNotFound(publish.queue().name()));
    }
  }

  @Override
  public void refused(Rejection reason) {
    publish.releaseKeys();
    super.refused(reason);
  }
}
