package dev.vez.adapters.jraft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node has installed a snapshot up to index 7, whose checkpoint is at index 5. */
class JraftStoredLogTest {

  @TempDir Path folder;

  @BeforeEach
  void installSnapshotAndAppend() throws IOException {
    JraftProcess.configure();
    FirstSnapshot.create(folder, new PeerId("localhost", 1), _ -> new AppliedPosition(5, 1));
    Path snapshots = folder.resolve(GroupStorage.SNAPSHOTS);
    Files.move(snapshots.resolve("snapshot_5"), snapshots.resolve("snapshot_7"));

    var options = new LogStorageOptions();
    options.setConfigurationManager(new ConfigurationManager());
    options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
    var log = new RocksDBLogStorage(folder.resolve(GroupStorage.LOG).toString(), new RaftOptions());
    assertThat(log.init(options)).isTrue();
    var entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(8, 2));
    entry.setData(ByteBuffer.wrap("publish".getBytes(UTF_8)));
    assertThat(log.appendEntry(entry)).isTrue();
    log.shutdown();
  }

  @Test
  void shouldFillTheGapBetweenTheCheckpointAndTheLogWithEmptyEntries() throws IOException {
    assertThat(readFrom(5)).containsExactly("6:", "7:", "8:publish");
  }

  @Test
  void shouldNotHideEntriesThatAnOlderStoreLacks() throws IOException {
    assertThat(readFrom(4)).containsExactly("8:publish");
  }

  private List<String> readFrom(long first) throws IOException {
    List<String> entries = new ArrayList<>();
    new JraftStoredLog(folder)
        .read(first, (index, _, entry) -> entries.add(index + ":" + new String(entry, UTF_8)));
    return entries;
  }
}
