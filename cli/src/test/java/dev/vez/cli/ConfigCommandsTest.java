package dev.vez.cli;

import static dev.vez.cli.Invocation.printed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.ConfigEntry;
import dev.vez.protos.vez.v1.GetConfigRequest;
import dev.vez.protos.vez.v1.ListConfigRequest;
import dev.vez.protos.vez.v1.ListConfigResponse;
import dev.vez.protos.vez.v1.SetConfigRequest;
import io.grpc.Status;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ConfigCommandsTest {

  @AutoClose private final CannedBroker broker = new CannedBroker();

  @Test
  void shouldSetAKey() {
    assertThat(vez("config", "set", "throttle.a", "10,20"))
        .isEqualTo(printed("Set \"throttle.a\" = \"10,20\"\n"));
    assertThat(vez("config", "set", "k", "")).isEqualTo(printed("Removed \"k\"\n"));
    assertThat(vez("config", "set", "k", "", "--output", "json")).isEqualTo(printed("{}\n"));

    assertThat(broker.requests)
        .containsExactly(set("throttle.a", "10,20"), set("k", ""), set("k", ""));
  }

  @Test
  void shouldShowTheValueOfAKey() {
    broker.configValue = "10,20";

    assertThat(vez("config", "get", "k")).isEqualTo(printed("k: 10,20\n"));
    assertThat(vez("config", "get", "k", "--output", "json"))
        .isEqualTo(printed("{\"value\":\"10,20\"}\n"));

    assertThat(broker.requests).containsOnly(get("k")).hasSize(2);
  }

  @Test
  void shouldSayThatAKeyIsNotSet() {
    assertThat(vez("config", "get", "k")).isEqualTo(printed("k: (not set)\n"));
    assertThat(vez("config", "get", "k", "--output", "json"))
        .isEqualTo(printed("{\"value\":\"\"}\n"));
  }

  @Test
  void shouldListKeysAndValues() {
    broker.config =
        ListConfigResponse.newBuilder()
            .addEntries(ConfigEntry.newBuilder().setKey("a").setValue("1\u001b[31m"))
            .addEntries(ConfigEntry.newBuilder().setKey("throttle.a").setValue("10,20"))
            .build();

    assertThat(vez("config", "list"))
        .isEqualTo(
            printed(
                """
                KEY         VALUE
                a           1?[31m
                throttle.a  10,20
                """));
    assertThat(vez("config", "list", "--output", "json"))
        .isEqualTo(
            printed(
                "{\"entries\":[{\"key\":\"a\",\"value\":\"1\\u001b[31m\"},"
                    + "{\"key\":\"throttle.a\",\"value\":\"10,20\"}]}\n"));
    assertThat(broker.requests).containsOnly(ListConfigRequest.getDefaultInstance()).hasSize(2);
  }

  @Test
  void shouldSayThatThereIsNoConfiguration() {
    assertThat(vez("config", "list", "--prefix", "throttle."))
        .isEqualTo(printed("No config entries found.\n"));

    assertThat(broker.requests)
        .startsWith(ListConfigRequest.newBuilder().setPrefix("throttle.").build());
  }

  @Test
  void shouldTellWhyAValueIsRefused() {
    broker.failure = Status.INVALID_ARGUMENT.withDescription("value: expected something else");

    assertThat(vez("config", "set", "throttle.a", "fast"))
        .isEqualTo(new Invocation(1, "", "Error: value: expected something else\n"));
  }

  private Invocation vez(String... args) {
    return broker.vez(args);
  }

  private static GetConfigRequest get(String key) {
    return GetConfigRequest.newBuilder().setKey(key).build();
  }

  private static SetConfigRequest set(String key, String value) {
    return SetConfigRequest.newBuilder().setKey(key).setValue(value).build();
  }
}
