package dev.vez.app.server;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.app.tls.GeneratedSecret;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupBudgetsTest {

  @Test
  void shouldAllowEightGroupsByDefaultAndMoreWithSmallerMessages() {
    assertThatCode(() -> check(256, "groups.max=8")).doesNotThrowAnyException();
    assertThatCode(() -> check(512, "groups.max=32", "server.max_message_bytes=1048576"))
        .doesNotThrowAnyException();
  }

  @Test
  void shouldNameValuesThatSuffice() {
    assertThatThrownBy(() -> check(256, "groups.max=16"))
        .isInstanceOf(StartFailure.class)
        .hasMessageContainingAll("`memory.store_bytes` to 335544320", "more than 480 MiB");
    assertThatCode(() -> check(481, "groups.max=16", "memory.store_bytes=335544320"))
        .doesNotThrowAnyException();
  }

  private static void check(long heapMib, String... settings) {
    var cluster =
        Stream.of(
            "cluster.enabled=true",
            "cluster.node_id=1",
            "server.listen_addr=127.0.0.1:5555",
            "cluster.bind_addr=127.0.0.1:5556",
            "cluster.secret=" + GeneratedSecret.create());
    GroupBudgets.check(
        TestConfig.with(
            Path.of("data"), Stream.concat(cluster, Stream.of(settings)).toArray(String[]::new)),
        heapMib << 20);
  }
}
