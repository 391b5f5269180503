package dev.vez.domain.record;

/**
 * The fence of a named group. A node may lead the group only if its copy of {@code default} has
 * reached the fence, so no leader accepts an API key whose revocation an earlier leader has seen.
 *
 * @param index a {@link DirectoryRecord#index}; never decreases
 * @param isClosed whether the group is being deleted, and so accepts no queues or settings
 */
public record FenceRecord(long index, boolean isClosed) implements StateRecord {

  /** Stands for the missing record of a new group, and of {@code default}. */
  public static final FenceRecord NONE = new FenceRecord(0, false);

  @Override
  public RecordKey key() {
    return new RecordKey.OfFence();
  }
}
