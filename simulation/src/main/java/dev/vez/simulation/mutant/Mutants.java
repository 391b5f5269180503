package dev.vez.simulation.mutant;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All mutants. */
public final class Mutants {

  private Mutants() {}

  /** Returns all mutants in a fixed order. */
  public static List<Mutant> all() {
    return Stream.of(
            MessagingMutants.all(), EntryMutants.all(), StoreMutants.all(), NodeMutants.all())
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns the mutant with this name.
   *
   * @throws IllegalArgumentException if there is none; the message lists the existing names
   */
  public static Mutant named(String name) {
    List<Mutant> all = all();
    return all.stream()
        .filter(mutant -> mutant.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "Unknown mutant "
                        + name
                        + "; choose one of "
                        + all.stream().map(Mutant::name).collect(Collectors.joining(", "))));
  }
}
