package dev.vez.domain.queue.state;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.RequestedTenantParser;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.record.ErasureProgress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The group's erasure in progress, and which messages it concerns. */
public final class ActiveErasure {

  private final GroupState group;
  private @Nullable ErasureProgress current;
  private long readBytes;

  /** Log index at which the last erasure ended; 0 if there was none. */
  long endIndex;

  ActiveErasure(GroupState group) {
    this.group = group;
  }

  public @Nullable ErasureProgress current() {
    return current;
  }

  public void set(@Nullable ErasureProgress next) {
    current = next;
  }

  /** Notes that records were removed, including this many messages. */
  public void found(int messages) {
    current = Objects.requireNonNull(current).found(messages);
  }

  public void finish() {
    current = null;
    endIndex = group.entry.index();
  }

  /**
   * Whether a flow's messages must be checked before their delivery. For the flows of other tenants
   * this costs a read, so it is only done in the queue that the erasure has reached.
   */
  public boolean concerns(Flow flow) {
    ErasureProgress erasure = current;
    return erasure != null
        && (erasure.tenant().equals(flow.tenant) || erasure.at().queue().equals(flow.queue.id));
  }

  /** Whether the erased tenant is a row's tenant, or the one that its producer has requested. */
  public boolean owns(MessageQueue queue, String rowTenant, MessageMetadata row, RowKind kind) {
    String tenant = Objects.requireNonNull(current).tenant();
    Tracking tracking = row.traits().tracking();
    if (tenant.equals(rowTenant) || (tracking != null && tenant.equals(tracking.owner()))) {
      return true;
    } else if (kind.hasEnded()) {
      return false; // Its payload is a result, which a worker has chosen.
    }
    Bytes content = group.reader.readPayload(queue.id, row.published()).orElse(Bytes.EMPTY);
    readBytes += content.size();
    return tenant.equals(RequestedTenantParser.requestedTenant(content));
  }

  /** Returns the size of the payloads that {@link #owns} has read since the last reset. */
  public long readBytes() {
    return readBytes;
  }

  public void resetReadBytes() {
    readBytes = 0;
  }
}
