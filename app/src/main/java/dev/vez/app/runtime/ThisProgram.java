package dev.vez.app.runtime;

import com.google.protobuf.Descriptors.FileDescriptor;
import dev.vez.adapters.rocksdb.format.StoreHeader;
import dev.vez.engine.BuildVersion;
import dev.vez.engine.DataFormat;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.ClusterNode;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.Settings;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/** The version of this program, which nodes, backups and the CLI use to check compatibility. */
public final class ThisProgram {

  /** Covers the keys and values of the store, and log entries. */
  public static final String DATA_FORMAT = StoreHeader.FORMAT + "." + DataFormat.ID;

  /** The files of {@code vez.v1}. */
  private static final List<FileDescriptor> PROTOCOL_FILES =
      List.of(
          Checkpoint.getDescriptor().getFile(),
          ClusterNode.getDescriptor().getFile(),
          Message.getDescriptor().getFile(),
          PublishRequest.getDescriptor().getFile(),
          Settings.getDescriptor().getFile());

  /** Release, data format and protocol. */
  public static final ProgramVersion VERSION =
      new ProgramVersion(BuildVersion.text(), DATA_FORMAT, protocolChecksum());

  private ThisProgram() {}

  /** Descriptors contain no comments, so only a change of the schema changes the checksum. */
  private static String protocolChecksum() {
    CRC32C checksum = new CRC32C();
    PROTOCOL_FILES.forEach(file -> checksum.update(file.toProto().toByteArray()));
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
