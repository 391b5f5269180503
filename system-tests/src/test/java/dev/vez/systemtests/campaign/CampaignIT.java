package dev.vez.systemtests.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Rotation;
import dev.vez.systemtests.harness.Clients;
import dev.vez.systemtests.harness.WorkFolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

/**
 * Faults in nodes and their network never lose accepted messages, bring back settled ones or make
 * live leases overlap, and the cluster recovers.
 *
 * <p>{@code -Dvez.campaign.seed=N} repeats the choices of a run, but not the timing. {@code
 * -Dvez.campaign.minutes=N} sets the duration of the long test per consensus library. The library
 * and the clients of the short test depend on the commit; see {@link Rotation}.
 */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
class CampaignIT {

  private static final Duration LONG =
      Duration.ofMinutes(Integer.getInteger("vez.campaign.minutes", 30));

  private static final long SEED =
      Long.getLong("vez.campaign.seed", ThreadLocalRandom.current().nextLong());

  /** Rounds in which the order could not be checked, because leaders changed during the drain. */
  private static final int UNJUDGED_ROUNDS_MAX = 3;

  /** Faults in the short test. */
  private static final int FAULTS = Integer.getInteger("vez.campaign.faults", 3);

  private record Variant(String consensus, Clients clients) {}

  /** Uses {@code fila.v1} in other rotations than {@code CrashIT}. */
  private static final List<Variant> ROTATION =
      List.of(
          new Variant("jraft", Clients.FILA),
          new Variant("ratis", Clients.JAVA),
          new Variant("jraft", Clients.JAVA),
          new Variant("ratis", Clients.FILA),
          new Variant("jraft", Clients.JAVA),
          new Variant("jraft", Clients.JAVA));

  /** Injects a few faults, chosen at random. */
  @Test
  @Tag("long")
  void shouldKeepItsPromisesWhateverHappens() {
    Variant variant = Rotation.choose(ROTATION);
    Random random = new Random(SEED);
    List<Fault> all = new ArrayList<>(Fault.all(false));
    Collections.shuffle(all, random);
    List<Fault> faults = all.subList(0, FAULTS);
    runBriefly(variant, /* hasGroups= */ false, faults);
  }

  /**
   * Kills all nodes while groups change. Has three variants, so that every eighth build reaches all
   * of them.
   */
  @Test
  @Tag("long")
  @Tag("rotation-2")
  void shouldKeepItsPromisesWhileGroupsChange() {
    runBriefly(Rotation.choose(ROTATION.subList(0, 3)), /* hasGroups= */ true, Fault.OF_GROUPS);
  }

  /** All nodes lose their unsynced writes while groups are moved, created and deleted. */
  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("soak")
  void shouldSurvivePowerFailuresWhileGroupsChange(String consensus) {
    campaign(
        "campaign-power-" + consensus,
        consensus,
        /* hasGroups= */ true,
        Pace.QUICK,
        Fault.OF_GROUPS,
        campaign -> {
          campaign.enablePowerFailures();
          runUntilJudged(campaign, Clients.JAVA, Fault.OF_GROUPS.size());
        });
  }

  private static void runBriefly(Variant variant, boolean hasGroups, List<Fault> faults) {
    campaign(
        (hasGroups ? "campaign-groups-" : "campaign-") + variant.consensus(),
        variant.consensus(),
        hasGroups,
        Pace.QUICK,
        faults,
        campaign -> runUntilJudged(campaign, variant.clients(), faults.size()));
  }

  private static void runUntilJudged(Campaign campaign, Clients clients, int faults) {
    campaign.begin();
    campaign.run(clients, faults);
    for (int i = 0; i < UNJUDGED_ROUNDS_MAX && !campaign.figures().isAllJudged(); i++) {
      campaign.run(clients, 1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ratis,JAVA,false",
    "jraft,JAVA,false",
    "ratis,FILA,false",
    "jraft,FILA,false",
    "ratis,JAVA,true",
    "jraft,JAVA,true",
    "ratis,FILA,true",
    "jraft,FILA,true"
  })
  @Tag("soak")
  void shouldKeepItsPromisesForLong(String consensus, Clients clients, boolean hasGroups) {
    List<Fault> all = Fault.all(hasGroups);
    int sixths = clients == Clients.JAVA ? 2 : 1;
    long end = System.nanoTime() + LONG.toNanos() / 6 * sixths;
    campaign(
        "campaign-long-"
            + consensus
            + "-"
            + clients.name().toLowerCase(Locale.ROOT)
            + (hasGroups ? "-groups" : ""),
        consensus,
        hasGroups,
        Pace.FULL,
        all,
        campaign -> {
          campaign.begin();
          do {
            campaign.run(clients, all.size() / 2);
            System.out.println(campaign.figures());
          } while (System.nanoTime() - end < 0 || !campaign.figures().faults().containsAll(all));
        });
  }

  private static void campaign(
      String name,
      String consensus,
      boolean hasGroups,
      Pace pace,
      List<Fault> faults,
      Consumer<Campaign> rounds) {
    System.out.println(name + ": -Dvez.campaign.seed=" + SEED);
    try (WorkFolder folder = WorkFolder.named(name);
        Campaign campaign = new Campaign(folder.path(), consensus, hasGroups, pace, SEED, faults)) {
      rounds.accept(campaign);
      CampaignFigures figures = campaign.figures();
      System.out.println(name + ": " + figures);
      assertThat(figures.faults()).containsAll(faults);
      assertThat(figures.isAllJudged()).as("judged %s", figures.judged()).isTrue();
      folder.passed();
    } catch (TestAbortedException skipped) {
      throw skipped;
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "%s failed with -Dvez.campaign.seed=%d; logs and history are in %s: %s"
              .formatted(name, SEED, WorkFolder.pathOf(name), failure.getMessage()),
          failure);
    }
  }
}
