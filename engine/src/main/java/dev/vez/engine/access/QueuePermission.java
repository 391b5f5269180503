package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.domain.access.Permissions;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Rejection;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the permission for a single queue. */
final class QueuePermission {

  private QueuePermission() {}

  /**
   * Creating a queue adopts an existing dead-letter queue, and deleting a queue deletes it. If the
   * dead-letter queue was created separately, it needs its own permission.
   */
  static @Nullable Rejection withDeadLetters(
      Permissions permissions, QueueView queues, String name) {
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
   * A redrive needs admin permission for the dead-letter queue and for each queue that it can fill.
   *
   * @param destination empty to return each message to its source
   */
  static @Nullable Rejection toRedrive(
      Permissions permissions, QueueView queues, String deadLetters, String destination) {
    if (!queues.isDeadLetterQueue(deadLetters)) {
      return RequiredRole.GLOBAL_ADMIN.check(permissions); // Its messages may name any source.
    }
    String owner = Catalogue.isDeadLetterName(deadLetters) ? Catalogue.partnerOf(deadLetters) : "";
    return Stream.of(deadLetters, owner, destination)
        .filter(name -> !name.isEmpty())
        .flatMap(name -> Stream.ofNullable(check(permissions, Grant.Kind.ADMIN, name)))
        .findFirst()
        .orElse(checkSources(permissions, queues, deadLetters));
  }

  /** The error does not name the source, which the caller may not be allowed to see. */
  private static @Nullable Rejection checkSources(
      Permissions permissions, QueueView queues, String deadLetters) {
    return queues.all().stream()
            .filter(each -> each.deadLetterQueue().equals(deadLetters))
            .allMatch(each -> permissions.allows(Grant.Kind.ADMIN, each.name()))
        ? null
        : new Rejection.PermissionDenied(
            "a redrive requires admin permission for every queue that sends its dead letters here; ask an admin of all queues");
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
