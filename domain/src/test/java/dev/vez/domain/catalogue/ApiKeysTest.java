package dev.vez.domain.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.vez.domain.access.Grant;
import dev.vez.domain.codec.StateDigest;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.command.RevokeApiKey;
import dev.vez.domain.command.SetApiKeyGrants;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.queue.MapStore;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.Proposal;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApiKeysTest {

  private static final ApiKeyRecord BILLING = key("billing", false, "");
  private static final ApiKeyRecord ROOT = key("root", true, ApiKeyRecord.BOOTSTRAP_ID);
  private static final Grant PRODUCE = new Grant(Grant.Kind.PRODUCE, "orders.new");
  private static final Grant CONSUME = new Grant(Grant.Kind.CONSUME, "stock.*");
  private static final String BOOTSTRAP = ApiKeyRecord.BOOTSTRAP_ID;
  private static final int KEYS_MAX = 100_000;

  private final MapStore store = new MapStore();
  private QueueStateMachine machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
  private long index;

  ApiKeysTest() {
    apply(new BecomeLeader(GroupSettings.DEFAULT, MachineVersion.NEWEST));
  }

  @Test
  void shouldKeepKeysAndTheirGrantsThroughARestart() {
    assertThat(apply(new CreateApiKey(BILLING, 10))).isEqualTo(new CreateApiKey.Created());
    assertThat(
            apply(new SetApiKeyGrants("billing", List.of(PRODUCE, CONSUME), List.of("*"), "", 100)))
        .isEqualTo(new SetApiKeyGrants.GrantsSet());
    apply(new RequireAuthentication(true, ""));
    machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
    assertThat(machine.queries().catalogue().apiKeys())
        .containsExactly(BILLING.withGrants(List.of(PRODUCE, CONSUME)));
    assertThat(machine.queries().catalogue().isAuthenticationRequired()).isTrue();
  }

  @Test
  void shouldRestoreTheDigestWhenEverythingIsRemoved() {
    var before = machine.digest();
    apply(new CreateApiKey(BILLING, 10));
    apply(new RequireAuthentication(true, ""));
    assertThat(StateDigest.recount(store)).isEqualTo(machine.digest());
    assertThat(apply(new RevokeApiKey("billing", false, BOOTSTRAP)))
        .isEqualTo(new RevokeApiKey.Revoked());
    apply(new RequireAuthentication(false, BOOTSTRAP));
    assertThat(StateDigest.recount(store)).isEqualTo(machine.digest()).isNotEqualTo(before);
    assertThat(QueueStateMachine.recover(store, Long.MAX_VALUE).queries().catalogue().apiKeys())
        .isEmpty();
    assertThat(
            QueueStateMachine.recover(store, Long.MAX_VALUE)
                .queries()
                .catalogue()
                .isAuthenticationRequired())
        .isFalse();
  }

  @Test
  void shouldRejectMoreKeysThanAllowed() {
    apply(new CreateApiKey(BILLING, 1));
    assertThat(apply(new CreateApiKey(BILLING, 1))).isEqualTo(new CreateApiKey.Created());
    assertThat(apply(new CreateApiKey(ROOT, 1))).isEqualTo(new CreateApiKey.TooManyKeys());
  }

  @Test
  void shouldLetOnlySuperadminsRevokeASuperadmin() {
    apply(new CreateApiKey(ROOT, 10));
    assertThat(apply(new RevokeApiKey("root", false, "")))
        .isEqualTo(new RevokeApiKey.SuperadminRequired());
    assertThat(apply(new RevokeApiKey("root", true, ""))).isEqualTo(new RevokeApiKey.Revoked());
    assertThat(apply(new RevokeApiKey("root", true, "")))
        .isEqualTo(new CommandOutcome.ApiKeyNotFound());
  }

  @Test
  void shouldRejectGrantsOutsideTheScopeOfTheCaller() {
    apply(new CreateApiKey(BILLING, 10));
    assertThat(
            apply(
                new SetApiKeyGrants(
                    "billing", List.of(PRODUCE, CONSUME), List.of("orders.*"), "", 100)))
        .isEqualTo(new SetApiKeyGrants.OutOfScope(CONSUME));
    assertThat(machine.queries().catalogue().apiKeys()).containsExactly(BILLING);
  }

  @Test
  void shouldNotLetACallerRemoveGrantsOutsideItsScope() {
    apply(new CreateApiKey(BILLING, 10));
    apply(new SetApiKeyGrants("billing", List.of(CONSUME), List.of("*"), "", 100));
    assertThat(apply(new SetApiKeyGrants("billing", List.of(), List.of("orders.*"), "", 100)))
        .isEqualTo(new SetApiKeyGrants.OutOfScope(CONSUME));
    assertThat(
            apply(
                new SetApiKeyGrants(
                    "billing", List.of(CONSUME, PRODUCE), List.of("orders.*"), "", 100)))
        .isEqualTo(new SetApiKeyGrants.OutOfScope(CONSUME));
    assertThat(machine.queries().catalogue().apiKeys())
        .containsExactly(BILLING.withGrants(List.of(CONSUME)));
  }

  /** A key without grants is in the scope of every admin. */
  @Test
  void shouldNotLetACallerChangeTheKeysOfOthers() {
    apply(new CreateApiKey(ROOT, 10));
    apply(new CreateApiKey(BILLING, 10));
    apply(new CreateApiKey(key("stock", false, ""), 10));
    grant("billing", "orders.*");
    grant("stock", "orders.*");
    apply(new CreateApiKey(key("new", false, "billing"), 10));
    apply(new CreateApiKey(key("unowned", false, ""), 10));

    assertThat(setGrants("root", "stock")).isEqualTo(new SetApiKeyGrants.KeyOfOthers());
    assertThat(setGrants("new", "stock")).isEqualTo(new SetApiKeyGrants.KeyOfOthers());
    assertThat(setGrants("new", "billing")).isEqualTo(new SetApiKeyGrants.GrantsSet());
    assertThat(setGrants("unowned", "stock")).isEqualTo(new SetApiKeyGrants.GrantsSet());
  }

  private CommandOutcome setGrants(String key, String caller) {
    return apply(new SetApiKeyGrants(key, List.of(PRODUCE), List.of("orders.*"), caller, KEYS_MAX));
  }

  @Test
  void shouldRejectCommandsOfAKeyThatWasRevokedBeforeTheyWereApplied() {
    apply(new CreateApiKey(ROOT, 10));
    ApiKeyRecord created = key("created", false, "root");
    assertThat(apply(new CreateApiKey(created, 10))).isEqualTo(new CreateApiKey.Created());
    apply(new RequireAuthentication(true, "root"));
    apply(new RevokeApiKey("root", true, ApiKeyRecord.BOOTSTRAP_ID));

    CommandOutcome rejected = new CommandOutcome.CallerRevoked();
    assertThat(apply(new CreateApiKey(key("late", false, "root"), 10))).isEqualTo(rejected);
    assertThat(apply(new SetApiKeyGrants("created", List.of(PRODUCE), List.of("*"), "root", 100)))
        .isEqualTo(rejected);
    assertThat(apply(new RevokeApiKey("created", true, "root"))).isEqualTo(rejected);
    assertThat(apply(new RequireAuthentication(false, "root"))).isEqualTo(rejected);
    assertThat(machine.queries().catalogue().apiKeys()).containsExactly(created);
    assertThat(machine.queries().catalogue().isAuthenticationRequired()).isTrue();
  }

  /** Its call had passed all checks, but the command reached the log late. */
  @Test
  void shouldRejectCommandsOfAKeyThatHasLostThePermissionBeforeTheyWereApplied() {
    apply(new CreateApiKey(key("admin", false, ""), 10));
    apply(new CreateApiKey(BILLING, 10));
    grant("admin", "*");
    grant("admin", "orders.*");
    apply(new RequireAuthentication(true, ""));

    CommandOutcome rejected = new CommandOutcome.CallerNotPermitted();
    assertThat(apply(new RevokeApiKey("billing", false, "admin"))).isEqualTo(rejected);
    assertThat(apply(new SetApiKeyGrants("billing", List.of(CONSUME), List.of("*"), "admin", 100)))
        .isEqualTo(new SetApiKeyGrants.OutOfScope(CONSUME));
    assertThat(apply(new SetApiKeyGrants("billing", List.of(PRODUCE), List.of("*"), "admin", 100)))
        .isEqualTo(new SetApiKeyGrants.GrantsSet());
    assertThat(apply(new CreateApiKey(key("root", true, "admin"), 10))).isEqualTo(rejected);
    assertThat(apply(new RequireAuthentication(false, "admin"))).isEqualTo(rejected);

    apply(new SetApiKeyGrants("admin", List.of(), List.of("*"), BOOTSTRAP, 100));
    assertThat(apply(new CreateApiKey(key("late", false, "admin"), 10))).isEqualTo(rejected);
    assertThat(apply(new SetApiKeyGrants("billing", List.of(), List.of("*"), "admin", 100)))
        .isEqualTo(new SetApiKeyGrants.OutOfScope(PRODUCE));
    assertThat(machine.queries().catalogue().apiKeys())
        .extracting(ApiKeyRecord::id)
        .containsExactly("admin", "billing");
    assertThat(machine.queries().catalogue().isAuthenticationRequired()).isTrue();
  }

  /** A node that does not know yet that keys are required still accepts calls without one. */
  @Test
  void shouldRejectCommandsWithoutAKeyOnceKeysAreRequired() {
    apply(new CreateApiKey(BILLING, 10));
    apply(new RequireAuthentication(true, ""));

    CommandOutcome rejected = new CommandOutcome.CallerRevoked();
    assertThat(apply(new CreateApiKey(key("late", true, ""), 10))).isEqualTo(rejected);
    assertThat(apply(new SetApiKeyGrants("billing", List.of(PRODUCE), List.of("*"), "", 100)))
        .isEqualTo(rejected);
    assertThat(apply(new RevokeApiKey("billing", true, ""))).isEqualTo(rejected);
    assertThat(apply(new RequireAuthentication(false, ""))).isEqualTo(rejected);
    assertThat(machine.queries().catalogue().apiKeys()).containsExactly(BILLING);
    assertThat(machine.queries().catalogue().isAuthenticationRequired()).isTrue();
  }

  @Test
  void shouldDecideOnceWhoseLimitsAKeyShares() {
    apply(new CreateApiKey(key("scoped", false, ""), 10));
    grant("scoped", "orders.*");
    apply(new CreateApiKey(key("child", false, "scoped"), 10));
    grant("child", "orders.*");
    apply(new CreateApiKey(key("grandchild", false, "child"), 10));
    grant("scoped", "*");
    apply(new CreateApiKey(key("service", false, "scoped"), 10));
    apply(new RevokeApiKey("scoped", false, ""));

    assertThat(QueueStateMachine.recover(store, Long.MAX_VALUE).queries().catalogue().apiKeys())
        .extracting(ApiKeyRecord::id, ApiKeyRecord::clientId)
        .containsExactly(
            tuple("child", "scoped"), tuple("grandchild", "scoped"), tuple("service", "service"));
  }

  /** Otherwise, one admin could occupy the group thread, and with it all nodes. */
  @Test
  void shouldCheckEachGrantWithoutComparingItToAllPatterns() {
    long nanosWithOne = fastestCheck(1);
    long nanosWithMany = fastestCheck(1_000);

    assertThat(nanosWithMany).isLessThan(6 * nanosWithOne);
  }

  /** Returns the CPU time of an admin with many patterns to replace 1,000 permissions by others. */
  private long fastestCheck(int patternCount) {
    apply(new CreateApiKey(BILLING, KEYS_MAX));
    apply(new CreateApiKey(key("admin", false, ""), KEYS_MAX));
    // Only the last pattern matches.
    List<String> patterns =
        Stream.concat(names("admin", patternCount - 1).map(each -> each + ".*"), Stream.of("z.*"))
            .toList();
    apply(
        new SetApiKeyGrants(
            "admin",
            patterns.stream().map(each -> new Grant(Grant.Kind.ADMIN, each)).toList(),
            List.of("*"),
            "",
            KEYS_MAX));
    long fastest = Long.MAX_VALUE;
    for (int i = 0; i < 30; i++) {
      List<Grant> grants =
          names("z." + i, 1_000).map(each -> new Grant(Grant.Kind.CONSUME, each)).toList();
      long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
      assertThat(apply(new SetApiKeyGrants("billing", grants, patterns, "admin", KEYS_MAX)))
          .isEqualTo(new SetApiKeyGrants.GrantsSet());
      fastest =
          Math.min(fastest, ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before);
    }
    apply(new SetApiKeyGrants("billing", List.of(), List.of("*"), "", KEYS_MAX));
    return fastest;
  }

  @Test
  void shouldCountAKeyWithManyPermissionsAsSeveral() {
    apply(new CreateApiKey(BILLING, 10));
    List<Grant> many = grants(100, 100);
    assertThat(apply(new SetApiKeyGrants("billing", many, List.of("*"), "", 10)))
        .isEqualTo(new CreateApiKey.TooManyKeys());
    apply(new SetApiKeyGrants("billing", many.subList(0, 20), List.of("*"), "", 10));
    machine = QueueStateMachine.recover(store, Long.MAX_VALUE);

    assertThat(machine.queries().catalogue().apiKeys())
        .containsExactly(BILLING.withGrants(many.subList(0, 20)));
    assertThat(createUntilRejected("", 10)).isEqualTo(2);
    // What only takes less is always possible, even if the limit was lowered.
    assertThat(apply(new SetApiKeyGrants("billing", many.subList(0, 1), List.of("*"), "", 1)))
        .isEqualTo(new SetApiKeyGrants.GrantsSet());
    assertThat(createUntilRejected("", 10)).isEqualTo(2 + 7);
  }

  @Test
  void shouldLeaveKeysToOthersIfAnAdminOfSomeQueuesCreatesMany() {
    apply(new CreateApiKey(key("greedy", false, ""), 100));
    apply(new CreateApiKey(key("modest", false, ""), 100));
    grant("greedy", "a.*");
    grant("modest", "b.*");

    assertThat(createUntilRejected("greedy", 100)).isEqualTo(48);
    assertThat(createUntilRejected("modest", 100)).isEqualTo(24);
    assertThat(
            apply(
                new SetApiKeyGrants(
                    "greedy-0",
                    names("a", 10).map(each -> new Grant(Grant.Kind.CONSUME, each)).toList(),
                    List.of("a.*"),
                    "greedy",
                    100)))
        .isEqualTo(new CreateApiKey.TooManyKeys());
    assertThat(createUntilRejected("", 100)).isEqualTo(26);
  }

  /** Returns how many keys a creator has when it can create no more. */
  private int createUntilRejected(String creator, int keysMax) {
    int created = 0;
    while (apply(new CreateApiKey(key(creator + "-" + created, false, creator), keysMax))
        .equals(new CreateApiKey.Created())) {
      created++;
    }
    return created;
  }

  private static List<Grant> grants(int count, int length) {
    return names("a".repeat(length - 5), count)
        .map(each -> new Grant(Grant.Kind.CONSUME, each))
        .toList();
  }

  private static Stream<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> "%s.%04d".formatted(prefix, i));
  }

  private void grant(String key, String pattern) {
    apply(
        new SetApiKeyGrants(
            key, List.of(new Grant(Grant.Kind.ADMIN, pattern)), List.of("*"), "", 100));
  }

  private CommandOutcome apply(Command command) {
    index++;
    ApplyResult applied =
        machine.apply(new LogEntry(index, 1, new Proposal(1, index, index, List.of(command))));
    store.write(applied.mutations());
    return applied.outcomes().getFirst();
  }

  private static ApiKeyRecord key(String id, boolean isSuperadmin, String createdBy) {
    byte[] hash = new byte[ApiKeyRecord.HASH_BYTES];
    hash[0] = (byte) id.length();
    hash[31] = -1;
    return new ApiKeyRecord(
        id, "key " + id, Bytes.wrap(hash), 1_000, 0, isSuperadmin, List.of(), createdBy);
  }
}
