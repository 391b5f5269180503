package dev.vez.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class ContextCommandsTest {

  @AutoClose private final CannedBroker staging = new CannedBroker();
  @AutoClose private final CannedBroker production = new CannedBroker();
  private final Map<String, String> environment = new HashMap<>();

  @TempDir private Path home;

  @BeforeEach
  void add() throws IOException {
    environment.put("HOME", home.toString());
    add("staging", staging);
    add("prod", production);
  }

  private void add(String name, CannedBroker broker) throws IOException {
    Path key = Files.writeString(home.resolve(name + ".key"), "of-" + name + "\n");
    assertThat(
            vez("context", "add", name, "--addr", broker.address(), "--api-key-file", "" + key)
                .out())
        .isEqualTo("Added context \"" + name + "\"\n");
  }

  @Test
  void shouldUseAContextByDefault() {
    assertThat(vez("context", "use", "staging").out()).isEqualTo("Using context \"staging\"\n");
    assertThat(vez("queue", "list").code()).isZero();
    vez("context", "use", "prod");
    assertThat(vez("queue", "list").code()).isZero();

    assertThat(staging.tokens).containsOnly("Bearer of-staging");
    assertThat(production.tokens).containsOnly("Bearer of-prod");
  }

  @Test
  void shouldPreferTheContextOfTheCommandLine() {
    vez("context", "use", "staging");
    environment.put("VEZ_CONTEXT", "staging");
    environment.put("VEZ_ADDR", staging.address());
    environment.put("VEZ_API_KEY", "of-the-environment");

    assertThat(vez("--context", "prod", "queue", "list").code()).isZero();
    assertThat(vez("queue", "list", "--context", "prod").code()).isZero();

    assertThat(production.tokens).containsOnly("Bearer of-prod");
    assertThat(staging.tokens).isEmpty();
  }

  @Test
  void shouldPreferTheVariableToTheDefaultContext() {
    vez("context", "use", "staging");
    environment.put("VEZ_CONTEXT", "prod");

    assertThat(vez("queue", "list").code()).isZero();

    assertThat(production.tokens).isNotEmpty();
    assertThat(staging.tokens).isEmpty();
  }

  @Test
  void shouldKeepTheAddressesOfSeveralNodes() {
    vez("context", "add", "nodes", "--addr", "http://127.0.0.1:1," + staging.address());

    assertThat(vez("--context", "nodes", "queue", "list").code()).isZero();
  }

  /** Scripts that set the address must not depend on the contexts of a user. */
  @Test
  void shouldUseNoContextIfAnAddressIsGiven() {
    vez("context", "use", "staging");
    environment.put("VEZ_CONTEXT", "staging");
    assertThat(vez("--addr", production.address(), "queue", "list").code()).isZero();
    environment.put("VEZ_ADDR", production.address());
    assertThat(vez("queue", "list").code()).isZero();

    assertThat(production.tokens).as("no key of another broker").containsOnly("none");
    assertThat(staging.tokens).isEmpty();
  }

  @Test
  void shouldNotSendTheKeyOfOneBrokerToAnother() {
    vez("context", "add", "open", "--addr", staging.address());
    environment.put("VEZ_API_KEY", "of-the-environment");

    assertThat(vez("--context", "open", "queue", "list").code()).isZero();
    assertThat(vez("--context", "prod", "queue", "list", "--addr", staging.address()).err())
        .startsWith("Error: --addr cannot be combined with --context");

    assertThat(staging.tokens).containsOnly("none");
  }

  @Test
  void shouldOverrideSingleOptionsOfAContext() {
    assertThat(vez("--context", "staging", "--api-key", "mine", "queue", "list").code()).isZero();

    assertThat(staging.tokens).containsOnly("Bearer mine");
  }

  @Test
  void shouldListContextsAndMarkTheDefault() {
    vez("context", "use", "staging");

    assertThat(vez("context", "list").out())
        .containsPattern("(?m)^ +prod +" + production.address())
        .containsPattern("(?m)^\\* +staging +" + staging.address());
    vez("context", "use", "");
    assertThat(vez("context", "list").out()).contains("staging").doesNotContain("*");
  }

  @Test
  void shouldUseNoContextAfterItIsRemoved() {
    vez("context", "use", "staging");
    assertThat(vez("context", "remove", "staging").out())
        .isEqualTo("Removed context \"staging\"\n");

    assertThat(vez("context", "list").out()).contains("prod").doesNotContain("*", "staging");
    assertThat(vez("queue", "list", "--context", "staging").err())
        .isEqualTo(
            "Error: there is no context \"staging\"; \"vez context list\" shows all contexts\n");
  }

  @Test
  void shouldReplaceAContextWithAllItsOptions() {
    vez("context", "add", "prod", "--addr", staging.address());

    assertThat(vez("--context", "prod", "queue", "list").code()).isZero();
    assertThat(staging.tokens).containsOnly("none");
  }

  @Test
  void shouldRejectInvalidContexts() {
    assertThat(vez("context", "add", "a.b", "--addr", "http://x:1").err())
        .contains("must not be empty or contain dots");
    assertThat(vez("context", "add", "other").err()).contains("A context requires --addr");
    assertThat(vez("context", "add", "other", "--addr", "5555").err()).contains("HOST:PORT");
    assertThat(vez("context", "add", "other", "--addr", "x", "--api-key", "secret").err())
        .contains("--api-key-file");
    assertThat(vez("context", "add", "other", "--addr", "x", "--api-key-file", "none").err())
        .contains("cannot read the API key in none");
    assertThat(vez("context", "use", "other").err()).contains("there is no context \"other\"");
    assertThat(vez("context", "list").out()).doesNotContain("other", "a.b");
  }

  @Test
  void shouldPreferAnAddressWithoutTlsToTheCaOfTheEnvironment() {
    environment.put("VEZ_TLS_CA_CERT", "missing.pem");

    assertThat(vez("--addr", staging.address(), "queue", "list").code()).isZero();
    environment.put("VEZ_ADDR", staging.address());
    assertThat(vez("queue", "list").code()).isZero();
    assertThat(vez("--addr", staging.address().replace("http://", ""), "queue", "list").err())
        .contains("missing.pem")
        .endsWith(" (using VEZ_TLS_CA_CERT)\n");
  }

  @Test
  void shouldNameTheSourceOfASettingThatFails() {
    vez("context", "use", "staging");
    staging.failure = Status.UNAUTHENTICATED.withDescription("the API key is unknown");
    assertThat(vez("queue", "list").err())
        .contains("\"staging\" is in use, so VEZ_API_KEY is ignored");

    environment.put("VEZ_ADDR", "5555");
    assertThat(vez("queue", "list").err()).contains("but is 5555 (using VEZ_ADDR)");
  }

  @Test
  void shouldWarnOnceOfAnApiKeyInClearText() {
    // Not a loopback address, but a connection to it stays on this machine.
    String address = staging.address().replace("localhost", "0.0.0.0");

    assertThat(vez("--addr", address, "--api-key", "secret", "queue", "list").err())
        .isEqualTo("Warning: the API key is sent in clear text; use an https:// address\n");
    assertThat(vez("--addr", address, "queue", "list").err()).isEmpty();
    assertThat(vez("--context", "staging", "queue", "list").err()).isEmpty();
  }

  /** As with {@code --api-key-file <(vault read ...)}. A second read would wait for ever. */
  @Test
  @DisabledOnOs(OS.WINDOWS)
  void shouldReadAnApiKeyFromAPipe() throws IOException, InterruptedException {
    String pipe = home.resolve("pipe").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    Process writer = new ProcessBuilder("sh", "-c", "echo piped > \"$0\"", pipe).start();
    try {
      assertThat(vez("--addr", staging.address(), "--api-key-file", pipe, "queue", "list").code())
          .isZero();
    } finally {
      writer.destroy();
    }

    assertThat(staging.tokens).containsOnly("Bearer piped");
  }

  private Invocation vez(String... arguments) {
    return Invocation.in(environment, arguments);
  }
}
