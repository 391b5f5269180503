package dev.vez.adapters.grpc;

import dev.vez.domain.access.Grant;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.ApiKeyInfo;
import dev.vez.ports.api.NewApiKey;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records changes of API keys, and knows one key. */
final class ApiKeyAdminRecorder implements ApiKeyAdmin {

  static final ApiKeyInfo KEY =
      new ApiKeyInfo(
          "key-1",
          "billing",
          1_000,
          2_000,
          false,
          "",
          List.of(new Grant(Grant.Kind.PRODUCE, "orders.*")));

  final List<String> calls = new CopyOnWriteArrayList<>();

  @Override
  public CompletionStage<Result<NewApiKey>> create(
      String name, long expiresAtMillis, boolean isSuperadmin, String tenant) {
    calls.add("create " + name + " " + expiresAtMillis + " " + isSuperadmin);
    return done(new NewApiKey("key-1", "vez_secret", isSuperadmin));
  }

  @Override
  public CompletionStage<Result<Done>> revoke(String keyId) {
    calls.add("revoke " + keyId);
    return done(Done.INSTANCE);
  }

  @Override
  public CompletionStage<Result<List<ApiKeyInfo>>> list() {
    return done(List.of(KEY));
  }

  @Override
  public CompletionStage<Result<Done>> setGrants(String keyId, List<Grant> grants) {
    calls.add("grant " + keyId + " " + grants);
    return done(Done.INSTANCE);
  }

  @Override
  public CompletionStage<Result<ApiKeyInfo>> find(String keyId) {
    return done(KEY);
  }

  @Override
  public CompletionStage<Result<Done>> disableAuthentication() {
    calls.add("disable");
    return done(Done.INSTANCE);
  }

  private static <T> CompletionStage<Result<T>> done(T value) {
    return CompletableFuture.completedFuture(Result.accepted(value));
  }
}
