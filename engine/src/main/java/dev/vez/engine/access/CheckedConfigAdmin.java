package dev.vez.engine.access;

import dev.vez.ports.api.Caller;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Runtime configuration, with one caller's permissions enforced. */
record CheckedConfigAdmin(AdminAccess access, Caller caller, ConfigAdmin config)
    implements ConfigAdmin {

  @Override
  public CompletionStage<Result<Done>> setConfig(String key, String value) {
    return access.run(caller, RequiredRole.GLOBAL_ADMIN::check, () -> config.setConfig(key, value));
  }

  @Override
  public CompletionStage<Result<String>> getConfig(String key) {
    return access.run(caller, RequiredRole.GLOBAL_ADMIN::check, () -> config.getConfig(key));
  }

  @Override
  public CompletionStage<Result<List<ConfigEntry>>> listConfig(String prefix, String startAfter) {
    return access.run(
        caller, RequiredRole.GLOBAL_ADMIN::check, () -> config.listConfig(prefix, startAfter));
  }
}
