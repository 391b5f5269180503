package dev.vez.adapters.http;

import java.net.InetSocketAddress;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the HTTP server.
 *
 * @param address address to listen on; port 0 selects a free port
 * @param tls for HTTPS; null for HTTP
 * @param hasClientCertificates whether clients of the broker need a certificate
 * @param metricsToken what {@code /metrics} requires in the header {@code Authorization: Bearer
 *     TOKEN}; empty to deny all access, null to allow anyone
 * @param hasConsoleActions whether the web console can make changes
 * @param connectionsMax maximum number of open connections, 1 or more
 * @param requestBytesMax maximum size of a request body, in bytes
 * @param memoryBytesMax memory for the requests of all clients together, in bytes
 */
public record HttpServerSettings(
    InetSocketAddress address,
    @Nullable SSLContext tls,
    boolean hasClientCertificates,
    @Nullable String metricsToken,
    boolean hasConsoleActions,
    int connectionsMax,
    int requestBytesMax,
    long memoryBytesMax) {}
