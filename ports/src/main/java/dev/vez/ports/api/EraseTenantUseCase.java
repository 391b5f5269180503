package dev.vez.ports.api;

import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;

/**
 * Erases a tenant from one Raft group. The caller must begin with {@code default}, which revokes
 * the tenant's API keys, so that they cannot publish into a group that is already erased.
 */
public interface EraseTenantUseCase {

  /**
   * What was erased.
   *
   * @param messages number of removed messages, schedules and outcomes
   * @param apiKeys number of revoked API keys
   * @param isComplete false if new records of the tenant kept arriving, so that some may remain
   */
  record Erased(long messages, int apiKeys, boolean isComplete) {}

  /**
   * Completes when the erasure has ended. Rejected with {@link
   * dev.vez.ports.result.Rejection.InvalidArgument} for the empty and the default tenant.
   *
   * @param confirmation must equal the tenant, because an erasure cannot be undone
   */
  CompletionStage<Result<Erased>> erase(String tenant, String confirmation);
}
