package dev.vez.ports.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplicatedLogTest {

  @Test
  void shouldHaveMembersTakeSnapshotsInTurn() {
    assertThat(ReplicatedLog.snapshotHeadStart(1, 300)).isEqualTo(100);
    assertThat(ReplicatedLog.snapshotHeadStart(2, 300)).isEqualTo(200);
    assertThat(ReplicatedLog.snapshotHeadStart(3, 300)).isZero();
  }
}
