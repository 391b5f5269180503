package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.catalogue.CatalogueChange.TenantValue;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** What deliveries cost, as the number of records that they write. */
class SchedulingCostProperties {

  private static final long TOKEN = 1_000_000;

  /** Why keys cannot deliver. */
  enum Obstacle {
    CONCURRENCY,
    RATE,
    SHARED_RATE,
    SHARED_CONCURRENCY,
    SEVERAL_LIMITS
  }

  /** Other keys are served at the same cost, however many keys wait. */
  @Property(tries = 60)
  void shouldNotDependOnTheNumberOfBlockedTenants(
      @ForAll Obstacle obstacle,
      @ForAll @IntRange(min = 2, max = 100) int keys,
      @ForAll @Size(min = 1, max = 6) List<@IntRange(min = 1, max = 20) Integer> batches) {
    assertThat(writes(obstacle, keys, batches)).isEqualTo(writes(obstacle, 1, batches));
  }

  /** Returns how many records each entry writes that delivers or settles messages of a free key. */
  private static List<Integer> writes(Obstacle obstacle, int keys, List<Integer> batches) {
    GroupFixture group = GroupFixture.withQueue();
    limit(group, obstacle);
    group.attach(1_000_000);
    group.applyAll(
        IntStream.range(0, keys)
            .mapToObj(key -> group.throttled(QUEUE, "blocked-" + key, 1, 3, "a", "b"))
            .toList());
    group.apply(new Tick());
    assertThat(group.takeDelivered()).hasSizeLessThanOrEqualTo(keys);
    List<Integer> writes = new ArrayList<>();
    for (int batch : batches) {
      group.advance(1_000);
      writes.add(group.apply(group.publishMany("free", 1, batch)).mutations().size());
      List<Deliver> delivered = group.takeDelivered();
      assertThat(delivered).hasSize(batch);
      Command[] acks = delivered.stream().map(GroupFixture::ack).toArray(Command[]::new);
      writes.add(group.apply(acks).mutations().size());
    }
    return writes;
  }

  private static void limit(GroupFixture group, Obstacle obstacle) {
    switch (obstacle) {
      case CONCURRENCY ->
          set(
              group,
              new TenantValue(TenantSettings.EACH_TENANT, Setting.CONCURRENCY, 1),
              new TenantValue("free", Setting.CONCURRENCY, 1_000));
      case RATE ->
          set(
              group,
              new TenantValue(TenantSettings.EACH_TENANT, Setting.RATE, 0),
              new TenantValue(TenantSettings.EACH_TENANT, Setting.BURST, TOKEN),
              new TenantValue("free", Setting.RATE, 1_000 * TOKEN),
              new TenantValue("free", Setting.BURST, 1_000 * TOKEN));
      case SHARED_RATE -> group.setBucket("a", 0, TOKEN);
      case SHARED_CONCURRENCY -> group.applyChange(new CatalogueChange.SetConcurrency("a", 1));
      case SEVERAL_LIMITS -> {
        group.setBucket("a", 0, 2 * TOKEN);
        group.applyChange(new CatalogueChange.SetConcurrency("b", 1));
      }
    }
  }

  private static void set(GroupFixture group, TenantValue... values) {
    group.applyChange(new CatalogueChange.SetTenantSettings(QUEUE, List.of(values)));
  }
}
