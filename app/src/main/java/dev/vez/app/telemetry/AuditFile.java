package dev.vez.app.telemetry;

import dev.vez.app.runtime.FilePermissions;
import dev.vez.engine.codec.JsonText;
import dev.vez.ports.telemetry.AuditEntry;
import dev.vez.ports.telemetry.AuditLog;
import dev.vez.ports.telemetry.LogThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log as a file, or on standard error: one JSON object per line.
 *
 * <p>A dedicated thread writes the lines, so that a slow or broken disk never delays a call. Lines
 * that cannot be written are dropped, and the server log reports the loss.
 */
public final class AuditFile implements AuditLog, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

  /** Maximum number of lines waiting to be written. */
  private static final int WAITING_MAX = 1_000;

  /** Names in requests are client-controlled, and may be invalid. */
  private static final int TEXT_LENGTH_MAX = 500;

  /** Maximum number of details in an entry. Further ones are left out. */
  private static final int DETAILS_MAX = 50;

  private static final long CLOSE_MILLIS_MAX = 2_000;

  private final long nodeId;
  private final Optional<Path> file;
  private final LogThrottle losses = new LogThrottle();
  private final ThreadPoolExecutor writer =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(WAITING_MAX),
          Thread.ofPlatform().daemon().name("audit-log").factory(),
          (_, _) -> reportLoss("the disk is too slow"));

  /**
   * Opens the audit log.
   *
   * @param nodeId ID of this node, 0 for a standalone node
   * @param file file to append to; empty for standard error
   * @throws IOException if the file cannot be written
   */
  public AuditFile(long nodeId, Optional<Path> file) throws IOException {
    this.nodeId = nodeId;
    this.file = file;
    if (file.isPresent()) {
      open(file.get()).close();
    }
  }

  private static FileChannel open(Path file) throws IOException {
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
        FilePermissions.of("rw-r-----"));
  }

  @Override
  public void record(AuditEntry entry) {
    byte[] line = (json(entry) + "\n").getBytes(StandardCharsets.UTF_8);
    writer.execute(
        () ->
            file.ifPresentOrElse(
                path -> write(path, ByteBuffer.wrap(line)), () -> System.err.writeBytes(line)));
  }

  /** Opens the file for each line, because logrotate may have renamed it. */
  private void write(Path path, ByteBuffer line) {
    try (FileChannel channel = open(path)) {
      channel.write(line);
    } catch (IOException failure) {
      reportLoss(failure.toString());
    }
  }

  private void reportLoss(String reason) {
    losses.log(
        System.nanoTime(),
        more ->
            LOG.error(
                "Dropped an audit log entry: {} ({} more since the last message)", reason, more));
  }

  private String json(AuditEntry entry) {
    StringBuilder json = new StringBuilder("{");
    JsonText.append(json, "time", Instant.now().toString());
    if (nodeId > 0) {
      json.append(",\"node\":").append(nodeId);
    }
    add(json, "event", entry.event());
    add(json, "key", entry.keyId());
    add(json, "from", entry.from());
    json.append(",\"tls\":").append(entry.isEncrypted());
    add(json, "target", entry.target());
    json.append(",\"detail\":[");
    for (int i = 0; i < Math.min(DETAILS_MAX, entry.detail().size()); i++) {
      JsonText.append(json.append(i == 0 ? "" : ","), shortened(entry.detail().get(i)));
    }
    json.append(']');
    add(json, "result", entry.result());
    return json.append('}').toString();
  }

  private static void add(StringBuilder json, String name, String value) {
    JsonText.append(json.append(','), name, shortened(value));
  }

  private static String shortened(String text) {
    return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX) + "...";
  }

  /** Writes the remaining lines, unless the disk is not responding. */
  @Override
  public void close() {
    writer.shutdown();
    try {
      if (!writer.awaitTermination(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
        LOG.error("Some audit log entries were not written: the disk is not responding");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    writer.shutdownNow();
  }
}
