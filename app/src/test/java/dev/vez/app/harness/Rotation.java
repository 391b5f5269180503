package dev.vez.app.harness;

import dev.vez.engine.BuildVersion;
import java.util.List;

/**
 * Chooses the variant of a slow test that runs for this commit. {@code -Dvez.rotation=N} repeats a
 * choice. The nightly tests run all variants.
 */
public final class Rotation {

  private static final int TURN =
      Integer.getInteger("vez.rotation", Math.floorMod(BuildVersion.text().hashCode(), 3_600));

  private Rotation() {}

  /** Returns and prints the variant whose turn it is. */
  public static <T> T choose(List<T> variants) {
    T chosen = variants.get(Math.floorMod(TURN, variants.size()));
    System.out.println("Running " + chosen + ", -Dvez.rotation=" + TURN);
    return chosen;
  }
}
