package dev.vez.domain.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * What a caller may do, prepared for fast checks. The cost of a check hardly depends on the number
 * of grants. Immutable.
 */
public final class Permissions {

  /** May do everything. */
  public static final Permissions SUPERADMIN = new Permissions(true, List.of());

  /** May do nothing. */
  public static final Permissions NONE = new Permissions(false, List.of());

  private final boolean isSuperadmin;
  private final List<String> adminPatterns;
  private final Map<Grant.Kind, Patterns> byKind = new EnumMap<>(Grant.Kind.class);

  private Permissions(boolean isSuperadmin, Collection<Grant> grants) {
    this.isSuperadmin = isSuperadmin;
    List<String> admin = new ArrayList<>();
    for (Grant grant : grants) {
      byKind.computeIfAbsent(grant.kind(), _ -> new Patterns()).add(grant);
      if (grant.kind() == Grant.Kind.ADMIN) {
        byKind.computeIfAbsent(Grant.Kind.VIEW, _ -> new Patterns()).add(grant);
        admin.add(grant.pattern());
      }
    }
    this.adminPatterns = isSuperadmin ? List.of(Grant.ALL) : List.copyOf(admin);
  }

  /** Returns the permissions of a key that may administer the queues with these patterns. */
  public static Permissions ofAdmin(Collection<String> patterns) {
    return of(false, patterns.stream().map(each -> new Grant(Grant.Kind.ADMIN, each)).toList());
  }

  /** Returns the permissions of a key with these grants. */
  public static Permissions of(boolean isSuperadmin, Collection<Grant> grants) {
    return isSuperadmin ? SUPERADMIN : new Permissions(false, grants);
  }

  /** Whether this kind of access to a queue is allowed. */
  public boolean allows(Grant.Kind kind, String queue) {
    if (isSuperadmin) {
      return true;
    }
    Patterns patterns = byKind.get(kind);
    return patterns != null && patterns.match(queue);
  }

  /** Whether the caller may delegate this grant: its admin patterns must cover the grant. */
  public boolean mayGrant(Grant grant) {
    if (isSuperadmin) {
      return true;
    }
    Patterns patterns = byKind.get(Grant.Kind.ADMIN);
    return patterns != null && patterns.include(grant);
  }

  /** Whether the caller may do everything. */
  public boolean isSuperadmin() {
    return isSuperadmin;
  }

  /** Whether the caller may administer all queues. */
  public boolean isGlobalAdmin() {
    return adminPatterns.contains(Grant.ALL);
  }

  /** Whether the caller may administer any queue. */
  public boolean isAdmin() {
    return !adminPatterns.isEmpty();
  }

  /** Whether the caller may view any queue. */
  public boolean isViewer() {
    return isSuperadmin || byKind.containsKey(Grant.Kind.VIEW);
  }

  /** Patterns of the queues that the caller may administer. */
  public List<String> adminPatterns() {
    return adminPatterns;
  }

  private static final class Patterns {

    private final TreeSet<String> names = new TreeSet<>();

    /** With the trailing dot. None of them starts with another one. */
    private final TreeSet<String> prefixes = new TreeSet<>();

    private boolean isAll;

    void add(Grant grant) {
      if (grant.pattern().equals(Grant.ALL)) {
        isAll = true;
      } else if (grant.isPrefix()) {
        addPrefix(grant.prefix());
      } else {
        names.add(grant.pattern());
      }
    }

    private void addPrefix(String prefix) {
      if (startsWithPrefix(prefix)) {
        return;
      }
      String next = prefixes.higher(prefix);
      while (next != null && next.startsWith(prefix)) {
        prefixes.remove(next);
        next = prefixes.higher(prefix);
      }
      prefixes.add(prefix);
    }

    /**
     * One lookup is enough: anything that sorts between a prefix and a text that starts with it
     * would start with this prefix too.
     */
    private boolean startsWithPrefix(String text) {
      String prefix = prefixes.floor(text);
      return prefix != null && text.startsWith(prefix);
    }

    boolean match(String queue) {
      return isAll || names.contains(queue) || startsWithPrefix(queue);
    }

    /** Whether a grant matches only queues that match these patterns. */
    boolean include(Grant grant) {
      return grant.isPrefix() ? isAll || startsWithPrefix(grant.prefix()) : match(grant.pattern());
    }
  }
}
