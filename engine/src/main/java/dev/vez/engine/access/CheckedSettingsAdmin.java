package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.domain.access.Permissions;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and changes settings, with one caller's permissions enforced. */
record CheckedSettingsAdmin(
    AdminAccess access, Caller caller, QueueView queues, SettingsAdmin settings)
    implements SettingsAdmin {

  @Override
  public CompletionStage<Result<View>> change(SettingsChange change, boolean isDryRun) {
    return access.run(
        caller,
        access.withScript(change.hasScript(), permissions -> checkChange(permissions, change)),
        () ->
            settings.change(
                caller.permissions().isGlobalAdmin()
                    ? change
                    : change.restrictedTo(caller.clientId()),
                isDryRun));
  }

  private @Nullable Rejection checkChange(Permissions permissions, SettingsChange change) {
    String queue = change.target().queue();
    if (permissions.isGlobalAdmin() || change.target().kind() == Target.Kind.LIMIT) {
      return RequiredRole.GLOBAL_ADMIN.check(permissions);
    }
    Rejection refusal =
        change.createsQueue() && queues.find(queue) == null
            ? QueuePermission.withDeadLetters(permissions, queues, queue)
            : QueuePermission.check(permissions, Grant.Kind.ADMIN, queue);
    String deadLetters = change.settings().text(Setting.DEAD_LETTER_QUEUE);
    if (refusal == null
        && !deadLetters.isEmpty()
        && !deadLetters.equals(queue + Catalogue.DEAD_LETTER_SUFFIX)) {
      refusal = QueuePermission.check(permissions, Grant.Kind.ADMIN, deadLetters);
    }
    if (refusal != null) {
      return refusal;
    }
    for (Setting setting : Setting.all()) {
      if (setting.requiresGlobalAdmin() && change.overrides(setting)) {
        return new Rejection.PermissionDenied(
            "overriding " + setting.path() + " requires admin permission for all queues (admin:*)");
      }
    }
    return checkSharedLimits(permissions, change.settings().list(Setting.SHARED_LIMITS));
  }

  /**
   * Messages use up the limits of their queue, and workers can pause them. So the name of a limit,
   * up to its first colon, must match the queues that the caller administers.
   */
  private static @Nullable Rejection checkSharedLimits(
      Permissions permissions, List<String> limits) {
    for (int i = 0; i < limits.size(); i++) {
      if (!permissions.allows(Grant.Kind.ADMIN, limits.get(i).split(":", 2)[0])) {
        return new Rejection.PermissionDenied(
            ("entry %d of shared_limits requires admin permission for all queues (admin:*); this"
                    + " API key may only use limits named QUEUE or QUEUE:NAME after its own queues")
                .formatted(i + 1));
      }
    }
    return null;
  }

  @Override
  public CompletionStage<Result<View>> get(Target target) {
    return access.run(
        caller,
        permissions ->
            target.kind() == Target.Kind.LIMIT
                ? RequiredRole.GLOBAL_VIEWER.check(permissions)
                : QueuePermission.check(permissions, Grant.Kind.VIEW, target.queue()),
        () -> settings.get(target));
  }

  @Override
  public CompletionStage<Result<Page>> list(
      String queue, Predicate<Target> filter, String pageToken) {
    return access.run(
        caller,
        permissions ->
            queue.isEmpty()
                ? RequiredRole.ANY_VIEWER.check(permissions)
                : QueuePermission.check(permissions, Grant.Kind.VIEW, queue),
        () -> settings.list(queue, filter.and(this::mayView), pageToken));
  }

  /**
   * Producers may describe a queue for each message, so that does not wait for administrative
   * calls. The list of all queues does, because it occupies the thread of all administrators.
   */
  @Override
  public CompletionStage<Result<List<Description>>> describe(String queue, boolean hasCounts) {
    Supplier<CompletionStage<Result<List<Description>>>> call =
        () -> settings.describe(queue, hasCounts).thenApply(found -> found.map(this::usable));
    if (queue.isEmpty()) {
      return access.run(caller, _ -> null, call);
    }
    return access.lasting(
        caller,
        permissions ->
            (hasCounts ? permissions.allows(Grant.Kind.CONSUME, queue) : mayUse(queue))
                ? null
                : QueuePermission.check(permissions, Grant.Kind.VIEW, queue),
        call);
  }

  private List<Description> usable(List<Description> all) {
    return all.stream().filter(each -> mayUse(each.name())).toList();
  }

  private boolean mayUse(String queue) {
    return Stream.of(Grant.Kind.values())
        .anyMatch(kind -> caller.permissions().allows(kind, queue));
  }

  private boolean mayView(Target target) {
    String queue = target.kind() == Target.Kind.LIMIT ? Grant.ALL : target.queue();
    return caller.permissions().allows(Grant.Kind.VIEW, queue);
  }
}
