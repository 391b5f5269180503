package dev.vez.ports.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.message.Bytes;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class InMemoryNetworkTest extends PeerTransportContract {

  private final ArrayDeque<Runnable> wire = new ArrayDeque<>();
  private final InMemoryNetwork network = new InMemoryNetwork(wire::add);
  private final PeerTransport peers = network.peersOf(1, "me:1");
  private int nodes;

  @Override
  protected PeerTransport peers() {
    return peers;
  }

  @Override
  protected String serve(PeerService service) {
    String address = "node-" + ++nodes + ":1";
    network.serve(address, service);
    return address;
  }

  @Override
  protected String deadAddress() {
    return "nobody:1";
  }

  @Override
  protected void breakOff(String address) {
    network.stopServing(address);
  }

  @Override
  protected void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(wire).isNotEmpty();
      wire.remove().run();
    }
  }

  @Test
  void shouldEndRequestsThatARestartedNodeHasNotAnswered() {
    PeerService neverAnswers = (_, _) -> new CompletableFuture<>();
    String address = serve(neverAnswers);
    var response = peers.ask(address, PeerTransport.Lane.ENTRIES, Bytes.EMPTY, 3_000);
    wire.remove().run();
    assertThat(response).isNotDone();

    network.serve(address, neverAnswers);

    assertThat(response).isCompletedWithValueMatching(PeerResponse.Unknown.class::isInstance);
  }
}
