package dev.vez.ports.api;

import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;

/** What chooses the Raft group of a call. Names need not be valid or exist. */
public sealed interface Route {

  /** For calls that concern the whole cluster. */
  Route DEFAULT = new ToGroup(GroupId.DEFAULT.name());

  /** Returns the route to the group that owns a queue. */
  static Route ofQueue(String queue) {
    return new ToOwner(Target.ofQueue(queue));
  }

  /** To the group that owns a queue with its tenants, or a shared limit. */
  record ToOwner(Target target) implements Route {}

  /**
   * To the owner of the setting that a key of the runtime configuration stands for; for other keys,
   * to {@code default}.
   */
  record ToConfigKey(String key) implements Route {}

  /** To the group with a name. */
  record ToGroup(String name) implements Route {}
}
