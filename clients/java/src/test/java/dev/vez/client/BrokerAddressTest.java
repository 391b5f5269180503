package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BrokerAddressTest {

  @ParameterizedTest
  @CsvSource({
    "http://localhost:5555, http://localhost:5555",
    "http://localhost, http://localhost:5555",
    "http://localhost/, http://localhost:5555",
    "localhost:6000, http://localhost:6000",
    "10.0.0.1, http://10.0.0.1:5555",
    "http://[::1]:6000, http://[::1]:6000",
  })
  void shouldReadAddresses(String text, String address) {
    assertThat(BrokerAddress.parse(text)).hasToString(address);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "http://",
        "http://:5555",
        "ftp://localhost:5555",
        "http://localhost:0",
        "http://localhost:65536",
        "http://localhost:x",
        "http://localhost:5555/queue",
        "http://user@localhost:5555",
        "http://localhost:5555?x=y",
        "two words",
        "::1",
      })
  void shouldRefuseWhatIsNoAddress(String text) {
    assertThatThrownBy(() -> BrokerAddress.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("Invalid address ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "node1 | http://node1:5555",
        "node1:6000,node2, node3 | http://node1:6000 http://node2:5555 http://node3:5555",
        "https://node1,node2:6000 | https://node1:5555 https://node2:6000",
        "https://node1,http://node2,node3 | https://node1:5555 http://node2:5555 http://node3:5555",
        "[::1]:6000,[::1]:6001 | http://[::1]:6000 http://[::1]:6001",
      })
  void shouldReadSeveralAddresses(String text, String addresses) {
    assertThat(BrokerAddress.parseAll(text).stream().map(BrokerAddress::toString))
        .containsExactly(addresses.split(" "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "node1,", ",node1", "node1,,node2", "node1 node2", "node1;node2"})
  void shouldRefuseAListWithSomethingElse(String text) {
    assertThatThrownBy(() -> BrokerAddress.parseAll(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("Invalid address ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a=https://a1:5555,a2:5555;b=b1:5555;pin:acme=a", "a=a1", "a1;b1"})
  void shouldExplainThatCellsAreNotSupported(String text) {
    assertThatThrownBy(() -> BrokerAddress.parseAll(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "Invalid address \"%s\"; cells are no longer supported: list the nodes of one cluster,"
                + " separated by commas, and scale out with Raft groups",
            text);
  }

  @Test
  void shouldNotForgetThatAnAddressWantsEncryption() {
    BrokerAddress address = BrokerAddress.parse("https://localhost:6000");

    assertThat(address).isEqualTo(new BrokerAddress("localhost", 6000, true));
    assertThat(address).hasToString("https://localhost:6000");
    assertThat(BrokerAddress.parse("localhost").secured()).hasToString("https://localhost:5555");
  }
}
