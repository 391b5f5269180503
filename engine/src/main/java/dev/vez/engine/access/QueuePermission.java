package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.domain.access.Permissions;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.CatalogueView;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.ports.result.Rejection;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Checks the permission for a single queue. */
final class QueuePermission {

  private QueuePermission() {}

  /**
   * Creating a queue adopts an existing dead-letter queue, and deleting a queue deletes it. If the
   * dead-letter queue was created separately, it needs its own permission.
   */
  static @Nullable Rejection withDeadLetters(
      Permissions permissions, CatalogueView queues, String name) {
    Rejection refusal = check(permissions, Grant.Kind.ADMIN, name);
    QueueDescriptor deadLetters = queues.find(name + Catalogue.DEAD_LETTER_SUFFIX);
    if (refusal != null || deadLetters == null) {
      return refusal;
    }
    QueueDescriptor queue = queues.find(name);
    boolean isCreatedTogether = queue != null && queue.id().index() == deadLetters.id().index();
    return isCreatedTogether ? null : check(permissions, Grant.Kind.ADMIN, deadLetters.name());
  }

  /**
   * Checks the permission for a queue. An invalid name passes: no such queue exists, and the
   * request is rejected for its format.
   */
  static @Nullable Rejection check(Permissions permissions, Grant.Kind kind, String queue) {
    if (permissions.allows(kind, queue) || RequestValidator.queueName("queue", queue) != null) {
      return null;
    }
    String name = kind.name().toLowerCase(Locale.ROOT);
    return new Rejection.PermissionDenied(
        "this API key has no %s permission for queue \"%s\": grant it %s:%s"
            .formatted(name, queue, name, queue));
  }
}
