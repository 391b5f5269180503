package dev.vez.systemtests.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Rotation;
import dev.vez.systemtests.harness.Clients;
import dev.vez.systemtests.harness.WorkFolder;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills at any time lose no messages, bring none back and break no lease.
 *
 * <p>{@code -Dvez.crash.seed=N} repeats the choices of a run, but not the timing. {@code
 * -Dvez.crash.rounds=N} and {@code -Dvez.crash.longRounds=N} set the number of kills. The clients
 * of the short test depend on the commit; see {@link Rotation}.
 */
@Tag("crash")
@Tag("long")
class CrashIT {

  private static final int ROUNDS = Integer.getInteger("vez.crash.rounds", 6);
  private static final int LONG_ROUNDS = Integer.getInteger("vez.crash.longRounds", 500);

  /** Kills between two drains, which limits the size of the history. */
  private static final int ROUNDS_PER_DRAIN = 25;

  @Test
  void shouldKeepItsPromisesThroughKills() {
    campaign("crash", Rotation.choose(List.of(Clients.JAVA, Clients.JAVA, Clients.FILA)), ROUNDS);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void shouldKeepItsPromisesThroughManyKills(Clients clients) {
    int thirds = clients == Clients.JAVA ? 2 : 1;
    campaign(
        "crash-long-" + clients.name().toLowerCase(Locale.ROOT),
        clients,
        Math.ceilDiv(LONG_ROUNDS * thirds, 3));
  }

  private static void campaign(String name, Clients clients, int rounds) {
    long seed = Long.getLong("vez.crash.seed", ThreadLocalRandom.current().nextLong());
    System.out.println(name + ": " + rounds + " rounds, -Dvez.crash.seed=" + seed);
    try (WorkFolder folder = WorkFolder.named(name)) {
      CrashCampaign campaign = new CrashCampaign(folder.path(), seed);
      campaign.begin();
      for (int left = rounds; left > 0; left -= ROUNDS_PER_DRAIN) {
        campaign.run(clients, Math.min(left, ROUNDS_PER_DRAIN));
        System.out.println(name + ": " + campaign.figures());
      }
      assertThat(campaign.figures().judged())
          .allSatisfy((checker, n) -> assertThat(n).isPositive());
      folder.passed();
    }
  }
}
