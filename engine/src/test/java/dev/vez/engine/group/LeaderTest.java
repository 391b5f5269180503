package dev.vez.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.config.GroupSettings;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderTest {

  /** A request can enter the inbox while the previous leadership is being lost. */
  @Test
  void shouldTakeOverBeforeItServesWhatWaitsAlready() {
    VirtualProcess process = new VirtualScheduler().process();
    Inbox inbox = new Inbox(_ -> {});
    inbox.open();
    inbox.offer(new TestRequest("early", 10, () -> {}));
    ManualReplicatedLog consensus = new ManualReplicatedLog(false);
    Leader leader =
        new Leader(
            5,
            new LogClock(process, 0),
            inbox,
            consensus,
            GroupOptions.DEFAULT,
            new BecomeLeader(GroupSettings.DEFAULT, 1),
            process,
            Runnable::run,
            _ -> false);

    leader.takeOver();

    assertThat(consensus.proposed())
        .extracting(TestGroup::namesIn)
        .containsExactly(List.of("BecomeLeader"));
    assertThat(inbox.isEmpty()).isFalse();
  }
}
