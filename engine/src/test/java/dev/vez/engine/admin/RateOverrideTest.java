package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.SettingsAdmin.View;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An operator's rate takes effect at once, whatever burst applied before. */
class RateOverrideTest {

  private static final String QUEUE = "orders";
  private static final Target EACH_TENANT = Target.ofQueue(QUEUE);
  private static final Target TENANT = Target.ofTenant(QUEUE, "default");
  private static final Target PREFIX = Target.ofLimit("llm:*");
  private static final Target LIMIT = Target.ofLimit("llm:tokens");
  private static final long MICROS = 1_000_000;

  private final TestNode node = TestNode.started();

  static Stream<Arguments> earlierBursts() {
    return Stream.of(
        Arguments.of(SettingsChange.declare(EACH_TENANT, fast(EACH_TENANT)), EACH_TENANT),
        Arguments.of(SettingsChange.declare(EACH_TENANT, fast(EACH_TENANT)), TENANT),
        Arguments.of(SettingsChange.declare(TENANT, fast(TENANT)), EACH_TENANT),
        Arguments.of(SettingsChange.declare(TENANT, fast(TENANT)), TENANT),
        Arguments.of(SettingsChange.declare(PREFIX, fast(PREFIX)), PREFIX),
        Arguments.of(SettingsChange.declare(PREFIX, fast(PREFIX)), LIMIT),
        Arguments.of(SettingsChange.declare(LIMIT, fast(LIMIT)), PREFIX),
        Arguments.of(SettingsChange.declare(LIMIT, fast(LIMIT)), LIMIT),
        Arguments.of(SettingsChange.override(EACH_TENANT, fast(EACH_TENANT)), TENANT),
        Arguments.of(SettingsChange.override(TENANT, fast(TENANT)), TENANT),
        Arguments.of(SettingsChange.override(LIMIT, fast(LIMIT)), LIMIT));
  }

  @ParameterizedTest
  @MethodSource("earlierBursts")
  void shouldDiscardTheEarlierBurstAndItsTokens(SettingsChange earlier, Target overridden) {
    node.createQueue(QUEUE);
    node.accepted(
        node.change(
            SettingsChange.override(
                EACH_TENANT, Settings.of(Setting.SHARED_LIMITS, List.of(LIMIT.key())))));
    node.accepted(node.change(earlier));
    RecordingSink sink = node.consume(QUEUE, 1_000);
    node.published(QUEUE, "leaves 199 tokens in the bucket");

    overrideRate(overridden, 1);
    node.accepted(node.publishAll(QUEUE, 1, Collections.nCopies(300, "m").toArray(String[]::new)));
    node.scheduler.advanceMillis(4_500);

    assertThat(sink.deliveries()).as("the first, a burst of 1, and 4 seconds").hasSize(6);
  }

  @Test
  void shouldReportTheHiddenBurstAndRestoreItWithTheRate() {
    node.accepted(node.change(SettingsChange.declare(LIMIT, fast(LIMIT))));

    assertThat(overrideRate(LIMIT, 0).hidden()).containsExactly(Setting.RATE, Setting.BURST);
    assertThat(node.accepted(node.services().config().listConfig("throttle.")))
        .containsExactly(new ConfigEntry("throttle.llm:tokens", "0,0"));

    View reset =
        node.accepted(node.change(SettingsChange.override(LIMIT, Settings.NONE, Setting.RATE)));
    assertThat(reset.effective().number(Setting.BURST)).isEqualTo(200 * MICROS);
  }

  @Test
  void shouldDiscardTheBurstWhenADeclarationMergesARate() {
    node.accepted(node.change(SettingsChange.declare(LIMIT, fast(LIMIT))));

    View merged =
        node.accepted(
            node.change(
                SettingsChange.of(
                    LIMIT, SettingsChange.Mode.MERGE, Settings.of(Setting.RATE, MICROS))));

    assertThat(merged.effective().number(Setting.BURST)).isEqualTo(MICROS);
  }

  @Test
  void shouldDiscardTheBurstOfFilasConfiguration() {
    node.accepted(node.services().config().setConfig("throttle.llm:tokens", "100,200"));

    assertThat(overrideRate(LIMIT, 1).effective().number(Setting.BURST)).isEqualTo(MICROS);
  }

  private View overrideRate(Target target, long rate) {
    Setting setting = target.equals(EACH_TENANT) ? Setting.PER_TENANT_RATE : Setting.RATE;
    return node.accepted(
        node.change(SettingsChange.override(target, Settings.of(setting, rate * MICROS))));
  }

  private static Settings fast(Target target) {
    return target.equals(EACH_TENANT)
        ? Settings.of(Setting.PER_TENANT_RATE, 100 * MICROS)
            .with(Setting.PER_TENANT_BURST, 200 * MICROS)
        : Settings.of(Setting.RATE, 100 * MICROS).with(Setting.BURST, 200 * MICROS);
  }
}
