package dev.vez.systemtests.http;

import dev.vez.app.tls.TrustManagers;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.TestCertificates;
import java.net.URI;
import java.util.List;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Connects the AWS SDK for Java to a broker. */
final class Sqs {

  private Sqs() {}

  static SqsClient client(Broker broker, String apiKey) {
    TrustManager[] trusted = {
      TrustManagers.of(List.of(TestCertificates.CA.identity().certificate()))
    };
    return SqsClient.builder()
        .endpointOverride(URI.create(broker.httpUrl()))
        .region(Region.US_EAST_1)
        .credentialsProvider(() -> AwsSessionCredentials.create("any", "any", apiKey))
        .httpClientBuilder(
            UrlConnectionHttpClient.builder().tlsTrustManagersProvider(() -> trusted))
        .build();
  }
}
