package dev.vez.systemtests.http;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.app.tls.TrustManagers;
import dev.vez.cli.demo.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Three nodes that require TLS and an API key. */
final class SecureCluster implements AutoCloseable {

  static final String KEY = "a-bootstrap-key-of-more-than-32-characters";
  private static final Duration DAY = Duration.ofDays(1);

  private final CertificateAuthority authority = CertificateAuthority.create("Vez CA", DAY);
  private final String secret = GeneratedSecret.create();
  private final String firstPeer = "127.0.0.1:" + LoopbackPorts.free();
  private final Path folder;
  private final List<VezServer> nodes = new ArrayList<>();

  /**
   * @param folder an existing folder for the data and certificates of the nodes
   */
  SecureCluster(Path folder) throws IOException {
    this.folder = folder;
    Identity broker = authority.issueServer(List.of("localhost"), DAY);
    Files.writeString(folder.resolve("broker.pem"), PemFile.of(broker.certificate()));
    Files.writeString(folder.resolve("broker.key"), PemFile.of(broker.key()));
    Files.writeString(authorityFile(), PemFile.of(authority.identity().certificate()));
    for (int node = 1; node <= 3; node++) {
      nodes.add(start(node));
    }
  }

  private VezServer start(int node) {
    return VezServer.start(
        TestConfig.with(
            folder.resolve("node-" + node),
            "http.listen_addr=localhost:0",
            "server.listen_addr=127.0.0.1:" + LoopbackPorts.free(),
            "tls.cert_file=" + folder.resolve("broker.pem"),
            "tls.key_file=" + folder.resolve("broker.key"),
            "auth.bootstrap_apikey=" + KEY,
            "cluster.enabled=true",
            "cluster.node_id=" + node,
            "cluster.secret=" + secret,
            "cluster.peers=" + (node == 1 ? "" : firstPeer),
            "cluster.bind_addr=" + (node == 1 ? firstPeer : "127.0.0.1:" + LoopbackPorts.free())));
  }

  /** The certificate that clients must trust. */
  Path authorityFile() {
    return folder.resolve("ca.pem");
  }

  /** URL of the HTTP server of a node. Node 1 leads. */
  String url(int node) {
    return "https://localhost:" + nodes.get(node - 1).httpPort();
  }

  /** Returns a client of a node. */
  SqsClient client(int node) {
    TrustManager[] trusted = {TrustManagers.of(List.of(authority.identity().certificate()))};
    return SqsClient.builder()
        .endpointOverride(URI.create(url(node)))
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsSessionCredentials.create("any", "any", KEY)))
        .httpClientBuilder(
            UrlConnectionHttpClient.builder().tlsTrustManagersProvider(() -> trusted))
        .build();
  }

  @Override
  public void close() {
    nodes.reversed().forEach(VezServer::close);
  }
}
