package dev.vez.systemtests.harness;

import dev.vez.cli.demo.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** Forwards connections to a port of this machine, and records what both sides send. */
public final class WireTap implements AutoCloseable {

  private final int port = LoopbackPorts.free();
  private final Flow traffic = new Flow();
  private final LinkProxy proxy;

  private WireTap(int targetPort) {
    traffic.startRecording();
    proxy =
        LinkProxy.open(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            targetPort,
            traffic,
            traffic);
  }

  /** Starts to listen on a free port. */
  public static WireTap before(int targetPort) {
    return new WireTap(targetPort);
  }

  /** The port to connect to, as {@code host:port}. */
  public String address() {
    return "127.0.0.1:" + port;
  }

  /** Returns everything that was sent since the last call, as ISO 8859-1 text. */
  public String take() {
    String text = new String(traffic.recorded(), StandardCharsets.ISO_8859_1);
    traffic.startRecording();
    return text;
  }

  @Override
  public void close() {
    proxy.close();
  }
}
