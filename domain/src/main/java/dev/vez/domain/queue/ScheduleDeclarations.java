package dev.vez.domain.queue;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.lifecycle.Schedules;
import dev.vez.domain.queue.lifecycle.UniqueKeyClaims;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.DeclaredSchedulesRecord;
import dev.vez.domain.statemachine.EntryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Declared schedules: the set that an application's code defines for a queue. Each declaration ends
 * the schedules that only the previous one had. Backlog limits do not apply, because they must not
 * block a deployment.
 */
final class ScheduleDeclarations {

  private final EntryTable<QueueId, DeclaredSchedulesRecord> declarations;
  private final GroupState group;
  private final Publisher publisher;
  private final Schedules schedules;
  private final UniqueKeyClaims claims;

  ScheduleDeclarations(
      GroupState group, Publisher publisher, Schedules schedules, UniqueKeyClaims claims) {
    this.group = group;
    this.publisher = publisher;
    this.schedules = schedules;
    this.claims = claims;
    declarations =
        group.entry.table(
            queue -> group.reader.readDeclaredSchedules(queue).orElse(null), group::write);
  }

  DeclareSchedules.Outcome declare(DeclareSchedules command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    TreeSet<String> keys = new TreeSet<>();
    List<NewMessage> changed = new ArrayList<>();
    for (NewMessage message : command.schedules()) {
      var schedule = (Publication.Schedule) message.publication();
      keys.add(schedule.uniqueKey());
      if (schedules.isUnchanged(queue, schedule, XxHash64.of(message.payload()))) {
        continue;
      }
      UniqueKeyClaim claim = claims.find(queue, schedule.uniqueKey());
      if (claim != null && claim.kind() != UniqueKeyClaim.Kind.SCHEDULE) {
        return new DeclareSchedules.Conflict(claim);
      }
      if (!group.quotas.allowsTenant(queue, message.tenant(), command.tenantBytesMax())) {
        return new DeclareSchedules.TooManyTenants();
      }
      changed.add(message);
    }
    changed.forEach(message -> publisher.put(queue, message));
    return new DeclareSchedules.Declared(changed.size(), replaceKeys(queue, keys));
  }

  /** Removes keys from the last declaration, without cancelling their schedules. */
  void forget(MessageQueue queue, Predicate<String> isForgotten) {
    DeclaredSchedulesRecord earlier = declarations.get(queue.id);
    if (earlier != null && earlier.uniqueKeys().stream().anyMatch(isForgotten)) {
      List<String> kept = earlier.uniqueKeys().stream().filter(isForgotten.negate()).toList();
      declarations.replace(
          queue.id, earlier, kept.isEmpty() ? null : new DeclaredSchedulesRecord(queue.id, kept));
    }
  }

  /**
   * Stores the declared keys, cancels the schedules that are no longer declared, and returns their
   * number.
   */
  private int replaceKeys(MessageQueue queue, SortedSet<String> keys) {
    DeclaredSchedulesRecord earlier = declarations.get(queue.id);
    DeclaredSchedulesRecord next =
        keys.isEmpty() ? null : new DeclaredSchedulesRecord(queue.id, List.copyOf(keys));
    if (!Objects.equals(earlier, next)) {
      declarations.replace(queue.id, earlier, next);
    }
    int removed = 0;
    for (String key : earlier == null ? List.<String>of() : earlier.uniqueKeys()) {
      if (!keys.contains(key) && schedules.cancel(queue, key)) {
        removed++;
      }
    }
    return removed;
  }
}
