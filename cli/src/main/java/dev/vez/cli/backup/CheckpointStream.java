package dev.vez.cli.backup;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.CheckpointFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongFunction;

/** Reads a file of a checkpoint from the broker, chunk by chunk. */
final class CheckpointStream extends InputStream {

  private final CheckpointFile file;
  private final LongFunction<ByteString> broker;

  private InputStream part = InputStream.nullInputStream();
  private long offset;

  /**
   * Creates a stream that begins at the start of the file.
   *
   * @param broker returns the part of the file that begins at an offset
   */
  CheckpointStream(CheckpointFile file, LongFunction<ByteString> broker) {
    this.file = file;
    this.broker = broker;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] to, int start, int length) throws IOException {
    int count = part.read(to, start, length);
    if (count >= 0 || offset == file.getBytes()) {
      return count;
    }
    ByteString next = broker.apply(offset);
    if (next.isEmpty()) {
      throw new EOFException(
          "expected %d bytes of %s, but got %d".formatted(file.getBytes(), file.getName(), offset));
    }
    offset += next.size();
    part = next.newInput();
    return part.read(to, start, length);
  }
}
