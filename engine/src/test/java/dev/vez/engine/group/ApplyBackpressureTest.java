package dev.vez.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ApplyBackpressureTest {

  private static final long PATIENCE_MILLIS = 30_000;

  private final ApplyBackpressure applyBackpressure = new ApplyBackpressure(2, 100);
  private final AtomicBoolean entered = new AtomicBoolean();

  @Test
  void shouldHoldUpWhoeverBringsTooManyUntilThereIsRoom() throws InterruptedException {
    applyBackpressure.enter(1);
    applyBackpressure.enter(1);
    Thread consensus = enterWithoutRoom(1);

    applyBackpressure.leave(1);

    assertEntered(consensus);
  }

  @Test
  void shouldHoldUpWhoeverBringsTooMuchUntilThereIsRoom() throws InterruptedException {
    applyBackpressure.enter(60);
    Thread consensus = enterWithoutRoom(41);

    applyBackpressure.leave(60);

    assertEntered(consensus);
  }

  @Test
  void shouldLetAnEntryBeyondTheLimitGoAlone() throws InterruptedException {
    applyBackpressure.enter(1_000);
    Thread consensus = enterWithoutRoom(1);

    applyBackpressure.leave(1_000);

    assertEntered(consensus);
  }

  @Test
  void shouldHoldNobodyUpOnceItIsOpen() throws InterruptedException {
    applyBackpressure.enter(50);
    applyBackpressure.enter(50);
    Thread consensus = enterWithoutRoom(50);

    applyBackpressure.open();
    for (int i = 0; i < 100; i++) {
      applyBackpressure.enter(50);
    }

    assertEntered(consensus);
  }

  @Test
  void shouldOpenHoweverMuchRoomThereIs() {
    ApplyBackpressure widest =
        new ApplyBackpressure(Integer.MAX_VALUE / 2, GroupOptions.UNAPPLIED_BYTES_LIMIT);
    widest.enter(Integer.MAX_VALUE);

    widest.open();
    widest.leave(Integer.MAX_VALUE);
  }

  private void assertEntered(Thread consensus) throws InterruptedException {
    consensus.join(PATIENCE_MILLIS);
    assertThat(entered).isTrue();
  }

  private Thread enterWithoutRoom(int bytes) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  applyBackpressure.enter(bytes);
                  entered.set(true);
                });
    while (thread.getState() != Thread.State.WAITING) {
      assertThat(entered).isFalse();
      Thread.onSpinWait();
    }
    return thread;
  }
}
