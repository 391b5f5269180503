package dev.vez.domain.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Patterns and names are drawn from a small alphabet, so that they often match each other. */
class GrantProperties {

  @Property
  void nobodyCanGrantMoreThanTheyAdminister(
      @ForAll("patterns") String admin,
      @ForAll("patterns") String granted,
      @ForAll("names") String queue) {
    if (mayGrant(granted, admin) && matches(granted, queue)) {
      assertThat(matches(admin, queue)).isTrue();
    }
  }

  @Property
  void everyAdminPatternCounts(
      @ForAll("patterns") String granted,
      @ForAll @Size(max = 10) List<@From("patterns") String> admin) {
    assertThat(mayGrant(granted, admin.toArray(String[]::new)))
        .isEqualTo(admin.stream().anyMatch(each -> isWithin(granted, each)));
  }

  @Property
  void permissionsMatchAsTheirPatternsDo(
      @ForAll("patterns") String first,
      @ForAll("patterns") String second,
      @ForAll("names") String queue) {
    Permissions permissions =
        Permissions.of(
            false,
            List.of(new Grant(Grant.Kind.CONSUME, first), new Grant(Grant.Kind.CONSUME, second)));
    assertThat(permissions.allows(Grant.Kind.CONSUME, queue))
        .isEqualTo(matches(first, queue) || matches(second, queue));
    assertThat(permissions.allows(Grant.Kind.PRODUCE, queue)).isFalse();
    assertThat(permissions.isAdmin()).isFalse();
  }

  @Test
  void shouldNotMatchTheNameBeforeTheDot() {
    Permissions permissions =
        Permissions.of(false, List.of(new Grant(Grant.Kind.PRODUCE, "foo.*")));
    assertThat(permissions.allows(Grant.Kind.PRODUCE, "foo.bar")).isTrue();
    assertThat(permissions.allows(Grant.Kind.PRODUCE, "foo.bar.baz")).isTrue();
    assertThat(permissions.allows(Grant.Kind.PRODUCE, "foo")).isFalse();
    assertThat(permissions.allows(Grant.Kind.PRODUCE, "food")).isFalse();
  }

  @Test
  void shouldGrantAllQueuesOnlyWithinAllQueues() {
    assertThat(mayGrant("*", "*")).isTrue();
    assertThat(mayGrant("*", "a.*")).isFalse();
    assertThat(mayGrant("a.*", "a.*")).isTrue();
    assertThat(mayGrant("a.b.*", "a.*")).isTrue();
    assertThat(mayGrant("a", "a.*")).isFalse();
    assertThat(mayGrant("a.*", "a")).isFalse();
    assertThat(mayGrant("a.*")).isFalse();
  }

  private static boolean mayGrant(String pattern, String... admin) {
    return Permissions.ofAdmin(List.of(admin)).mayGrant(new Grant(Grant.Kind.PRODUCE, pattern));
  }

  /** The definition of what an admin with a single pattern may grant. */
  private static boolean isWithin(String granted, String admin) {
    return admin.equals("*")
        || granted.equals(admin)
        || (admin.endsWith(".*") && granted.startsWith(admin.substring(0, admin.length() - 1)));
  }

  /** The definition of a match, as the documentation states it. */
  private static boolean matches(String pattern, String queue) {
    return pattern.equals("*")
        || (pattern.endsWith(".*")
            ? queue.startsWith(pattern.substring(0, pattern.length() - 1))
            : pattern.equals(queue));
  }

  @Provide
  Arbitrary<String> names() {
    return Arbitraries.strings().withChars("ab.").ofMinLength(1).ofMaxLength(6);
  }

  @Provide
  Arbitrary<String> patterns() {
    return Arbitraries.oneOf(Arbitraries.just("*"), names(), names().map(name -> name + ".*"));
  }

  @Test
  void shouldLetAdminsViewTheirQueuesAndViewersDoNothingElse() {
    Permissions admin = Permissions.ofAdmin(List.of("foo"));
    Permissions viewer = Permissions.of(false, List.of(new Grant(Grant.Kind.VIEW, "foo")));

    assertThat(admin.allows(Grant.Kind.VIEW, "foo")).isTrue();
    assertThat(admin.allows(Grant.Kind.VIEW, "bar")).isFalse();
    assertThat(viewer.allows(Grant.Kind.VIEW, "foo")).isTrue();
    assertThat(Stream.of(Grant.Kind.values()).filter(kind -> viewer.allows(kind, "foo")))
        .containsExactly(Grant.Kind.VIEW);
    assertThat(viewer.isAdmin()).isFalse();
    assertThat(viewer.mayGrant(new Grant(Grant.Kind.VIEW, "foo"))).isFalse();
  }
}
