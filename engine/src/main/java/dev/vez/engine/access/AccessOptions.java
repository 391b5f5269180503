package dev.vez.engine.access;

import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.runtime.RandomSource;
import org.jspecify.annotations.Nullable;

/**
 * Configuration of authentication on this node.
 *
 * @param bootstrapKey the bootstrap key of this node; null if it has none
 * @param secrets creates API keys; must be cryptographically secure
 * @param keysMax maximum number of API keys, 1 or greater
 * @param scriptAuthors role required to write scripts, in addition to the queue permission
 */
public record AccessOptions(
    @Nullable TokenHash bootstrapKey,
    RandomSource secrets,
    int keysMax,
    RequiredRole scriptAuthors) {

  /** Creates options that let every admin of a queue write its scripts. */
  public AccessOptions(@Nullable TokenHash bootstrapKey, RandomSource secrets, int keysMax) {
    this(bootstrapKey, secrets, keysMax, RequiredRole.ANY_ADMIN);
  }
}
