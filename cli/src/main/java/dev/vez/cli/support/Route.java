package dev.vez.cli.support;

import org.jspecify.annotations.Nullable;

/** Where a command runs if the address names several cells, and {@code --cell} is not given. */
public sealed interface Route {

  /** Routes that do not depend on a tenant. */
  enum Scope implements Route {
    /** The command requires {@code --cell}. */
    CHOSEN,
    /** The command runs in every cell, even if it fails in some. */
    ALL,
    /** The command tries each cell in turn until it succeeds. */
    FIRST_SUCCESS,
    /** The command runs once, with a session for each cell from which workers consume. */
    CONSUMED,
    /** The command runs once, with a session for every cell. */
    TOGETHER
  }

  /** The cell of a tenant, or of the queue if the tenant is empty. */
  record Home(String queue, String tenant) implements Route {}

  /** The cell of a tenant by which a command filters messages, or all cells without a filter. */
  static Route filteredBy(@Nullable String tenant) {
    // Messages without a tenant belong to "default", and can be in any cell.
    return tenant == null || tenant.isEmpty() || tenant.equals("default")
        ? Scope.ALL
        : new Home("", tenant);
  }
}
