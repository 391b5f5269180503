package dev.vez.engine.admin;

import dev.vez.domain.config.ConfigLimits;

/**
 * Admin options of this node.
 *
 * @param nodeId this node's id, shown in statistics
 * @param config limits of the runtime configuration
 */
public record AdminOptions(long nodeId, ConfigLimits config) {

  /** Defaults for a standalone node. */
  public static final AdminOptions DEFAULT =
      new AdminOptions(/* nodeId= */ 1, ConfigLimits.DEFAULT);
}
