package dev.vez.ports.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FairQuotaTest {

  /** Each of 10 clients can always use 100. */
  private final FairQuota<String> limit = new FairQuota<>("limits.x_max", "things", 1_000, 10);

  private final List<String> started = new ArrayList<>();

  @Test
  void shouldLeaveToOthersAsMuchAsAClientUses() {
    assertThat(takeAll("a")).isEqualTo(500);
    assertThat(takeAll("b")).isEqualTo(250);
    assertThat(takeAll("c")).isEqualTo(125);
  }

  @Test
  void shouldAlwaysGiveEachClientItsEqualShare() {
    limit.overdraw("greedy", 5_000);

    assertThat(takeAll("a")).isEqualTo(100);
    assertThat(takeAll("b")).isEqualTo(100);
  }

  @Test
  void shouldDivideTheShareOfAClientAmongItsParts() {
    long first = takeAll(FairQuota.partOf("a", "0"));
    long others = 0;
    for (int i = 1; i < 100; i++) {
      others += takeAll(FairQuota.partOf("a", Integer.toString(i)));
    }

    assertThat(first).isEqualTo(334);
    assertThat(first + others).isEqualTo(500);
    limit.release(FairQuota.partOf("a", "0"), first);
    assertThat(takeAll("a")).isEqualTo(first);
  }

  @Test
  void shouldGiveAgainWhatIsReleased() {
    long taken = takeAll("a");
    limit.release("a", taken);

    assertThat(takeAll("b")).isEqualTo(taken);
  }

  /** Otherwise, it could never be accepted. */
  @Test
  void shouldAcceptARequestThatIsLargerThanTheLimit() {
    assertThat(limit.take("a", 3_000)).isTrue();
    assertThat(limit.take("a", 1)).isFalse();
    assertThat(limit.take("b", 3_000)).isFalse();
  }

  @Test
  void shouldNeverBeExceededTwofold() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      Map<String, Integer> taken = new HashMap<>();
      for (int i = 0; i < 300; i++) {
        String client = "client " + random.nextInt(10);
        if (random.nextInt(4) == 0) {
          limit.release(client, taken.getOrDefault(client, 0));
          taken.remove(client);
        } else {
          int amount = random.nextInt(300);
          taken.merge(client, limit.take(client, amount) ? amount : 0, Integer::sum);
        }
        assertThat(taken.values().stream().mapToInt(each -> each).sum()).isLessThan(2_000);
      }
      taken.forEach(limit::release);
    }
  }

  @Test
  void shouldRunTasksInOrderWhenThereIsRoom() {
    limit.overdraw("a", 900);
    await("a", "first", 200);
    await("a", "second", 400);
    await("a", "forgotten", 1);
    await("a", "third", 200);
    assertThat(started).isEmpty();

    limit.release("a", 700);

    assertThat(started).as("400, 800, and then no more").containsExactly("first", "second");
    limit.release("a", 800);
    assertThat(started).containsExactly("first", "second", "third");
    assertThat(takeAll("a")).as("the third one is charged").isEqualTo(300);
  }

  @Test
  void shouldLetClientsTakeTurns() {
    limit.overdraw("other", 1_000);
    for (int i = 0; i < 3; i++) {
      await("a", "a" + i, 101);
      await("b", "b" + i, 101);
    }

    limit.release("other", 1_000);

    assertThat(started).containsExactly("a0", "b0", "a1", "b1", "a2", "b2");
  }

  @Test
  void shouldGiveALargeRequestATurnAmongSmallOnes() {
    limit.overdraw("busy", 1_000);
    await("large", "large", 400);
    assertThat(started).isEmpty();

    limit.release("busy", 10);

    assertThat(started).containsExactly("large");
  }

  /** A task may use up what the others have waited for. */
  @Test
  void shouldRunTasksUntilTheShareIsExceededAgain() {
    limit.overdraw("a", 1_100);
    for (int i = 0; i < 4; i++) {
      int number = i;
      limit.await(
          "a",
          0,
          () -> {
            started.add("" + number);
            limit.overdraw("a", 300);
          });
    }

    limit.release("a", 1_100);
    assertThat(started).containsExactly("0", "1");
    limit.release("a", 600);
    assertThat(started).containsExactly("0", "1", "2", "3");
  }

  private void await(String client, String name, long amount) {
    Runnable task = () -> started.add(name);
    limit.await(client, amount, task);
    if (name.equals("forgotten")) {
      assertThat(limit.forget(client, task)).isTrue();
      assertThat(limit.forget(client, task)).isFalse();
    }
  }

  private long takeAll(String client) {
    long taken = 0;
    while (limit.take(client, 1)) {
      taken++;
    }
    return taken;
  }
}
