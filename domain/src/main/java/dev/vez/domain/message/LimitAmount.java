package dev.vez.domain.message;

import java.util.List;

/**
 * An amount of one shared limit, in its own unit: calls, tokens of a language model, bytes.
 *
 * @param sharedLimit the key, not empty
 * @param amount 0 to {@link #MAX}
 */
public record LimitAmount(String sharedLimit, long amount) {

  /** Maximum amount of one message: 1,000,000,000. */
  public static final int MAX = 1_000_000_000;

  public LimitAmount {
    if (sharedLimit.isEmpty()) {
      throw new IllegalArgumentException("Expected a shared limit, but got an empty one");
    }
    if (amount < 0 || amount > MAX) {
      throw new IllegalArgumentException(
          "Expected an amount from 0 to " + MAX + ", but got " + amount);
    }
  }

  /**
   * Returns the amounts that a message takes from its limits, or an empty list if all are 1.
   *
   * @throws IllegalArgumentException if there are amounts, but not one from 1 to {@link #MAX} for
   *     each shared limit
   */
  static List<Integer> checked(List<String> sharedLimits, List<Integer> amounts) {
    if (!amounts.isEmpty() && amounts.size() != sharedLimits.size()) {
      throw new IllegalArgumentException(
          "Expected an amount for each of "
              + sharedLimits.size()
              + " shared limits, but got "
              + amounts.size());
    }
    boolean areAllOne = true;
    for (int amount : amounts) {
      if (amount < 1 || amount > MAX) {
        throw new IllegalArgumentException(
            "Expected an amount from 1 to " + MAX + ", but got " + amount);
      }
      areAllOne &= amount == 1;
    }
    return areAllOne ? List.of() : List.copyOf(amounts);
  }
}
