package dev.vez.domain.command;

import dev.vez.domain.record.ApiKeyRecord;

/**
 * Stores a new API key. Idempotent.
 *
 * @param key the key
 * @param keysMax maximum number of keys, 1 or greater; one with many permissions counts as several
 */
public record CreateApiKey(ApiKeyRecord key, int keysMax) implements CatalogueCommand {

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Created,
          TooManyKeys,
          CommandOutcome.CallerRevoked,
          CommandOutcome.CallerNotPermitted {}

  /** The key exists. */
  public record Created() implements Outcome {}

  /** Rejected: the key would exceed the total quota, or the client's share of it. */
  public record TooManyKeys() implements Outcome, SetApiKeyGrants.Outcome {}
}
