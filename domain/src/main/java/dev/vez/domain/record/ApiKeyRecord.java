package dev.vez.domain.record;

import dev.vez.domain.access.Grant;
import dev.vez.domain.message.Bytes;
import java.util.List;

/**
 * An API key. The token itself is never stored.
 *
 * @param id the key ID
 * @param name display name
 * @param tokenHash SHA-256 hash of the token, {@value #HASH_BYTES} bytes
 * @param createdAtMillis time of creation, in milliseconds since 1970
 * @param expiresAtMillis when the key expires, in milliseconds since 1970; 0 for never
 * @param isSuperadmin whether the key may do everything
 * @param grants what the key may do
 * @param createdBy ID of the key that created this one, {@link #BOOTSTRAP_ID} for a bootstrap key,
 *     or empty if no key was required
 * @param sharesLimitsOf ID of the key whose limits this one shares; empty for limits of its own
 * @param tenant the only tenant for which the key may publish; empty if the key is not bound
 * @param createdAtLogMillis log time of its creation in milliseconds, if the key expires; else 0
 */
public record ApiKeyRecord(
    String id,
    String name,
    Bytes tokenHash,
    long createdAtMillis,
    long expiresAtMillis,
    boolean isSuperadmin,
    List<Grant> grants,
    String createdBy,
    String sharesLimitsOf,
    String tenant,
    long createdAtLogMillis)
    implements StateRecord {

  /** The ID of the bootstrap keys, which are not in the catalogue. */
  public static final String BOOTSTRAP_ID = "bootstrap";

  /** Size of a hash. */
  public static final int HASH_BYTES = 32;

  public ApiKeyRecord {
    grants = List.copyOf(grants);
    if (tokenHash.size() != HASH_BYTES) {
      throw new IllegalArgumentException(
          "Expected a hash of " + HASH_BYTES + " bytes, but got " + tokenHash.size());
    }
  }

  /** Creates an unbound key with limits of its own. */
  public ApiKeyRecord(
      String id,
      String name,
      Bytes tokenHash,
      long createdAtMillis,
      long expiresAtMillis,
      boolean isSuperadmin,
      List<Grant> grants,
      String createdBy) {
    this(
        id,
        name,
        tokenHash,
        createdAtMillis,
        expiresAtMillis,
        isSuperadmin,
        grants,
        createdBy,
        /* sharesLimitsOf= */ "",
        /* tenant= */ "",
        /* createdAtLogMillis= */ 0);
  }

  /** Returns the ID of the client that this key belongs to: its own ID, or another key's. */
  public String clientId() {
    return sharesLimitsOf.isEmpty() ? id : sharesLimitsOf;
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfApiKey(id);
  }

  /**
   * Whether the key has expired: the wall clock has reached its expiry, or its lifetime has elapsed
   * in log time. So setting the wall clock back does not extend the lifetime of a key.
   */
  public boolean isExpired(long wallMillis, long logTimeMicros) {
    return expiresAtMillis != 0
        && (wallMillis >= expiresAtMillis
            || logTimeMicros / 1_000 - createdAtLogMillis >= expiresAtMillis - createdAtMillis);
  }

  /** Returns a copy stamped with the log time of its creation. */
  public ApiKeyRecord createdAt(long logTimeMicros) {
    return new ApiKeyRecord(
        id,
        name,
        tokenHash,
        createdAtMillis,
        expiresAtMillis,
        isSuperadmin,
        grants,
        createdBy,
        sharesLimitsOf,
        tenant,
        expiresAtMillis == 0 ? 0 : logTimeMicros / 1_000);
  }

  /** Returns this key with other grants. */
  public ApiKeyRecord withGrants(List<Grant> newGrants) {
    return new ApiKeyRecord(
        id,
        name,
        tokenHash,
        createdAtMillis,
        expiresAtMillis,
        isSuperadmin,
        newGrants,
        createdBy,
        sharesLimitsOf,
        tenant,
        createdAtLogMillis);
  }

  /** Returns this key with the limits of another client. */
  public ApiKeyRecord sharingLimitsOf(String otherClientId) {
    return new ApiKeyRecord(
        id,
        name,
        tokenHash,
        createdAtMillis,
        expiresAtMillis,
        isSuperadmin,
        grants,
        createdBy,
        otherClientId,
        tenant,
        createdAtLogMillis);
  }
}
