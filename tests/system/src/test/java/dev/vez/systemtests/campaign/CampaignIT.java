package dev.vez.systemtests.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Clients;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Faults in nodes and their network never lose accepted messages, bring back settled ones or make
 * live leases overlap, and the cluster recovers.
 *
 * <p>{@code -Dvez.campaign.seed=N} repeats the choices of a run, but not the timing. Each nightly
 * campaign injects every fault once; {@code -Dvez.campaign.minutes=N} lets it go on for longer.
 */
@EnabledOnOs(OS.LINUX)
class CampaignIT {

  private static final Duration MINIMUM =
      Duration.ofMinutes(Integer.getInteger("vez.campaign.minutes", 0));

  private static final long SEED =
      Long.getLong("vez.campaign.seed", ThreadLocalRandom.current().nextLong());

  /** Rounds in which the order could not be checked, because leaders changed during the drain. */
  private static final int UNJUDGED_ROUNDS_MAX = 3;

  @RegisterExtension final Brokers brokers = new Brokers();

  /** One fault of each class: a crash, a partition and a pause. */
  @Test
  @Tag("ci")
  void shouldKeepItsPromisesWhenTheLeaderFails() {
    List<Fault> faults = List.of(Fault.KILL_LEADER, Fault.ISOLATE_LEADER, Fault.PAUSE_LEADER);
    campaign(
        "jraft",
        /* hasGroups= */ false,
        Pace.QUICK,
        faults,
        campaign -> runUntilJudged(campaign, Clients.JAVA, faults.size()));
  }

  /** All nodes lose their unsynced writes while groups are moved, created and deleted. */
  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("crashes")
  void shouldSurvivePowerFailuresWhileGroupsChange(String consensus) {
    campaign(
        consensus,
        /* hasGroups= */ true,
        Pace.QUICK,
        Fault.OF_GROUPS,
        campaign -> {
          campaign.enablePowerFailures();
          runUntilJudged(campaign, Clients.JAVA, Fault.OF_GROUPS.size());
        });
  }

  @ParameterizedTest
  @EnumSource
  @Tag("campaigns-jraft")
  void shouldSurviveEveryFaultWithJraft(Clients clients) {
    injectEveryFault("jraft", clients, /* hasGroups= */ false);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("campaigns-ratis")
  void shouldSurviveEveryFaultWithRatis(Clients clients) {
    injectEveryFault("ratis", clients, /* hasGroups= */ false);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("groups-jraft")
  void shouldSurviveEveryFaultWithJraftAndGroups(Clients clients) {
    injectEveryFault("jraft", clients, /* hasGroups= */ true);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("groups-ratis")
  void shouldSurviveEveryFaultWithRatisAndGroups(Clients clients) {
    injectEveryFault("ratis", clients, /* hasGroups= */ true);
  }

  private static void runUntilJudged(Campaign campaign, Clients clients, int faults) {
    campaign.begin();
    campaign.run(clients, faults);
    for (int i = 0; i < UNJUDGED_ROUNDS_MAX && !campaign.figures().isAllJudged(); i++) {
      campaign.run(clients, 1);
    }
  }

  private void injectEveryFault(String consensus, Clients clients, boolean hasGroups) {
    List<Fault> all = Fault.all(hasGroups);
    long end = System.nanoTime() + MINIMUM.toNanos();
    campaign(
        consensus,
        hasGroups,
        Pace.FULL,
        all,
        campaign -> {
          campaign.begin();
          do {
            campaign.run(clients, all.size() / 2);
          } while (System.nanoTime() - end < 0 || !campaign.figures().faults().containsAll(all));
        });
  }

  private void campaign(
      String consensus,
      boolean hasGroups,
      Pace pace,
      List<Fault> faults,
      Consumer<Campaign> rounds) {
    System.out.println("-Dvez.campaign.seed=" + SEED);
    Campaign campaign = new Campaign(brokers, consensus, hasGroups, pace, SEED, faults);

    rounds.accept(campaign);

    CampaignFigures figures = campaign.figures();
    System.out.println(figures);
    assertThat(figures.faults()).containsAll(faults);
    assertThat(figures.isAllJudged()).as("judged %s", figures.judged()).isTrue();
  }
}
