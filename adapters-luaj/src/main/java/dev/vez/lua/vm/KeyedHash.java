package dev.vez.lua.vm;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.SecureRandom;

/**
 * Hashes table keys with a random seed per process. Producers choose header names, and scripts
 * choose strings. If they could predict the hashes, they could fill a table with colliding keys, so
 * that each access would take time proportional to the size of the table.
 *
 * <p>Multiplies and folds 64-bit words, as wyhash does. Scripts cannot observe the hashes, because
 * tables iterate in insertion order.
 */
final class KeyedHash {

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final long SEED;
  private static final long FACTOR;

  static {
    SecureRandom random = new SecureRandom();
    SEED = random.nextLong();
    FACTOR = random.nextLong() | 1;
  }

  private KeyedHash() {}

  static int of(byte[] bytes) {
    long hash = SEED ^ bytes.length;
    int at = 0;
    for (; at + Long.BYTES <= bytes.length; at += Long.BYTES) {
      hash = fold(hash ^ (long) WORD.get(bytes, at));
    }
    long rest = 0;
    for (; at < bytes.length; at++) {
      rest = rest << Byte.SIZE | (bytes[at] & 0xff);
    }
    return Long.hashCode(fold(hash ^ rest));
  }

  static int of(double value) {
    // -0.0 and 0.0 are the same key
    return Long.hashCode(fold(SEED ^ Double.doubleToLongBits(value + 0.0)));
  }

  private static long fold(long word) {
    return word * FACTOR ^ Math.unsignedMultiplyHigh(word, FACTOR);
  }
}
