package dev.vez.systemtests.harness;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * Creates payloads that identify their message and reveal missing or changed bytes. All bytes are
 * derived from the run, the number of the message and the size.
 */
public final class Payloads {

  /** Returned instead of a number for a payload that is not from this run. */
  public static final long NONE = -1;

  private static final int HEAD_BYTES = 2 * Long.BYTES;
  private static final int SMALL_BYTES = 512;
  private static final int LARGE_BYTES = 48 * 1024;
  private static final int LARGE_ONE_IN = 64;

  private final long run;

  /**
   * @param run distinguishes the payloads of this run from those of others
   */
  public Payloads(long run) {
    this.run = run;
  }

  /** A payload of some hundred bytes. */
  public ByteString small(long message) {
    return of(message, random(message).nextInt(HEAD_BYTES, SMALL_BYTES));
  }

  /** A payload of mostly some hundred, sometimes some ten thousand bytes. */
  public ByteString mixed(long message) {
    SplittableRandom random = random(message);
    int limit = random.nextInt(LARGE_ONE_IN) == 0 ? LARGE_BYTES : SMALL_BYTES;
    return of(message, random.nextInt(HEAD_BYTES, limit));
  }

  /**
   * A payload of this size.
   *
   * @param bytes 16 or more
   */
  public ByteString of(long message, int bytes) {
    byte[] filler = new byte[bytes - HEAD_BYTES];
    new SplittableRandom(run ^ (message * 31 + bytes)).nextBytes(filler);
    return ByteString.copyFrom(
        ByteBuffer.allocate(bytes).putLong(run).putLong(message).put(filler).flip());
  }

  /** Returns the message number in a payload, or {@link #NONE}. */
  public long numberIn(ByteString payload) {
    if (payload.size() < HEAD_BYTES) {
      return NONE;
    }
    ByteBuffer head = payload.substring(0, HEAD_BYTES).asReadOnlyByteBuffer();
    return head.getLong() == run ? head.getLong() : NONE;
  }

  /** Whether all bytes match a payload created by this run. */
  public boolean isIntact(ByteString payload) {
    long number = numberIn(payload);
    return number != NONE && payload.equals(of(number, payload.size()));
  }

  private SplittableRandom random(long message) {
    return new SplittableRandom(run ^ ~message);
  }
}
