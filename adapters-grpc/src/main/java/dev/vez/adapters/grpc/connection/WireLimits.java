package dev.vez.adapters.grpc.connection;

/**
 * Limits for the resources shared by all clients of a node.
 *
 * @param connectionsMax maximum number of open connections, 2 to 1,000,000; at the limit, the
 *     server closes an idle connection
 * @param transportBytesMax memory for incomplete requests and unsent responses, 1 MiB to 1 TiB
 * @param requestBytesMax memory for requests that the engine has not answered, 1 MiB to 64 GiB
 * @param streamWindowBytes HTTP/2 flow-control window: how many bytes a client may send on a stream
 *     before the server reads them, 64 KiB to 8 MiB. For long-distance links, set it to about
 *     bandwidth times round-trip time.
 */
public record WireLimits(
    int connectionsMax, long transportBytesMax, long requestBytesMax, int streamWindowBytes) {

  /** 4,096 connections, 256 MiB for the transport, 64 MiB for requests; windows of 512 KiB. */
  public static final WireLimits DEFAULT = new WireLimits(4_096, 256 << 20, 64 << 20, 512 << 10);

  public WireLimits {
    SettingChecks.inRange("connectionsMax", connectionsMax, 2, 1_000_000);
    SettingChecks.inRange("transportBytesMax", transportBytesMax, 1 << 20, 1L << 40);
    SettingChecks.inRange("requestBytesMax", requestBytesMax, 1 << 20, 1L << 36);
    SettingChecks.inRange("streamWindowBytes", streamWindowBytes, 64 << 10, 8 << 20);
  }
}
