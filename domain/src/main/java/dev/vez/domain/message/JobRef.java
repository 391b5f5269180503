package dev.vez.domain.message;

import dev.vez.domain.id.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * How a caller names a job: by its unique key, by its ID, or by a text that could be either.
 *
 * @param uniqueKey including the tenant; empty for none
 * @param id used if no job has the key; null for none
 * @param owner the tenant with which a job must have been published to be found by {@code id};
 *     empty for any
 */
public record JobRef(String uniqueKey, @Nullable MessageId id, String owner) {

  /** Names the jobs with a unique key. */
  public static JobRef ofKey(String uniqueKey) {
    return new JobRef(uniqueKey, null, "");
  }

  /** Names one job of any tenant. */
  public static JobRef ofId(MessageId id) {
    return new JobRef("", id, "");
  }
}
