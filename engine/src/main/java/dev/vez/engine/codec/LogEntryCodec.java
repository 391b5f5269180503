package dev.vez.engine.codec;

import dev.vez.domain.codec.CommandCodec;
import dev.vez.domain.codec.RecordFormatException;
import dev.vez.domain.command.Command;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.statemachine.Proposal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Encodes and decodes log entries. An entry contains the format (1 byte), the expected term, the
 * sequence and the log time (8 bytes each), and the commands, which {@link CommandCodec} encodes.
 */
public final class LogEntryCodec {

  /** The only format so far. */
  private static final byte FORMAT = 1;

  private static final int HEADER_BYTES = 1 + 3 * Long.BYTES;

  private LogEntryCodec() {}

  /** Encodes a proposal into a new array. */
  public static byte[] encode(Proposal proposal) {
    byte[] entry = CommandCodec.encode(proposal.commands(), HEADER_BYTES);
    ByteBuffer.wrap(entry)
        .put(FORMAT)
        .putLong(proposal.expectedTerm())
        .putLong(proposal.sequence())
        .putLong(proposal.logTimeMicros());
    return entry;
  }

  /**
   * Decodes an entry. The payloads share the array, so the caller must not change it afterwards.
   *
   * @throws IllegalStateException if this version does not know the format or a command of the
   *     entry. Such an entry must not be skipped.
   */
  public static Proposal decode(byte[] bytes) {
    if (bytes.length < HEADER_BYTES || bytes[0] != FORMAT) {
      throw new IllegalStateException(
          "Expected a log entry of format "
              + FORMAT
              + ", but got "
              + (bytes.length == 0 ? "an empty one" : "format " + bytes[0]));
    }
    ByteBuffer entry = ByteBuffer.wrap(bytes, 1, HEADER_BYTES - 1);
    try {
      return new Proposal(
          entry.getLong(),
          entry.getLong(),
          entry.getLong(),
          CommandCodec.decode(Bytes.wrap(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES)));
    } catch (RecordFormatException unknown) {
      throw new IllegalStateException("Cannot decode a log entry", unknown);
    }
  }

  /** Encodes a single command, to send it to another node. */
  public static Bytes encodeCommand(Command command) {
    return Bytes.wrap(CommandCodec.encode(List.of(command), 0));
  }

  /**
   * Decodes a command from another node.
   *
   * @throws IllegalArgumentException if this version does not know the command
   */
  public static Command decodeCommand(Bytes bytes) {
    try {
      return CommandCodec.decode(bytes).getFirst();
    } catch (RecordFormatException | NoSuchElementException unknown) {
      throw new IllegalArgumentException("This version does not support the command", unknown);
    }
  }
}
