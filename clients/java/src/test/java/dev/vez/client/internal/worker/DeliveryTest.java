package dev.vez.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DeliveryTest {

  /** The broker keeps the leases of a broken connection for 10 seconds. */
  @Test
  void shouldConsiderALeaseLostOnceTheBrokerNeedNotKeepIt() {
    var sent = dev.vez.protos.vez.v1.Delivery.newBuilder().setLeaseMs(1_000).build();
    Delivery delivery = new Delivery(sent, 0);
    delivery.confirmed(seconds(1));

    assertThat(delivery.overdue(seconds(10))).isNull();
    assertThat(delivery.overdue(seconds(11))).isEqualTo(StopCause.LEASE_LOST);
  }

  @Test
  void shouldStartTheTimeoutWhenTheHandlerIsCalled() {
    var sent =
        dev.vez.protos.vez.v1.Delivery.newBuilder().setLeaseMs(3_600_000).setTimeoutMs(1).build();
    long now = System.nanoTime();
    Delivery delivery = new Delivery(sent, now);
    delivery.start(now);
    assertThat(delivery.overdue(now + seconds(1))).isNull();

    delivery.handlerCalled();

    assertThat(delivery.overdue(System.nanoTime() + seconds(1))).isEqualTo(StopCause.TIMEOUT);
  }

  @Test
  void shouldExtendALongLeaseWithinFiveSeconds() {
    var sent = dev.vez.protos.vez.v1.Delivery.newBuilder().setLeaseMs(3_600_000).build();
    Delivery delivery = new Delivery(sent, 0);
    assertThat(delivery.extension(0)).isNotNull();

    assertThat(delivery.isExtensionDue(seconds(4))).isFalse();
    assertThat(delivery.isExtensionDue(seconds(5))).isTrue();
  }

  @Test
  void shouldKeepTheFirstReasonUnlessItIsALostLease() {
    Delivery delivery = new Delivery(dev.vez.protos.vez.v1.Delivery.getDefaultInstance(), 0);

    assertThat(delivery.stop(StopCause.LEASE_LOST, 0)).isTrue();
    assertThat(delivery.stop(StopCause.TIMEOUT, seconds(2))).isTrue();
    assertThat(delivery.stop(StopCause.SHUTDOWN, seconds(3))).isFalse();

    assertThat(delivery.endsGrace(seconds(6))).isFalse();
    assertThat(delivery.endsGrace(seconds(7))).isTrue();
    assertThat(delivery.endsGrace(seconds(8))).as("only once").isFalse();
  }

  private static long seconds(long count) {
    return TimeUnit.SECONDS.toNanos(count);
  }
}
