package dev.vez.simulation.world;

import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.MessageMetadata;
import java.util.ArrayList;
import java.util.List;

/** Reads what a message takes from its limits. */
public final class Amounts {

  private Amounts() {}

  /** Returns the shared limits of a message in order, each with its amount. */
  public static List<LimitAmount> of(MessageMetadata message) {
    List<String> names = message.sharedLimits();
    if (names.isEmpty()) {
      return List.of();
    }
    List<LimitAmount> amounts = new ArrayList<>(names.size());
    for (int i = 0; i < names.size(); i++) {
      amounts.add(new LimitAmount(names.get(i), message.amount(i)));
    }
    return amounts;
  }
}
