package dev.vez.adapters.rocksdb.format;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.storage.AppliedPosition;
import java.nio.ByteBuffer;

/**
 * The header row of a store. Every write updates it.
 *
 * @param group ID of the group
 * @param position position of the last applied entry
 */
public record StoreHeader(int group, AppliedPosition position) {

  /** Version of the keys and column families. Rows have their own version. */
  public static final int FORMAT = 1;

  private static final int BODY_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

  /** A tag that no record type uses. */
  private static final byte[] KEY = {0};

  /** Size of the row's value. */
  public static final int VALUE_BYTES = BODY_BYTES + RowEnvelope.BYTES;

  /** The key of the header in {@link ColumnFamily#STATE}. */
  public static byte[] key() {
    return KEY.clone();
  }

  /** Writes the value of the row. */
  public void put(ByteBuffer value) {
    RowEnvelope.begin(value);
    value.putInt(FORMAT).putInt(group).putLong(position.index()).putLong(position.term());
    RowEnvelope.end(ByteBuffer.wrap(KEY), value);
  }

  /** Reads the value of the row. */
  public static StoreHeader read(byte[] value) throws DamagedRowException {
    Bytes body = RowEnvelope.open(KEY, value);
    var source = ByteBuffer.wrap(body.array(), body.offset(), body.size());
    if (body.size() != BODY_BYTES) {
      throw new DamagedRowException(
          "the header has " + body.size() + " bytes, expected " + BODY_BYTES);
    }
    int format = source.getInt();
    if (format != FORMAT) {
      throw new DamagedRowException(
          "the store has format " + format + ", but this node supports only " + FORMAT);
    }
    return new StoreHeader(
        source.getInt(), new AppliedPosition(source.getLong(), source.getLong()));
  }
}
