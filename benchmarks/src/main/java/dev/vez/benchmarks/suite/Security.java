package dev.vez.benchmarks.suite;

import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ClientOptions;
import dev.vez.client.ProducerOptions;
import dev.vez.client.TlsOptions;
import dev.vez.client.VezClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Streamed publishes with TLS and an API key, compared with a broker that has neither. */
final class Security implements Workload {

  private static final String RATIO = "enqueue_with_tls_and_key";
  private static final String QUEUE = "enqueue";
  private static final long WARM_UP_MILLIS = 15_000;

  /** Until the other broker has written its memtables. */
  private static final long SETTLE_MILLIS = 500;

  private static final long WINDOW_MILLIS = 1_000;
  private static final int ROUNDS = 9;

  @Override
  public String group() {
    return "tls";
  }

  @Override
  public List<String> names() {
    return List.of(RATIO);
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest plain = bench.startBroker();
        BrokerUnderTest secured = startSecured(bench.newFolder());
        VezClient without = plain.connect();
        VezClient with = secured.connect()) {
      for (VezClient client : List.of(without, with)) {
        client.declareQueue(QUEUE);
        rate(client, WARM_UP_MILLIS);
      }
      double[] ratios = new double[ROUNDS];
      for (int i = 0; i < ROUNDS; i++) {
        ratios[i] = rate(with, SETTLE_MILLIS) / rate(without, SETTLE_MILLIS);
      }
      figures.add(RATIO, 100 * Bench.median(ratios), "% of the rate without");
    }
  }

  private static BrokerUnderTest startSecured(Path folder)
      throws IOException, InterruptedException {
    Duration validity = Duration.ofDays(1);
    CertificateAuthority authority = CertificateAuthority.create("benchmark", validity);
    Identity server = authority.issueServer(List.of("127.0.0.1"), validity);
    Path trusted =
        Files.writeString(folder.resolve("ca.pem"), PemFile.of(authority.identity().certificate()));
    String apiKey = UUID.randomUUID().toString();
    String sections =
        """
        [auth]
        bootstrap_apikey = "%s"
        [tls]
        cert_file = '%s'
        key_file = '%s'
        """
            .formatted(
                apiKey,
                Files.writeString(folder.resolve("server.pem"), PemFile.of(server.certificate())),
                Files.writeString(folder.resolve("server.key"), PemFile.of(server.key())));
    BrokerUnderTest broker =
        new BrokerUnderTest(
            folder,
            sections,
            ClientOptions.DEFAULT.withTls(new TlsOptions(trusted, null, null)).withApiKey(apiKey));
    broker.start();
    return broker;
  }

  private static double rate(VezClient client, long warmUpMillis) throws InterruptedException {
    AtomicLong accepted = new AtomicLong();
    try (Feed _ =
        Feed.unbounded(client, ProducerOptions.DEFAULT, QUEUE, accepted::incrementAndGet)) {
      return Bench.rate(accepted, warmUpMillis, WINDOW_MILLIS);
    }
  }
}
