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
            EntryMutants.all(),
            StoreMutants.all(),
            ReplicationMutants.all(),
            EdgeMutants.all(),
            ThrottleMutants.all(),
            ConcurrencyMutants.all(),
            SchedulingMutants.all(),
            FailureMutants.all(),
            VerdictMutants.all(),
            DeadLetterMutants.all(),
            FairnessMutants.all(),
            IdempotencyMutants.all(),
            TimingMutants.all(),
            ClockMutants.all(),
            ConflictMutants.all(),
            BatchMutants.all(),
            ScheduleMutants.all(),
            RepairMutants.all(),
            TenantMutants.all(),
            AccessMutants.all(),
            MaintenanceMutants.all(),
            StopMutants.all(),
            LaneMutants.all(),
            SettingsMutants.all(),
            FastPathMutants.all(),
            GroupMutants.all())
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
