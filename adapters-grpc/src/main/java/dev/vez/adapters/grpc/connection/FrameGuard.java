package dev.vez.adapters.grpc.connection;

import dev.vez.ports.limit.FairQuota;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledHeapByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection.PropertyKey;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Charges a client for requests that have not arrived completely, or are not read because a stream
 * is paused. If the client's quota is exhausted, the call ends. Also limits what gRPC and Netty do
 * not:
 *
 * <ul>
 *   <li>long method or encoding names. gRPC echoes unknown names in its response, six times as
 *       long, although HPACK lets a client send the same name again with one byte;
 *   <li>the table that compresses response headers. Clients could request 4 GiB for it.
 * </ul>
 *
 * <p>Only used by the connection's thread, on which gRPC also reads and releases requests.
 */
final class FrameGuard extends Http2FrameListenerDecorator {

  /** Size of the compression table, unless an HTTP/2 client requests a different size. */
  private static final long HEADER_TABLE_BYTES_MAX = 4_096;

  /** Heap for the objects that describe a part of a request. */
  private static final int PART_BYTES = 160;

  /** Maximum length of the headers that gRPC echoes. The longest valid one has 57 characters. */
  static final int REPEATED_HEADER_MAX = 256;

  private static final AsciiString COMPRESSION = AsciiString.cached("grpc-encoding");

  private final Http2ConnectionHandler http2;
  private final Connection connection;
  private final WireBudgets budgets;

  /** For the task that rejects the call of a stream. */
  private final PropertyKey rejectionKey;

  /** Wraps the listener of a connection. */
  FrameGuard(Http2ConnectionHandler http2, Connection connection, WireBudgets budgets)
      throws Http2Exception {
    super(http2.decoder().frameListener());
    this.http2 = http2;
    this.connection = connection;
    this.budgets = budgets;
    this.rejectionKey = http2.connection().newKey();
    limitHeaderTable();
  }

  /** Guards a connection whose first SETTINGS frame was received. */
  static void install(Connection connection, WireBudgets budgets) {
    Http2ConnectionHandler http2 =
        connection.channel().pipeline().get(Http2ConnectionHandler.class);
    try {
      http2.decoder().frameListener(new FrameGuard(http2, connection, budgets));
    } catch (Http2Exception e) {
      throw new IllegalStateException("Cannot limit the compression of response headers", e);
    }
  }

  private void limitHeaderTable() throws Http2Exception {
    Http2HeadersEncoder.Configuration responseHeaders =
        http2.encoder().configuration().headersConfiguration();
    if (responseHeaders.maxHeaderTableSize() > HEADER_TABLE_BYTES_MAX) {
      responseHeaders.maxHeaderTableSize(HEADER_TABLE_BYTES_MAX);
    }
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
      throws Http2Exception {
    limitHeaderTable();
    super.onSettingsRead(context, settings);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int stream,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    if (isLong(headers.path())
        || isLong(headers.method())
        || headers.getAll(HttpHeaderNames.CONTENT_TYPE).stream().anyMatch(FrameGuard::isLong)
        || headers.getAll(COMPRESSION).stream().anyMatch(FrameGuard::isLong)) {
      // Netty does not expect an exception here, and would close the connection.
      var _ =
          http2.resetStream(
              context, stream, Http2Error.PROTOCOL_ERROR.code(), context.newPromise());
      return;
    }
    super.onHeadersRead(context, stream, headers, dependency, weight, exclusive, padding, isLast);
    Runnable rejection = connection.takeRejection();
    Http2Stream open = http2.connection().stream(stream);
    if (rejection != null && open != null) {
      open.setProperty(rejectionKey, rejection);
    }
  }

  private static boolean isLong(@Nullable CharSequence header) {
    return header != null && header.length() > REPEATED_HEADER_MAX;
  }

  /** Copies the data, which would otherwise retain the whole buffer that it was received in. */
  @Override
  public int onDataRead(
      ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    byte[] bytes = new byte[data.readableBytes()];
    data.getBytes(data.readerIndex(), bytes);
    Part part = new Part(context.alloc(), bytes);
    try {
      int processed = super.onDataRead(context, stream, part, padding, isLast);
      if (part.refCnt() > 1 && !part.charge()) {
        reject(stream);
      }
      return processed;
    } finally {
      part.release();
    }
  }

  private void reject(int stream) throws Http2Exception {
    Http2Stream open = http2.connection().stream(stream);
    if (open != null && open.getProperty(rejectionKey) instanceof Runnable rejection) {
      rejection.run();
    } else {
      // The call did not start with its headers, because its API key had to be looked up first.
      throw Http2Exception.streamError(
          stream, Http2Error.ENHANCE_YOUR_CALM, "The client has used up its share of memory");
    }
  }

  /** A part of a request. The client is charged for it while gRPC keeps it. */
  private final class Part extends UnpooledHeapByteBuf {

    private final long size;
    private final String client = connection.client();
    private final FairQuota<String> memory = budgets.memoryFor(connection);
    private boolean isCharged;

    Part(ByteBufAllocator allocator, byte[] bytes) {
      super(allocator, bytes, bytes.length);
      this.size = (long) PART_BYTES + bytes.length;
    }

    boolean charge() {
      isCharged = memory.take(client, size);
      return isCharged;
    }

    @Override
    protected void deallocate() {
      super.deallocate();
      if (isCharged) {
        memory.release(client, size);
      }
    }
  }
}
