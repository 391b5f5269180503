package dev.vez.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.cli.support.CommandFailure;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AwsConnectionsTest {

  @Test
  void shouldChooseTheProxyByScheme() {
    Map<String, String> both =
        Map.of("HTTPS_PROXY", "secure:3128", "http_proxy", "http://plain:80");

    assertThat(proxyFor("https://s3.example", both)).contains(URI.create("http://secure:3128"));
    assertThat(proxyFor("http://s3.example", both)).contains(URI.create("http://plain:80"));
    assertThat(proxyFor("https://s3.example", Map.of("HTTP_PROXY", "plain:80"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "*, true",
    "s3.corp.example, true",
    "'localhost, .corp.example', true",
    "CORP.example, true",
    "*.example, true",
    "s3.corp.example:9000, true",
    "s3.corp.example:443, false",
    "orp.example, false",
    "',', false"
  })
  void shouldBypassTheProxyForHostsInNoProxy(String noProxy, boolean isDirect) {
    Map<String, String> environment = Map.of("HTTPS_PROXY", "proxy:3128", "NO_PROXY", noProxy);

    assertThat(proxyFor("https://s3.corp.example:9000/b", environment).isEmpty())
        .isEqualTo(isDirect);
  }

  @ParameterizedTest
  @ValueSource(strings = {"socks5://me:secret@proxy:1080", "http://me:secret @proxy"})
  void shouldRejectAnUnusableProxyWithoutShowingItsPassword(String proxy) {
    assertThatThrownBy(() -> proxyFor("https://s3.example", Map.of("HTTPS_PROXY", proxy)))
        .isInstanceOf(CommandFailure.class)
        .hasMessageStartingWith("HTTPS_PROXY must have the form")
        .hasMessageNotContaining("secret");
  }

  private static Optional<URI> proxyFor(String url, Map<String, String> environment) {
    return new AwsConnections(new AwsSettings(environment)).proxyFor(URI.create(url));
  }
}
