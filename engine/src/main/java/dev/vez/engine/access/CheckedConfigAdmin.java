package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runtime configuration, with one caller's permissions enforced. */
record CheckedConfigAdmin(AdminAccess access, Caller caller, ConfigAdmin config)
    implements ConfigAdmin {

  /**
   * Matches the keys of queue settings, and captures the queue name. Other keys, such as {@code
   * queue.NAME.KEY}, are for scripts, and their values may be secret.
   */
  private static final Pattern OF_QUEUE =
      Pattern.compile(
          "(?:backlog|concurrency|paused|throttle|weight)\\.([^/]+)/.+"
              + "|paused\\.([^/]+)"
              + "|queue\\.(.+)\\.(?:fair_by|max_attempts|max_per_consumer|max_retry_delay_ms)");

  @Override
  public CompletionStage<Result<Done>> setConfig(String key, String value) {
    return access.run(caller, RequiredRole.GLOBAL_ADMIN::check, () -> config.setConfig(key, value));
  }

  @Override
  public CompletionStage<Result<String>> getConfig(String key) {
    return access.run(
        caller,
        permissions -> mayView(key) ? null : RequiredRole.GLOBAL_ADMIN.check(permissions),
        () -> config.getConfig(key));
  }

  /** Callers other than global admins get only the settings of queues that they may view. */
  @Override
  public CompletionStage<Result<List<ConfigEntry>>> listConfig(String prefix, String startAfter) {
    return access.run(
        caller,
        RequiredRole.ANY_VIEWER::check,
        () ->
            caller.permissions().isGlobalAdmin()
                ? config.listConfig(prefix, startAfter)
                : config
                    .listConfig(prefix, startAfter)
                    .thenApply(
                        listed ->
                            listed.map(
                                all -> all.stream().filter(each -> mayView(each.key())).toList())));
  }

  private boolean mayView(String key) {
    Matcher queue = OF_QUEUE.matcher(key);
    return queue.matches()
        && caller.permissions().allows(Grant.Kind.VIEW, queue.replaceFirst("$1$2$3"));
  }
}
