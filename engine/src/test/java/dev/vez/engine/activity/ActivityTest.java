package dev.vez.engine.activity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.queue.stats.ActivityListener.Event;
import dev.vez.domain.record.Mutation;
import dev.vez.ports.api.Diagnosis;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The limits on the memory for rates and errors. */
class ActivityTest {

  private static final QueueId QUEUE = new QueueId(1, 0);

  private long nowMillis = 1_000_000;
  private final Activity activity = new Activity(() -> nowMillis * 1_000, nowMillis);

  @Test
  void shouldForgetAnErasedTenantAndItsErrors() {
    activity.on(ActivityListener.Event.FAILED, QUEUE, "acme", 1, 1, "no such customer");
    activity.on(ActivityListener.Event.FAILED, QUEUE, "acme2", 1, 1, "timeout");

    activity.forget("acme");

    assertThat(isMeasured("acme")).isFalse();
    assertThat(isMeasured("acme2")).isTrue();
    assertThat(activity.errors(QUEUE, nowMillis)).singleElement().asString().contains("timeout");
  }

  @Test
  void shouldMeasureFurtherTenantsOnlyOnRequestOrInsteadOfIdleOnes() {
    for (int i = 0; i <= Activity.TENANTS_MAX; i++) {
      publish("t" + i);
    }
    assertThat(isMeasured("t0")).isTrue();
    assertThat(isMeasured("t" + Activity.TENANTS_MAX)).isFalse();

    activity.watch(QUEUE, "watched", nowMillis);
    assertThat(isMeasured("watched")).isTrue();
    assertThat(isMeasured("t1")).isFalse();

    nowMillis += 2 * ActivityMeter.WINDOW_MILLIS;
    publish("new");
    assertThat(isMeasured("new")).isTrue();
    assertThat(isMeasured("t2")).isFalse();
  }

  @Test
  void shouldLimitTheErrorGroupsButKeepTheLatestOfEveryQueue() {
    int full = Activity.ERROR_GROUPS_MAX / RecentErrors.GROUPS_MAX;
    for (int i = 1; i <= full + 1; i++) {
      fail(new QueueId(i, 0));
    }

    assertThat(activity.errors(QUEUE, nowMillis)).hasSize(RecentErrors.GROUPS_MAX);
    QueueId last = new QueueId(full + 1, 0);
    assertThat(activity.errors(last, nowMillis))
        .extracting(Diagnosis.ErrorGroup::example)
        .containsExactly("z");
    assertThat(activity.errors(last, nowMillis + 3_600_001)).isEmpty();

    activity.forgetDeleted(List.of(new Mutation.RemoveQueue(QUEUE)));
    fail(last);
    assertThat(activity.errors(QUEUE, nowMillis)).isEmpty();
    assertThat(activity.errors(last, nowMillis)).hasSize(RecentErrors.GROUPS_MAX);
  }

  private void fail(QueueId queue) {
    for (char error = 'a'; error <= 'z'; error++) {
      activity.on(Event.FAILED, queue, "acme", 1, 1, String.valueOf(error));
    }
  }

  private void publish(String tenant) {
    activity.on(Event.PUBLISHED, QUEUE, tenant, 1, 1, "");
  }

  private boolean isMeasured(String tenant) {
    return activity.isMeasured(QUEUE, tenant);
  }
}
