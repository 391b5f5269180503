package dev.vez.app.server;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.group.GroupStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs status changes of replicas, and notifies a listener. */
final class ReplicaStatusLog {

  private static final Logger log = LoggerFactory.getLogger(ReplicaStatusLog.class);

  private volatile Runnable listener = () -> {};

  /** Sets the listener. Calls it once now, and after every change. */
  void listen(Runnable newListener) {
    listener = newListener;
    refresh();
  }

  /** Calls the listener. One call at a time, so that an old state never overwrites a newer one. */
  synchronized void refresh() {
    listener.run();
  }

  /** Called on the replica's group thread. */
  void changed(GroupId group, GroupStatus status) {
    String prefix = group.logPrefix();
    switch (status) {
      case GroupStatus.Failed _ -> {} // The replica has logged the reason.
      case GroupStatus.Leading(var term) ->
          log.debug("{}This node is the leader (term {})", prefix, term);
      case GroupStatus.Starting() -> log.debug("{}Starting", prefix);
      case GroupStatus.Following(var leader) -> log.info("{}Node {} is the leader", prefix, leader);
      case GroupStatus.LeaderUnknown() -> log.info("{}No known leader", prefix);
      case GroupStatus.Stopped() -> log.debug("{}Stopped", prefix);
    }
    refresh();
  }
}
