package dev.vez.ports.runtime;

import java.util.SplittableRandom;

/** Returns the same numbers for the same seed. Not thread-safe. */
public final class SeededRandomSource implements RandomSource {

  private final SplittableRandom random;

  public SeededRandomSource(long seed) {
    random = new SplittableRandom(seed);
  }

  @Override
  public long nextLong() {
    return random.nextLong();
  }
}
