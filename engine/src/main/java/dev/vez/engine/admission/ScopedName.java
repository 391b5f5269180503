package dev.vez.engine.admission;

/**
 * Makes names and idempotency keys unique within a tenant. The state machine only knows strings
 * that are unique in a queue, so they are stored with the tenant as a prefix. The tenant's length
 * comes first, so that no two pairs of tenant and name give the same string.
 */
public final class ScopedName {

  private static final char END_OF_LENGTH = ':';

  private ScopedName() {}

  /**
   * Returns the string under which a name is stored.
   *
   * @param tenant empty for none
   * @param name empty for none, which gives an empty string
   */
  public static String of(String tenant, String name) {
    return name.isEmpty() ? "" : Integer.toString(tenant.length()) + END_OF_LENGTH + tenant + name;
  }

  /** Returns the name that was passed to {@link #of}. */
  public static String nameOf(String scoped) {
    int end = scoped.indexOf(END_OF_LENGTH);
    return end < 0 ? scoped : scoped.substring(end + 1 + Integer.parseInt(scoped, 0, end, 10));
  }
}
