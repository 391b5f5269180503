package dev.vez.adapters.grpc;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Authentication;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.Checkpoints;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.EraseTenantUseCase;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows the callers that a test adds. Until then, every call has the same caller, who may do
 * everything. Fake use cases check no permissions.
 */
public final class FakeAccess implements Authentication, UseCases {

  final FakeCaller anyone = new FakeCaller("");

  /** Callers by token. If it is not empty, calls need one of these tokens. */
  public final Map<String, Caller> callers = new ConcurrentHashMap<>();

  /** Callers that this node finds only after it has asked the cluster. */
  final Map<String, CompletableFuture<Result<Caller>>> asked = new ConcurrentHashMap<>();

  public final FakeQueueMaintenance maintenance = new FakeQueueMaintenance();
  final ApiKeyAdminRecorder apiKeys = new ApiKeyAdminRecorder();
  private final Messaging messaging;
  private final QueueAdmin queues;
  private final ConfigAdmin config;
  private volatile Runnable listener = () -> {};

  FakeAccess(Messaging messaging, QueueAdmin queues, ConfigAdmin config) {
    this.messaging = messaging;
    this.queues = queues;
    this.config = config;
  }

  /** Returns access to fakes of everything. */
  public static FakeAccess ofFakes() {
    return new FakeAccess(new FakeMessaging(), new FakeQueueAdmin(), new FakeConfigAdmin());
  }

  public void callersChanged() {
    listener.run();
  }

  @Override
  public String credential(@Nullable String token) {
    return token == null ? "" : token;
  }

  @Override
  public @Nullable Caller find(String credential) {
    return callers.isEmpty() && asked.isEmpty() ? anyone : callers.get(credential);
  }

  @Override
  public CompletionStage<Result<Caller>> ask(String credential) {
    Caller known = find(credential);
    if (known != null) {
      return CompletableFuture.completedFuture(Result.accepted(known));
    }
    return asked.getOrDefault(
        credential,
        CompletableFuture.completedFuture(
            Result.rejected(new Rejection.Unauthenticated("no such key"))));
  }

  @Override
  public String keyId(String credential) {
    return "";
  }

  @Override
  public void onChange(Runnable newListener) {
    listener = newListener;
  }

  @Override
  public Messaging messaging(Caller caller) {
    return messaging;
  }

  @Override
  public Monitoring monitoring(Caller caller) {
    throw new UnsupportedOperationException();
  }

  @Override
  public QueueAdmin queues(Caller caller) {
    return queues;
  }

  @Override
  public QueueMaintenance maintenance(Caller caller) {
    return maintenance;
  }

  @Override
  public EraseTenantUseCase erasure(Caller caller) {
    return (_, _) ->
        CompletableFuture.completedStage(
            Result.accepted(new EraseTenantUseCase.Erased(8, 0, true)));
  }

  @Override
  public SettingsAdmin settings(Caller caller) {
    return new FakeSettingsAdmin();
  }

  @Override
  public ConfigAdmin config(Caller caller) {
    return config;
  }

  @Override
  public ApiKeyAdmin apiKeys(Caller caller) {
    return apiKeys;
  }

  @Override
  public Checkpoints checkpoints(Caller caller) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<ClusterAdmin> cluster(Caller caller) {
    return Optional.empty();
  }

  @Override
  public GroupAdmin groups(Caller caller) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<UseCases> of(GroupId group) {
    return Optional.of(this);
  }
}
