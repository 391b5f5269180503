package dev.vez.adapters.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Utils;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JraftProcessTest {

  /** With the default of 1 KiB, JRaft copies 224 times as much as it sends. */
  @Test
  void shouldReadEachPartOfASnapshotAtOnce() {
    JraftProcess.use("a group");

    assertThat(Utils.RAFT_DATA_BUF_SIZE).isEqualTo(JraftProcess.SNAPSHOT_PART_BYTES);
  }

  /** JRaft reads its settings once, so this needs a process that has not used JRaft yet. */
  @Test
  @Tag("ci")
  void shouldApplyTheSettingsIfTheFirstUseCreatesALog(@TempDir Path folder) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                FormerStandaloneNode.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("buffer of " + JraftProcess.SNAPSHOT_PART_BYTES + " bytes");
    assertThat(process.waitFor()).isZero();
  }

  /** Creates a log, and prints the size of JRaft's buffers. */
  static final class FormerStandaloneNode {

    private FormerStandaloneNode() {}

    public static void main(String[] args) throws IOException {
      JraftReplicatedLogFactory.createLog(
          JraftSettings.of("test", 1, "127.0.0.1:1", Path.of(args[0])),
          1,
          new GroupMember(1, 1, "127.0.0.1:1", GroupMember.Role.VOTER),
          _ -> new AppliedPosition(1, 1));
      System.out.println("buffer of " + Utils.RAFT_DATA_BUF_SIZE + " bytes");
    }
  }

  /** Otherwise each sending thread keeps its buffers on the heap. */
  @Test
  void shouldKeepNoBuffers() {
    JraftProcess.use("a group");
    ByteBufferCollector sent = ByteBufferCollector.allocateByRecyclers(4 << 20);
    sent.recycle();

    assertThat(ByteBufferCollector.threadLocalSize()).isZero();
  }
}
