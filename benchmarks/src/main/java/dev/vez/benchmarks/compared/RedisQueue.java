package dev.vez.benchmarks.compared;

import com.google.protobuf.ByteString;
import dev.vez.cli.demo.LoopbackPorts;
import io.lettuce.core.Consumer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.StreamMessage;
import io.lettuce.core.XGroupCreateArgs;
import io.lettuce.core.XReadArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A stream with a consumer group in Redis, which deletes a message when it is acknowledged. */
public final class RedisQueue implements ComparedQueue {

  private static final byte[] STREAM = bytes(NAME);
  private static final byte[] GROUP = bytes("workers");
  private static final byte[] FIELD = bytes("payload");
  private static final long BLOCK_MILLIS = 200;

  private final OtherBroker broker;
  private final RedisClient client;
  private final StatefulRedisConnection<byte[], byte[]> connection;
  private final List<CompletableFuture<Void>> consumers = new ArrayList<>();
  private volatile boolean isConsuming;

  /** Starts the broker. */
  public RedisQueue(Path folder) throws Exception {
    int port = LoopbackPorts.free();
    broker = OtherBroker.redis(folder, port);
    client = RedisClient.create("redis://127.0.0.1:" + port);
    connection = client.connect(ByteArrayCodec.INSTANCE);
    connection
        .sync()
        .xgroupCreate(
            XReadArgs.StreamOffset.from(STREAM, "0"), GROUP, XGroupCreateArgs.Builder.mkstream());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public CompletionStage<?> send(ByteString payload) {
    return connection.async().xadd(STREAM, Map.of(FIELD, payload.toByteArray()));
  }

  @Override
  public void consume(int prefetch, java.util.function.Consumer<ByteString> onMessage) {
    isConsuming = true;
    int number = consumers.size();
    consumers.add(
        CompletableFuture.runAsync(
            () -> consumeAll(number, prefetch, onMessage), task -> new Thread(task).start()));
  }

  @SuppressWarnings("unchecked") // Lettuce takes a generic array.
  private void consumeAll(
      int number, int prefetch, java.util.function.Consumer<ByteString> onMessage) {
    try (var own = client.connect(ByteArrayCodec.INSTANCE)) {
      var commands = own.async();
      Consumer<byte[]> consumer = Consumer.from(GROUP, bytes("worker-" + number));
      XReadArgs args = XReadArgs.Builder.count(prefetch).block(BLOCK_MILLIS);
      while (isConsuming) {
        List<StreamMessage<byte[], byte[]>> messages =
            commands
                .xreadgroup(consumer, args, XReadArgs.StreamOffset.lastConsumed(STREAM))
                .toCompletableFuture()
                .join();
        if (!messages.isEmpty()) {
          messages.forEach(
              each ->
                  onMessage.accept(ByteString.copyFrom(each.getBody().values().iterator().next())));
          String[] ids = messages.stream().map(StreamMessage::getId).toArray(String[]::new);
          CompletionStage<?> _ = commands.xack(STREAM, GROUP, ids);
          CompletionStage<?> _ = commands.xdel(STREAM, ids);
        }
      }
    }
  }

  @Override
  public void endConsumers() {
    isConsuming = false;
    consumers.forEach(CompletableFuture::join);
    consumers.clear();
  }

  @Override
  public void close() {
    endConsumers();
    client.shutdown();
    broker.close();
  }
}
