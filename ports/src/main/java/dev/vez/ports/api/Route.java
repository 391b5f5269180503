package dev.vez.ports.api;

import dev.vez.domain.config.Target;
import dev.vez.domain.config.ThrottleKey;
import dev.vez.domain.id.GroupId;

/** What chooses the Raft group of a call. Names need not be valid or exist. */
public sealed interface Route {

  /** For calls that concern the whole cluster. */
  Route DEFAULT = new ToGroup(GroupId.DEFAULT.name());

  /** Returns the route to the group that owns a queue. */
  static Route ofQueue(String queue) {
    return new ToOwner(Target.ofQueue(queue));
  }

  /** Returns the route to the group that stores a key of the runtime configuration. */
  static Route ofConfigKey(String key) {
    Target limit = ThrottleKey.limitOf(key);
    return limit == null ? DEFAULT : new ToOwner(limit);
  }

  /** To the group that owns a queue with its tenants, or a shared limit. */
  record ToOwner(Target target) implements Route {}

  /** To the group with a name. */
  record ToGroup(String name) implements Route {}
}
