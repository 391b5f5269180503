package dev.vez.engine.access;

import dev.vez.domain.config.NamePatterns;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Administration of Raft groups, with one caller's permissions enforced. */
record CheckedGroupAdmin(AdminAccess access, Caller caller, GroupAdmin admin)
    implements GroupAdmin {

  @Override
  public CompletionStage<Result<Done>> create(
      String name, NamePatterns patterns, List<Long> nodes) {
    return change(() -> admin.create(name, patterns, nodes));
  }

  @Override
  public CompletionStage<Result<Done>> addPatterns(String name, NamePatterns patterns) {
    return change(() -> admin.addPatterns(name, patterns));
  }

  @Override
  public CompletionStage<Result<Done>> move(String name, List<Long> nodes) {
    return change(() -> admin.move(name, nodes));
  }

  @Override
  public CompletionStage<Result<Done>> delete(String name, boolean isForced) {
    return change(() -> admin.delete(name, isForced));
  }

  @Override
  public CompletionStage<Result<Listing>> list() {
    return access.run(caller, RequiredRole.GLOBAL_VIEWER::check, admin::list);
  }

  private CompletionStage<Result<Done>> change(Supplier<CompletionStage<Result<Done>>> call) {
    return access.run(caller, RequiredRole.GLOBAL_ADMIN::check, call);
  }
}
