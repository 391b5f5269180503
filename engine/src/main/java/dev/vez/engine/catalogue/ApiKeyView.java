package dev.vez.engine.catalogue;

import dev.vez.domain.access.Permissions;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.AuthenticationRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The API keys, readable by any thread. A lookup is O(1), and compares hashes in constant time. */
public final class ApiKeyView {

  /** An API key. The object stays the same while the key exists, and shows its current state. */
  public static final class Key {

    private volatile ApiKeyRecord record;
    private volatile Permissions permissions;
    private volatile boolean isRevoked;

    private Key(ApiKeyRecord record) {
      this.record = record;
      this.permissions = Permissions.of(record.isSuperadmin(), record.grants());
    }

    private void update(ApiKeyRecord changed) {
      record = changed;
      permissions = Permissions.of(changed.isSuperadmin(), changed.grants());
    }

    private void revoke() {
      isRevoked = true;
      permissions = Permissions.NONE;
    }

    /** The latest record, even if the key is revoked. */
    public ApiKeyRecord record() {
      return record;
    }

    /** What the key allows; nothing if it is revoked. */
    public Permissions permissions() {
      return permissions;
    }

    /** Whether the key no longer exists. */
    public boolean isRevoked() {
      return isRevoked;
    }
  }

  /** First half of a hash, which is enough to distinguish random tokens. */
  private record Head(long high, long low) {

    static Head of(byte[] hash) {
      ByteBuffer bytes = ByteBuffer.wrap(hash);
      return new Head(bytes.getLong(), bytes.getLong());
    }
  }

  private final Map<Head, Key> byHash = new ConcurrentHashMap<>();
  private final Map<String, Key> byId = new ConcurrentHashMap<>();
  private volatile boolean isRequired;
  private volatile long logTimeMicros;
  private volatile Runnable listener = () -> {};

  ApiKeyView() {}

  /** Returns the key with this SHA-256 hash of its token, null if there is none. */
  public @Nullable Key find(byte[] tokenHash) {
    Key key = byHash.get(Head.of(tokenHash));
    return key != null && MessageDigest.isEqual(key.record().tokenHash().toByteArray(), tokenHash)
        ? key
        : null;
  }

  /** Returns the key with this ID, null if there is none. */
  public @Nullable Key find(String id) {
    return byId.get(id);
  }

  /** Returns all keys, ordered by ID and so by time of creation. */
  public List<ApiKeyRecord> all() {
    return byId.values().stream()
        .map(Key::record)
        .sorted(Comparator.comparing(ApiKeyRecord::id))
        .toList();
  }

  /** Whether every node requires an API key. */
  public boolean isRequired() {
    return isRequired;
  }

  /** Log time of the last entry in microseconds since 1970. Never decreases. */
  public long logTimeMicros() {
    return logTimeMicros;
  }

  /** Called with the log time of each entry. */
  public void advance(long newLogTimeMicros) {
    logTimeMicros = newLogTimeMicros;
  }

  /** Sets the listener that is called after each change. There is only one. */
  public void onChange(Runnable newListener) {
    listener = newListener;
  }

  /** Replaces the whole content. Like {@link #publish}, must not be called concurrently. */
  void replace(Collection<ApiKeyRecord> records, boolean isNowRequired) {
    Set<String> ids = records.stream().map(ApiKeyRecord::id).collect(Collectors.toSet());
    List.copyOf(byId.keySet()).stream().filter(id -> !ids.contains(id)).forEach(this::remove);
    records.forEach(this::put);
    isRequired = isNowRequired;
    listener.run();
  }

  /** Applies the changes of a log entry. Must be called in log order, and not concurrently. */
  void publish(List<Mutation> mutations) {
    boolean isChanged = false;
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(ApiKeyRecord record, _) -> {
          put(record);
          isChanged = true;
        }
        case Mutation.Remove(RecordKey.OfApiKey(var id)) -> {
          remove(id);
          isChanged = true;
        }
        case Mutation.Put(AuthenticationRecord _, _) -> {
          isRequired = true;
          isChanged = true;
        }
        case Mutation.Remove(RecordKey.OfAuthentication()) -> {
          isRequired = false;
          isChanged = true;
        }
        case Mutation.Put _, Mutation.Remove _, Mutation.RemoveQueue _ -> {}
      }
    }
    if (isChanged) {
      listener.run();
    }
  }

  private void put(ApiKeyRecord record) {
    Key known = byId.get(record.id());
    if (known != null) {
      known.update(record);
      return;
    }
    Key added = new Key(record);
    byId.put(record.id(), added);
    byHash.put(Head.of(record.tokenHash().toByteArray()), added);
  }

  private void remove(String id) {
    Key removed = byId.remove(id);
    if (removed != null) {
      byHash.remove(Head.of(removed.record().tokenHash().toByteArray()), removed);
      removed.revoke();
    }
  }
}
