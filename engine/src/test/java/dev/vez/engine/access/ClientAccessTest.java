package dev.vez.engine.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.engine.catalogue.ApiKeyView;
import dev.vez.engine.catalogue.ApiKeyViews;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClientAccessTest {

  private static final TokenHash BOOTSTRAP_KEY = TokenHash.of("bootstrap-key");

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final VirtualProcess process = scheduler.process();

  /** This node's copy, from before the cluster stopped requiring keys. */
  private final ApiKeyView copy = ApiKeyViews.of();

  private final List<CatalogueCommand> committed = new ArrayList<>();
  private boolean isReachable = true;
  private boolean isRequiredByCluster;

  @Test
  void shouldRequireKeysAgainAfterTheyWereDisabledWhileTheNodeWasDown() {
    isReachable = false;
    start(BOOTSTRAP_KEY);
    scheduler.advanceMillis(10_000);
    assertThat(committed).isEmpty();

    isReachable = true;
    scheduler.advanceMillis(10_000);
    assertThat(committed)
        .containsExactly(new RequireAuthentication(true, ApiKeyRecord.BOOTSTRAP_ID));
  }

  @Test
  void shouldCommitNothingIfTheClusterRequiresKeysAlready() {
    isRequiredByCluster = true;
    start(BOOTSTRAP_KEY);
    scheduler.advanceMillis(10_000);
    assertThat(committed).isEmpty();
  }

  @Test
  void shouldNotRequireKeysWithoutABootstrapKey() {
    start(null);
    scheduler.advanceMillis(10_000);
    assertThat(committed).isEmpty();
  }

  /** A new node has an empty catalogue, and so does not know yet that the cluster has keys. */
  @Test
  void shouldReportWhetherKeysAreRequiredOnceTheNodeKnows() {
    isReachable = false;
    isRequiredByCluster = true;
    ClientAccess access = start(null);
    List<Boolean> told = new ArrayList<>();
    access.whenKeyPolicyKnown(() -> told.add(access.isKeyRequired()));
    scheduler.advanceMillis(10_000);
    assertThat(told).isEmpty();

    isReachable = true;
    scheduler.advanceMillis(10_000);
    assertThat(told).containsExactly(true);
  }

  private ClientAccess start(@Nullable TokenHash bootstrapKey) {
    AccessControl control =
        new AccessControl(
            copy, new AccessOptions(bootstrapKey, () -> 1, 10), process, process, this::refresh);
    ClientAccess access = new ClientAccess(control, noUseCases(), this::commit, process);
    access.start();
    return access;
  }

  private CompletionStage<Result<Done>> refresh() {
    if (!isReachable) {
      return CompletableFuture.completedFuture(Result.rejected(new Rejection.LeaderUnknown()));
    }
    ApiKeyViews.require(copy, isRequiredByCluster);
    return CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE));
  }

  private CompletionStage<Result<Done>> commit(CatalogueCommand command) {
    committed.add(command);
    return CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE));
  }

  private static UseCases noUseCases() {
    return (UseCases)
        Proxy.newProxyInstance(
            UseCases.class.getClassLoader(),
            new Class<?>[] {UseCases.class},
            (_, method, _) -> {
              throw new UnsupportedOperationException(method.getName());
            });
  }
}
