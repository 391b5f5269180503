package dev.vez.systemtests.isolation;

import dev.vez.client.BrokerAddress;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2SettingsFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2StreamChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.ByteBuffer;

/**
 * An HTTP/2 connection that misbehaves in ways that gRPC clients do not: it leaves requests
 * incomplete, and never reads responses.
 */
final class RawConnection implements AutoCloseable {

  private static final EventLoopGroup THREADS =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("raw-connection", true), NioIoHandler.newFactory());

  private final Channel channel;
  private final String apiKey;

  private RawConnection(Channel channel, String apiKey) {
    this.channel = channel;
    this.apiKey = apiKey;
  }

  static RawConnection open(BrokerAddress address) {
    return open(address, new Http2Settings());
  }

  /** Connects with custom HTTP/2 settings, such as a tiny flow control window. */
  static RawConnection open(BrokerAddress address, Http2Settings settings) {
    return open(address, settings, "");
  }

  /** Likewise, with an API key for all calls; empty for none. */
  static RawConnection open(BrokerAddress address, Http2Settings settings, String apiKey) {
    return new RawConnection(
        new Bootstrap()
            .group(THREADS)
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel connected) {
                    connected
                        .pipeline()
                        .addLast(
                            Http2FrameCodecBuilder.forClient()
                                .initialSettings(settings)
                                .gracefulShutdownTimeoutMillis(0)
                                .build(),
                            new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
                  }
                })
            .connect(address.host(), address.port())
            .syncUninterruptibly()
            .channel(),
        apiKey);
  }

  /** Starts a call, for example of {@code fila.v1.FilaService/Enqueue}. */
  Call call(String method) {
    Http2StreamChannel stream =
        new Http2StreamChannelBootstrap(channel)
            .option(ChannelOption.AUTO_READ, false)
            .handler(new ChannelInboundHandlerAdapter())
            .open()
            .syncUninterruptibly()
            .getNow();
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .authority("broker")
            .path("/" + method)
            .set("content-type", "application/grpc")
            .set("te", "trailers");
    if (!apiKey.isEmpty()) {
      headers.set("authorization", "Bearer " + apiKey);
    }
    var _ = stream.writeAndFlush(new DefaultHttp2HeadersFrame(headers));
    return new Call(stream);
  }

  /** Sends a ping without waiting for the response. */
  void ping(long content) {
    var _ = channel.writeAndFlush(new DefaultHttp2PingFrame(content));
  }

  /** Changes the flow-control window of all calls. */
  void changeWindow(int bytes) {
    var _ =
        channel.writeAndFlush(
            new DefaultHttp2SettingsFrame(new Http2Settings().initialWindowSize(bytes)));
  }

  /** Stops reading, so that responses fill the socket buffers and then those of the broker. */
  void stopReading() {
    channel.config().setAutoRead(false);
  }

  boolean isOpen() {
    return channel.isActive();
  }

  @Override
  public void close() {
    var _ = channel.close().syncUninterruptibly();
  }

  /** Sends a request whose response is never read. */
  record Call(Http2StreamChannel stream) {

    /** Sends a complete message, but does not end the stream. */
    Call send(byte[] message) {
      return sendPart(message.length, message);
    }

    /** Sends the beginning of a message with an announced size of {@code size} bytes. */
    Call sendPart(int size, byte[] beginning) {
      byte[] prefix = ByteBuffer.allocate(5).put((byte) 0).putInt(size).array();
      return sendBytes(prefix).sendBytes(beginning);
    }

    Call sendBytes(byte[] bytes) {
      var _ = stream.writeAndFlush(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(bytes)));
      return this;
    }

    /** Ends the request stream, as clients do after the request of a unary call. */
    Call end() {
      var _ = stream.writeAndFlush(new DefaultHttp2DataFrame(true));
      return this;
    }

    /** Increases the flow-control window by nothing, which is an error in HTTP/2. */
    void causeError() {
      Channel connection = stream.parent();
      connection
          .eventLoop()
          .execute(
              () -> {
                ByteBuf frame =
                    Unpooled.buffer()
                        .writeMedium(4)
                        .writeByte(Http2FrameTypes.WINDOW_UPDATE)
                        .writeByte(0)
                        .writeInt(stream.stream().id())
                        .writeInt(0);
                // This client's HTTP/2 handlers would reject it.
                var _ = connection.pipeline().firstContext().writeAndFlush(frame);
              });
    }

    void cancel() {
      var _ = stream.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
    }
  }
}
