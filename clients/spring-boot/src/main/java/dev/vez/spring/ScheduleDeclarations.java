package dev.vez.spring;

import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link VezSchedules} that the broker has not accepted yet; the client holds the others.
 * Listeners do not wait for them, because only workers can end a full backlog or free a key. Used
 * by one thread at a time.
 */
final class ScheduleDeclarations {

  private static final Logger LOG = LoggerFactory.getLogger(ScheduleDeclarations.class);

  private final VezClient client;
  private final Map<String, List<Message>> pending = new TreeMap<>();
  private final Map<String, VezException.Code> logged = new HashMap<>();

  ScheduleDeclarations(VezClient client, Collection<VezSchedules> beans) {
    this.client = client;
    for (VezSchedules each : beans) {
      pending.computeIfAbsent(each.queue(), queue -> new ArrayList<>()).addAll(each.messages());
    }
  }

  /** Declares what is pending. Returns an error that a retry cannot fix, if there is one. */
  Optional<VezException> attempt() {
    VezException permanent = null;
    for (var each : Map.copyOf(pending).entrySet()) {
      String queue = each.getKey();
      try {
        client.declareSchedules(queue, each.getValue());
        pending.remove(queue);
      } catch (VezException e) {
        if (logged.put(queue, e.code()) != e.code()) {
          LOG.error("Cannot declare the schedules of queue {}: {}", queue, e.getMessage());
        }
        if (e.code() == VezException.Code.INVALID_ARGUMENT
            || e.code() == VezException.Code.PERMISSION_DENIED) {
          permanent = e;
        }
      }
    }
    return Optional.ofNullable(permanent);
  }
}
