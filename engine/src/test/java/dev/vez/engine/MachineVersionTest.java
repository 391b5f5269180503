package dev.vez.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.UnsupportedMachineVersionException;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A standalone node uses the newest machine version that it supports. */
class MachineVersionTest {

  private static final int OLD = MachineVersion.FIRST;
  private static final int NEW = MachineVersion.FIRST + 1;

  private final TestNode node =
      new TestNode(new VirtualScheduler(), TestNode.OPTIONS.withNewestMachineVersion(OLD));

  @Test
  void shouldRaiseTheVersionAtTheFirstStartOfANewerRelease() {
    node.start();
    node.createQueue("orders");
    node.published("orders", "a");
    assertThat(versions()).containsExactly(OLD);

    node.crashAndRestart(TestNode.OPTIONS.withNewestMachineVersion(NEW));
    node.scheduler.advanceMillis(100);

    assertThat(versions()).containsExactly(NEW);
    assertThat(node.files.machineVersion()).isEqualTo(NEW);
    assertThat(node.summary("orders").depth()).isOne();
  }

  @Test
  void shouldRaiseTheVersionOnlyWhenTheHoldEnds() {
    node.start();
    assertThat(node.rejected(node.services().config().setConfig("upgrade.hodl", "true")))
        .asString()
        .contains("upgrade.hold");
    node.accepted(node.services().config().setConfig("upgrade.hold", "true"));
    node.crashAndRestart(TestNode.OPTIONS.withNewestMachineVersion(NEW));
    node.scheduler.advanceMillis(60_000);
    assertThat(versions()).containsExactly(OLD);
    assertThat(node.files.machineVersion()).isEqualTo(OLD);

    node.accepted(node.services().config().setConfig("upgrade.hold", "false"));
    node.scheduler.advanceMillis(1_100);

    assertThat(versions()).containsExactly(NEW);
  }

  @Test
  void shouldNotStartWithAnOlderReleaseAfterwards() {
    node.start();
    node.crashAndRestart(TestNode.OPTIONS.withNewestMachineVersion(NEW));
    node.scheduler.advanceMillis(100);
    node.crash(unsynced -> unsynced);
    node.useOptions(TestNode.OPTIONS.withNewestMachineVersion(OLD));
    node.replaceProcess();

    node.beginStart();
    node.scheduler.advanceMillis(100);

    assertThat(node.services().status())
        .isInstanceOfSatisfying(
            GroupStatus.Failed.class,
            failed ->
                assertThat(failed.cause()).isInstanceOf(UnsupportedMachineVersionException.class));
  }

  private List<Integer> versions() {
    List<Integer> versions = new ArrayList<>();
    node.store()
        .scan(
            RecordKey.Type.GROUP, record -> versions.add(((GroupRecord) record).machineVersion()));
    return versions;
  }
}
