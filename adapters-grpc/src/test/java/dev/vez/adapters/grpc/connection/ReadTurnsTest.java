package dev.vez.adapters.grpc.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.FakeCaller;
import dev.vez.adapters.grpc.codec.RelayedCaller;
import dev.vez.adapters.grpc.connection.ReadTurns.TurnQueue;
import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.runtime.VirtualScheduler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadTurnsTest {

  private static final int TURN_PIECES = 4;

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final ByteArrayOutputStream processed = new ByteArrayOutputStream();
  private final ByteBuf data = Unpooled.wrappedBuffer(new byte[10 * ReadTurns.PIECE_BYTES + 1]);
  private long nanosPerPiece;
  private final Map<EventExecutor, TurnQueue> queues = new ConcurrentHashMap<>();
  private final ReadTurns turns = new ReadTurns(queues, client("key"), scheduler.process());
  private final EmbeddedChannel channel = new EmbeddedChannel(turns, new SlowHandler());

  @Test
  void shouldProcessEverythingAtOnceIfItIsFast() {
    channel.writeInbound(data);

    assertThat(processed.size()).isEqualTo(10 * ReadTurns.PIECE_BYTES + 1);
    assertThat(channel.config().isAutoRead()).isTrue();
    assertThat(data.refCnt()).isZero();
  }

  @Test
  void shouldLetOthersTakeTheirTurnIfItIsSlow() throws IOException {
    nanosPerPiece = ReadTurns.TURN_NANOS / TURN_PIECES;
    new Random(1).nextBytes(data.array());
    byte[] first = data.array().clone();
    byte[] second = {1, 2, 3};

    // Does not run scheduled tasks, unlike writeInbound().
    channel.pipeline().fireChannelRead(data);
    channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(second));

    assertThat(processed.size()).isEqualTo(TURN_PIECES * ReadTurns.PIECE_BYTES);
    assertThat(channel.config().isAutoRead()).isFalse();

    channel.runScheduledPendingTasks();

    assertThat(processed.size()).isEqualTo(2 * TURN_PIECES * ReadTurns.PIECE_BYTES);
    assertThat(channel.config().isAutoRead()).isFalse();

    // The last turn only finds out that nothing is left.
    channel.runScheduledPendingTasks();
    channel.runScheduledPendingTasks();

    var all = new ByteArrayOutputStream();
    all.write(first);
    all.write(second);
    assertThat(processed.toByteArray()).isEqualTo(all.toByteArray());
    assertThat(channel.config().isAutoRead()).isTrue();
  }

  /** A client may send its last acks and exit. */
  @Test
  void shouldProcessWhatWasReceivedBeforeTheConnectionCloses() {
    nanosPerPiece = ReadTurns.TURN_NANOS / TURN_PIECES;

    channel.pipeline().fireChannelRead(data);
    var _ = channel.close();

    assertThat(processed.size()).isEqualTo(10 * ReadTurns.PIECE_BYTES + 1);
  }

  @Test
  void shouldDropTheRestIfItTakesLong() {
    nanosPerPiece = ReadTurns.TURN_NANOS;
    ByteBuf large = Unpooled.wrappedBuffer(new byte[100 * ReadTurns.PIECE_BYTES]);

    channel.pipeline().fireChannelRead(large);
    var _ = channel.close();
    channel.runScheduledPendingTasks();

    assertThat(processed.size()).isLessThan(15 * ReadTurns.PIECE_BYTES);
    assertThat(large.refCnt()).isZero();
  }

  /** Otherwise, the thread would be blocked for longer the more connections there are. */
  @Test
  void shouldLimitWhatAllConnectionsOfAThreadUseTogether() {
    nanosPerPiece = ReadTurns.TURN_NANOS;
    int direct = (int) (TurnQueue.PASS_NANOS / ReadTurns.TURN_NANOS);

    for (int i = 0; i < 2 * direct; i++) {
      receive(connect("key"), i);
    }
    assertThat(processed.size()).isEqualTo(direct);

    channel.runPendingTasks();
    assertThat(processed.size()).isEqualTo(2 * direct);

    channel.runPendingTasks();
    receive(connect("key"), 1);
    assertThat(processed.size()).isEqualTo(2 * direct + 1);
  }

  @Test
  void shouldNotLetClientsOrNewConnectionsWaitForStrangers() {
    nanosPerPiece = TurnQueue.PASS_NANOS;
    EmbeddedChannel known = connect("key");
    List<EmbeddedChannel> strangers = Stream.generate(() -> connect("")).limit(100).toList();
    for (EmbeddedChannel stranger : strangers) {
      receive(stranger, 1);
      channel.runPendingTasks();
    }
    receive(connect("key"), 1);
    processed.reset();

    strangers.forEach(stranger -> receive(stranger, 2));
    receive(known, 3);
    receive(connect(""), 4);
    assertThat(processed.size()).isZero();
    channel.runScheduledPendingTasks();

    assertThat(processed.toByteArray()).containsExactly(3, 4);
  }

  @Test
  void shouldDropWhatStrangersLeaveIfThereIsNoTime() {
    nanosPerPiece = TurnQueue.PASS_NANOS;
    receive(connect("key"), 1);
    EmbeddedChannel stranger = connect("");
    EmbeddedChannel known = connect("key");
    receive(stranger, 2);
    receive(known, 3);

    stranger.pipeline().fireChannelInactive();
    known.pipeline().fireChannelInactive();

    assertThat(processed.toByteArray()).containsExactly(1, 3);
  }

  @Test
  void shouldNotReadFromClientsThatDoNotReadTheirAnswers() {
    assertPausedWith(2 << 20, channel);
    assertPausedWith(
        100_000,
        new EmbeddedChannel(
            new ReadTurns(queues, client(""), scheduler.process()), new SlowHandler()));
  }

  private void assertPausedWith(int unsentBytes, EmbeddedChannel connection) {
    processed.reset();
    var _ = connection.write(Unpooled.wrappedBuffer(new byte[unsentBytes / 4]));
    receive(connection, 1);
    var _ = connection.write(Unpooled.wrappedBuffer(new byte[unsentBytes]));
    receive(connection, 2);
    connection.runPendingTasks();
    assertThat(processed.toByteArray()).containsExactly(1);
    assertThat(connection.config().isAutoRead()).isFalse();

    connection.flush();
    connection.runPendingTasks();
    assertThat(processed.toByteArray()).containsExactly(1, 2);
    assertThat(connection.config().isAutoRead()).isTrue();
  }

  /** Returns a connection of the same thread, without calls if the key is empty. */
  @SuppressWarnings("deprecation") // Embedded channels have no other way to share a thread.
  private EmbeddedChannel connect(String key) {
    EmbeddedChannel other = new EmbeddedChannel();
    other
        .pipeline()
        .addLast(
            channel.eventLoop(),
            new ReadTurns(queues, client(key), scheduler.process()),
            new SlowHandler());
    return other;
  }

  private static Connection client(String key) {
    Connection connection =
        new Connection(
            new EmbeddedChannel(),
            "a",
            new FairQuota<>("limits.connections_max", "connections", 8, 1),
            new LinkedHashSet<>());
    if (!key.isEmpty()) {
      assertThat(
              connection.callStarted(
                  new CallOrigin(1, new FakeCaller(key), new RelayedCaller(1, "", "", ""))))
          .isTrue();
    }
    return connection;
  }

  private static void receive(EmbeddedChannel connection, int content) {
    connection.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[] {(byte) content}));
  }

  private final class SlowHandler extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf piece = (ByteBuf) message;
      byte[] bytes = new byte[piece.readableBytes()];
      piece.readBytes(bytes).release();
      processed.writeBytes(bytes);
      scheduler.advance(nanosPerPiece);
    }
  }
}
