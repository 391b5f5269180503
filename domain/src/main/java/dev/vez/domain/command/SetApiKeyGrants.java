package dev.vez.domain.command;

import dev.vez.domain.access.Grant;
import java.util.List;

/**
 * Replaces the grants of an API key. Each new grant, and each that is removed, must lie within one
 * of the caller's admin patterns. This is checked here, because the current grants of the key are
 * only certain while the command is applied.
 *
 * @param keyId ID of the key
 * @param grants the new grants
 * @param callerPatterns admin patterns of the caller
 * @param callerId ID of the caller's key, as in {@link
 *     dev.vez.domain.record.ApiKeyRecord#createdBy}
 * @param keysMax as in {@link CreateApiKey}
 */
public record SetApiKeyGrants(
    String keyId, List<Grant> grants, List<String> callerPatterns, String callerId, int keysMax)
    implements CatalogueCommand {

  public SetApiKeyGrants {
    grants = List.copyOf(grants);
    callerPatterns = List.copyOf(callerPatterns);
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits GrantsSet,
          OutOfScope,
          KeyOfOthers,
          OnlyProduce,
          CreateApiKey.TooManyKeys,
          CommandOutcome.ApiKeyNotFound,
          CommandOutcome.CallerRevoked {}

  /** The key has the new grants. */
  public record GrantsSet() implements Outcome {}

  /**
   * Rejected: the caller may not add or remove this grant.
   *
   * @param grant the first such grant
   */
  public record OutOfScope(Grant grant) implements Outcome {}

  /**
   * Rejected: the key belongs to a superadmin, or it has no grants yet and was created by another
   * client that is not an admin of all queues.
   */
  public record KeyOfOthers() implements Outcome {}

  /** Rejected: the key is bound to a tenant, and a grant is not a produce grant. */
  public record OnlyProduce() implements Outcome {}
}
