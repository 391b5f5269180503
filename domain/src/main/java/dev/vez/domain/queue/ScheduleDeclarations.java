package dev.vez.domain.queue;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.lifecycle.ScheduleRegistry;
import dev.vez.domain.queue.lifecycle.Schedules;
import dev.vez.domain.queue.lifecycle.UniqueKeyClaims;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.SchedulesRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeSet;

/**
 * Declared schedules: the set that an application's code defines for a queue. Each declaration ends
 * the schedules that only the previous one had. Backlog limits do not apply, because they must not
 * block a deployment.
 *
 * <p>The newest declaration that a live process still holds applies. Declarations have no versions,
 * so they are ordered by their first appearance. An old process that restarts during a rolling
 * deployment therefore changes nothing, and a rollback applies once the new processes have gone.
 */
final class ScheduleDeclarations {

  private final GroupState group;
  private final Publisher publisher;
  private final Schedules schedules;
  private final UniqueKeyClaims claims;
  private final ScheduleRegistry registry;

  ScheduleDeclarations(
      GroupState group,
      Publisher publisher,
      Schedules schedules,
      UniqueKeyClaims claims,
      ScheduleRegistry registry) {
    this.group = group;
    this.publisher = publisher;
    this.schedules = schedules;
    this.claims = claims;
    this.registry = registry;
  }

  DeclareSchedules.Outcome declare(DeclareSchedules command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    SchedulesRecord record = registry.get(queue.id);
    if (command.mode() == DeclareSchedules.Mode.FORCE) {
      return apply(queue, command);
    } else if (command.hash() == record.current()) {
      registry.put(record.renewedAt(group.logTimeMicros()));
      return new DeclareSchedules.Declared(0, 0, /* isSuperseded= */ false);
    } else if (isSuperseded(command.hash(), record)) {
      return new DeclareSchedules.Declared(0, 0, /* isSuperseded= */ true);
    }
    return command.mode() == DeclareSchedules.Mode.RENEW
        ? new DeclareSchedules.NotCurrent()
        : apply(queue, command);
  }

  /** Nobody can renew without a leader, so a new leader starts the time again. */
  private boolean isSuperseded(long hash, SchedulesRecord record) {
    int rank = record.declarations().indexOf(hash);
    long heldMicros = Math.max(record.renewedMicros(), group.leaderSinceMicros());
    return rank >= 0
        && rank < record.declarations().indexOf(record.current())
        && group.logTimeMicros() < heldMicros + DeclareSchedules.HOLD_MICROS;
  }

  private DeclareSchedules.Outcome apply(MessageQueue queue, DeclareSchedules command) {
    TreeSet<String> keys = new TreeSet<>();
    List<NewMessage> changed = new ArrayList<>();
    for (NewMessage message : command.schedules()) {
      var schedule = (Publication.Schedule) message.publication();
      keys.add(schedule.uniqueKey());
      if (schedules.isUnchanged(queue, schedule, XxHash64.of(message.payload()))) {
        continue;
      }
      UniqueKeyClaim claim = claims.find(queue, schedule.uniqueKey());
      if (claim != null
          && claim.kind() != UniqueKeyClaim.Kind.SCHEDULE
          && claim.kind() != UniqueKeyClaim.Kind.DECLARED_SCHEDULE) {
        return new DeclareSchedules.Conflict(claim, UniqueKeyClaim.of(message));
      }
      if (!group.quotas.allowsTenant(queue, message.tenant(), command.tenantBytesMax())) {
        return new DeclareSchedules.TooManyTenants();
      }
      changed.add(message.with(Objects.requireNonNull(message.tracking()).declared()));
    }
    changed.forEach(message -> publisher.put(queue, message));
    int removed = 0;
    for (String key : registry.get(queue.id).uniqueKeys()) {
      if (!keys.contains(key) && schedules.undeclare(queue, key)) {
        removed++;
      }
    }
    remember(command, List.copyOf(keys));
    return new DeclareSchedules.Declared(changed.size(), removed, /* isSuperseded= */ false);
  }

  private void remember(DeclareSchedules command, List<String> keys) {
    SchedulesRecord record = registry.get(command.queue());
    SequencedSet<Long> hashes = new LinkedHashSet<>(record.declarations());
    if (command.mode() == DeclareSchedules.Mode.FORCE || !hashes.contains(command.hash())) {
      hashes.addLast(command.hash());
    }
    if (hashes.size() > SchedulesRecord.DECLARATIONS_MAX) {
      hashes.removeFirst();
    }
    registry.put(
        new SchedulesRecord(
            command.queue(),
            keys,
            List.copyOf(hashes),
            command.hash(),
            group.logTimeMicros(),
            record.pausedKeys()));
  }
}
