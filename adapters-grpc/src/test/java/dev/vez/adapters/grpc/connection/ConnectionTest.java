package dev.vez.adapters.grpc.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.FakeCaller;
import dev.vez.adapters.grpc.codec.RelayedCaller;
import dev.vez.ports.limit.FairQuota;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionTest {

  private static final String NO_KEY = "";

  private final FairQuota<String> inUse =
      new FairQuota<>("limits.connections_max", "connections", 8, 8);
  private final SequencedSet<Connection> idle = new LinkedHashSet<>();

  @Test
  void shouldCountCallersWithoutAKeyByAddress() {
    List<Connection> greedy = Stream.generate(() -> connect("a")).limit(8).toList();

    assertThat(greedy).filteredOn(each -> each.callStarted(call(NO_KEY))).hasSize(4);
    assertThat(connect("b").callStarted(call(NO_KEY))).isTrue();
  }

  @Test
  void shouldCountConnectionsOnlyWhileTheyHaveCalls() {
    for (int i = 0; i < 20; i++) {
      Connection connection = connect("a");
      assertThat(connection.callStarted(call("key"))).isTrue();
      assertThat(connection.callStarted(call("key"))).isTrue();
      connection.callEnded();
      assertThat(idle).doesNotContain(connection);
      connection.callEnded();
      assertThat(idle).contains(connection);
    }
  }

  @Test
  void shouldForgetClosedConnections() {
    Connection connection = connect("a");
    assertThat(connection.callStarted(call("key"))).isTrue();

    connection.closed();
    connection.callEnded();

    assertThat(idle).isEmpty();
  }

  private Connection connect(String address) {
    return new Connection(new EmbeddedChannel(), address, inUse, idle);
  }

  private static CallOrigin call(String key) {
    return new CallOrigin(1, new FakeCaller(key), new RelayedCaller(1, "", "", ""));
  }
}
