package dev.vez.domain.catalogue;

import dev.vez.domain.access.Grant;
import dev.vez.domain.access.Permissions;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.command.RevokeApiKey;
import dev.vez.domain.command.SetApiKeyGrants;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.AuthenticationRecord;
import dev.vez.domain.statemachine.ChangeSet;
import dev.vez.domain.statemachine.DigestSum;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The API keys, and whether nodes require one. */
final class ApiKeys {

  private final TreeMap<String, ApiKeyRecord> byId = new TreeMap<>();
  private final ApiKeyUsage usage = new ApiKeyUsage();
  private final ChangeSet changes;
  private boolean isRequired;

  ApiKeys(ChangeSet changes) {
    this.changes = changes;
  }

  void restore(ApiKeyRecord key) {
    byId.put(key.id(), key);
    usage.add(key);
  }

  void restoreRequired() {
    isRequired = true;
  }

  /** Returns a view, ordered by ID. */
  Collection<ApiKeyRecord> all() {
    return Collections.unmodifiableCollection(byId.values());
  }

  boolean isRequired() {
    return isRequired;
  }

  /**
   * Whether a command reached the log after its caller's key was revoked, or has no key although
   * keys are now required.
   */
  private boolean isRevoked(String callerId) {
    if (callerId.isEmpty()) {
      return isRequired;
    }
    return !callerId.equals(ApiKeyRecord.BOOTSTRAP_ID) && !byId.containsKey(callerId);
  }

  /**
   * Returns what the owner of a key may do now. A command can reach the log after the key of its
   * caller has lost a permission.
   */
  private Permissions permissionsOf(String callerId) {
    ApiKeyRecord caller = byId.get(callerId);
    return caller == null
        ? Permissions.SUPERADMIN // An operator with a bootstrap key, or a cluster without keys.
        : Permissions.of(caller.isSuperadmin(), caller.grants());
  }

  CreateApiKey.Outcome create(CreateApiKey command, long logTimeMicros, DigestSum sum) {
    ApiKeyRecord key = command.key().createdAt(logTimeMicros);
    if (byId.containsKey(key.id())) {
      return new CreateApiKey.Created();
    }
    if (isRevoked(key.createdBy())) {
      return new CommandOutcome.CallerRevoked();
    }
    Permissions caller = permissionsOf(key.createdBy());
    if (key.isSuperadmin() ? !caller.isSuperadmin() : !caller.isAdmin()) {
      return new CommandOutcome.CallerNotPermitted();
    }
    ApiKeyRecord creator = byId.get(key.createdBy());
    // Otherwise a queue admin could exhaust everyone's limits by creating many keys.
    ApiKeyRecord created =
        creator == null || caller.isGlobalAdmin() ? key : key.sharingLimitsOf(creator.clientId());
    if (usage.isExceededBy(created, null, command.keysMax(), caller.isGlobalAdmin())) {
      return new CreateApiKey.TooManyKeys();
    }
    changes.put(sum, created);
    byId.put(created.id(), created);
    usage.add(created);
    return new CreateApiKey.Created();
  }

  RevokeApiKey.Outcome revoke(RevokeApiKey command, DigestSum sum) {
    ApiKeyRecord key = byId.get(command.keyId());
    if (key == null) {
      return new CommandOutcome.ApiKeyNotFound();
    }
    if (isRevoked(command.callerId())) {
      return new CommandOutcome.CallerRevoked();
    }
    Permissions caller = permissionsOf(command.callerId());
    if (!caller.isGlobalAdmin()) {
      return new CommandOutcome.CallerNotPermitted();
    }
    if (key.isSuperadmin() && !(command.bySuperadmin() && caller.isSuperadmin())) {
      return new RevokeApiKey.SuperadminRequired();
    }
    changes.remove(sum, key);
    byId.remove(key.id());
    usage.remove(key);
    return new RevokeApiKey.Revoked();
  }

  SetApiKeyGrants.Outcome set(SetApiKeyGrants command, DigestSum sum) {
    if (isRevoked(command.callerId())) {
      return new CommandOutcome.CallerRevoked();
    }
    ApiKeyRecord key = byId.get(command.keyId());
    // The new grants are checked first, so that only those who may grant them learn whether the key
    // exists.
    Set<Grant> kept = new TreeSet<>(command.grants());
    Stream<Grant> removed =
        key == null ? Stream.empty() : key.grants().stream().filter(each -> !kept.contains(each));
    Permissions before = Permissions.ofAdmin(command.callerPatterns());
    Permissions now = permissionsOf(command.callerId());
    Optional<Grant> outside =
        Stream.concat(command.grants().stream(), removed)
            .filter(each -> !before.mayGrant(each) || !now.mayGrant(each))
            .findFirst();
    if (outside.isPresent()) {
      return new SetApiKeyGrants.OutOfScope(outside.get());
    }
    if (key == null) {
      return new CommandOutcome.ApiKeyNotFound();
    }
    if (!mayChange(key, byId.get(command.callerId()), now)) {
      return new SetApiKeyGrants.KeyOfOthers();
    }
    if (!key.tenant().isEmpty()
        && command.grants().stream().anyMatch(each -> each.kind() != Grant.Kind.PRODUCE)) {
      return new SetApiKeyGrants.OnlyProduce();
    }
    ApiKeyRecord changed = key.withGrants(command.grants());
    if (usage.isExceededBy(changed, key, command.keysMax(), now.isGlobalAdmin())) {
      return new CreateApiKey.TooManyKeys();
    }
    if (!changed.equals(key)) {
      changes.replace(sum, changes.hashOf(key), changed);
      byId.put(changed.id(), changed);
      usage.remove(key);
      usage.add(changed);
    }
    return new SetApiKeyGrants.GrantsSet();
  }

  /** A key without grants is in everybody's scope, so the scope does not protect it. */
  private static boolean mayChange(
      ApiKeyRecord key, @Nullable ApiKeyRecord caller, Permissions permissions) {
    if (key.isSuperadmin()) {
      return permissions.isSuperadmin();
    }
    return permissions.isGlobalAdmin()
        || !key.grants().isEmpty()
        || key.sharesLimitsOf().isEmpty()
        || (caller != null && caller.clientId().equals(key.clientId()));
  }

  CommandOutcome require(RequireAuthentication command, DigestSum sum) {
    if (isRevoked(command.callerId())) {
      return new CommandOutcome.CallerRevoked();
    }
    if (!permissionsOf(command.callerId()).isSuperadmin()) {
      return new CommandOutcome.CallerNotPermitted();
    }
    if (command.isRequired() != isRequired) {
      AuthenticationRecord record = new AuthenticationRecord();
      if (command.isRequired()) {
        changes.replace(sum, Digest.ZERO, record);
      } else {
        changes.remove(sum, record);
      }
      isRequired = command.isRequired();
    }
    return new CommandOutcome.Applied();
  }
}
