package dev.vez.systemtests.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Clients;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills at any time lose no messages, bring none back and break no lease.
 *
 * <p>{@code -Dvez.crash.seed=N} repeats the choices of a run, but not the timing. {@code
 * -Dvez.crash.rounds=N} sets the number of kills of the nightly test.
 */
class CrashIT {

  private static final int ROUNDS = Integer.getInteger("vez.crash.rounds", 50);

  /** Kills between two drains, which limits the size of the history. */
  private static final int ROUNDS_PER_DRAIN = 25;

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  @Tag("ci")
  void shouldKeepItsPromisesThroughKills() {
    campaign(Clients.JAVA, 6);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("crashes")
  void shouldKeepItsPromisesThroughManyKills(Clients clients) {
    campaign(clients, ROUNDS);
  }

  private void campaign(Clients clients, int rounds) {
    long seed = Long.getLong("vez.crash.seed", ThreadLocalRandom.current().nextLong());
    System.out.println(rounds + " rounds, -Dvez.crash.seed=" + seed);
    CrashCampaign campaign = new CrashCampaign(brokers, seed);
    campaign.begin();
    for (int left = rounds; left > 0; left -= ROUNDS_PER_DRAIN) {
      campaign.run(clients, Math.min(left, ROUNDS_PER_DRAIN));
      System.out.println(campaign.figures());
    }
    assertThat(campaign.figures().judged()).allSatisfy((checker, n) -> assertThat(n).isPositive());
  }
}
