package dev.vez.ports.delivery;

import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import org.jspecify.annotations.Nullable;

/**
 * The options that a producer or a script requests, not yet validated. The engine resolves them to
 * a {@link Publication}. An unset delay or time to live takes the default; an explicit 0 does not.
 *
 * @param delayMillis as in {@link Publication.Message}, or {@link #UNSET}
 * @param ttlMillis as in {@link Publication.Message}, or {@link #UNSET}
 * @param uniqueKey at most {@link #UNIQUE_KEY_BYTES_MAX} bytes; empty for none
 * @param maxDelayMillis as in {@link Publication.Message}
 * @param keepMillis as in {@link Publication.Message}
 * @param recurrence makes the message a schedule, or null
 * @param batch the batch of jobs that the message joins, or null
 * @param batchTimeoutMillis if positive, makes the message a {@link Publication.FollowUp}
 * @param onConflict what happens if the unique key is held; null for a value that this version does
 *     not know
 * @param wantsHandle whether the message can be found by its ID even without a key or a kept
 *     outcome
 * @param unsupported the error for an option that only a newer broker knows, or null
 */
public record PublishOptions(
    long delayMillis,
    long ttlMillis,
    String uniqueKey,
    long maxDelayMillis,
    long keepMillis,
    @Nullable Recurrence recurrence,
    @Nullable BatchKey batch,
    long batchTimeoutMillis,
    @Nullable OnConflict onConflict,
    boolean wantsHandle,
    @Nullable String unsupported) {

  /** Leaves a duration to the script or the queue. */
  public static final long UNSET = -1;

  /** Maximum length of a unique key in bytes of UTF-8. */
  public static final int UNIQUE_KEY_BYTES_MAX = 128;

  /** No option is set. */
  public static final PublishOptions NONE = new PublishOptions(UNSET, UNSET, "", 0);

  /** Creates the options that a script can choose. The unique key of a script replaces. */
  public PublishOptions(long delayMillis, long ttlMillis, String uniqueKey, long maxDelayMillis) {
    this(
        delayMillis,
        ttlMillis,
        uniqueKey,
        maxDelayMillis,
        0,
        null,
        null,
        0,
        uniqueKey.isEmpty() ? OnConflict.FAIL : OnConflict.REPLACE_ANY_TYPE,
        /* wantsHandle= */ false,
        /* unsupported= */ null);
  }

  public PublishOptions withBatch(@Nullable BatchKey joined, long timeout) {
    return new PublishOptions(
        delayMillis,
        ttlMillis,
        uniqueKey,
        maxDelayMillis,
        keepMillis,
        recurrence,
        joined,
        timeout,
        onConflict,
        wantsHandle,
        unsupported);
  }

  /** Whether the message can be found by its ID. */
  public boolean isTracked() {
    return wantsHandle || !uniqueKey.isEmpty() || keepMillis > 0;
  }

  /** Returns a copy that takes the unset options from {@code other}. */
  public PublishOptions orElse(PublishOptions other) {
    return other.equals(NONE)
        ? this
        : new PublishOptions(
            delayMillis == UNSET ? other.delayMillis : delayMillis,
            ttlMillis == UNSET ? other.ttlMillis : ttlMillis,
            uniqueKey.isEmpty() ? other.uniqueKey : uniqueKey,
            maxDelayMillis == 0 ? other.maxDelayMillis : maxDelayMillis,
            keepMillis,
            recurrence,
            batch,
            batchTimeoutMillis,
            uniqueKey.isEmpty() ? other.onConflict : onConflict,
            wantsHandle,
            unsupported);
  }

  public PublishOptions with(long keep, @Nullable Recurrence rule) {
    return new PublishOptions(
        delayMillis,
        ttlMillis,
        uniqueKey,
        maxDelayMillis,
        keep,
        rule,
        batch,
        batchTimeoutMillis,
        onConflict,
        wantsHandle,
        unsupported);
  }

  public PublishOptions withKey(String key, OnConflict rule) {
    return new PublishOptions(
        delayMillis,
        ttlMillis,
        key,
        maxDelayMillis,
        keepMillis,
        recurrence,
        batch,
        batchTimeoutMillis,
        rule,
        wantsHandle,
        unsupported);
  }
}
