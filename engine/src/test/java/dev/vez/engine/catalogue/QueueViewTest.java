package dev.vez.engine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.ports.hooks.FakeHookCompiler;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Log entries name queues only by their IDs, but metrics and log lines need their names. */
class QueueViewTest {

  private static final QueueId FIRST = new QueueId(1, 0);
  private static final QueueId SECOND = new QueueId(2, 0);

  private final ConfigView config = new ConfigView();
  private final QueueView view = new QueueView(0, new FakeHookCompiler(), config);

  @Test
  void shouldNameAQueueAsLongAsItExists() {
    view.publish(List.of(new Mutation.Put(orders(FIRST))));
    assertThat(view.nameOf(FIRST)).isEqualTo("orders");

    view.publish(List.of(new Mutation.Remove(new RecordKey.OfCatalogue("orders"))));
    assertThat(view.nameOf(FIRST)).isNull();
    assertThat(view.all()).isEmpty();
  }

  /** A snapshot may skip the deletion of the old queue and the creation of the new one. */
  @Test
  void shouldForgetTheQueueThatHadTheNameBefore() {
    view.replace(List.of(orders(FIRST)));

    view.replace(List.of(orders(SECOND)));

    assertThat(view.nameOf(FIRST)).isNull();
    assertThat(view.nameOf(SECOND)).isEqualTo("orders");
  }

  @Test
  void shouldKeepTheCompiledScriptUntilItsSourceOrItsRestrictionChanges() {
    Target orders = Target.ofQueue("orders");
    Settings script = Settings.of(Setting.ON_ENQUEUE, "script");
    view.replace(List.of(orders(FIRST)));
    QueueDescriptor first = change(SettingsChange.declare(orders, script));

    QueueDescriptor second = change(SettingsChange.declare(orders, script.with(Setting.TTL, 1)));
    QueueDescriptor third = change(SettingsChange.override(orders, script).restrictedTo("client"));

    assertThat(second.settings().number(Setting.TTL)).isEqualTo(1);
    assertThat(second.onEnqueue()).isNotNull().isSameAs(first.onEnqueue());
    assertThat(third.onEnqueue()).isNotNull().isNotSameAs(first.onEnqueue());
    assertThat(third.isRestricted()).isTrue();
  }

  private QueueDescriptor change(SettingsChange change) {
    List<Mutation> put = List.of(new Mutation.Put(config.settings(change.target()).with(change)));
    config.publish(put);
    view.publish(put);
    return Objects.requireNonNull(view.find("orders"));
  }

  private static CatalogueRecord orders(QueueId id) {
    return new CatalogueRecord("orders", id, "");
  }
}
