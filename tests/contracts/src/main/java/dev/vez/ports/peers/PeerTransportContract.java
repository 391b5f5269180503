package dev.vez.ports.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.runtime.Conditions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Requirements for every {@link PeerTransport}. */
public abstract class PeerTransportContract {

  private static final long LONG_MILLIS = 60_000;

  /** Returns the transport of a node that belongs to the cluster. */
  protected abstract PeerTransport peers();

  /** Starts a node and returns its address. */
  protected abstract String serve(PeerService service);

  /** Returns an address without a node. */
  protected abstract String deadAddress();

  /** Breaks all connections to a node, which stays unreachable. */
  protected abstract void breakOff(String address);

  /** Waits until a condition is true, or fails after a timeout. */
  protected void await(BooleanSupplier condition) {
    Conditions.await(condition);
  }

  @Test
  void shouldCarryAQuestionAndItsAnswer() {
    Desk desk = new Desk();
    String address = serve(desk);
    assertThat(result(peers().ask(address, Lane.ENGINE, bytes("a"), LONG_MILLIS)))
        .isEqualTo(new PeerResponse.Answered(bytes("a!")));
    assertThat(result(peers().ask(address, Lane.ENGINE, Bytes.EMPTY, LONG_MILLIS)))
        .isEqualTo(new PeerResponse.Answered(bytes("!")));
  }

  @Test
  void shouldCarryWhatIsAsLargeAsTheLargestMessage() {
    String address = serve(new Desk());
    Bytes large = Bytes.wrap(new byte[4 << 20]);
    PeerResponse answer = result(peers().ask(address, Lane.ENGINE, large, LONG_MILLIS));
    assertThat(answer)
        .isInstanceOfSatisfying(
            PeerResponse.Answered.class,
            it -> assertThat(it.answer().size()).isEqualTo(1 + (4 << 20)));
  }

  @Test
  void shouldSayThatNobodyHasTakenIt() {
    assertThat(result(peers().ask(deadAddress(), Lane.ENGINE, bytes("a"), LONG_MILLIS)))
        .isInstanceOf(PeerResponse.NotTaken.class);
  }

  @Test
  void shouldSayThatAQuestionWasNotUnderstood() {
    String address = serve(new Desk());
    assertThat(result(peers().ask(address, Lane.ENGINE, bytes("nonsense"), LONG_MILLIS)))
        .isInstanceOf(PeerResponse.NotTaken.class);
  }

  @Test
  void shouldNotKnowWhatBecameOfAQuestionWhoseConnectionBroke() {
    Desk desk = new Desk();
    String address = serve(desk);
    CompletionStage<PeerResponse> answer =
        peers().ask(address, Lane.ENGINE, bytes("wait"), LONG_MILLIS);
    await(() -> desk.asked.contains("wait"));
    breakOff(address);
    assertThat(result(answer)).isInstanceOf(PeerResponse.Unknown.class);
    assertThat(desk.asked).containsExactly("wait");
  }

  @Test
  void shouldNotKnowWhatBecameOfAQuestionThatFailed() {
    String address = serve(new Desk());
    assertThat(result(peers().ask(address, Lane.ENGINE, bytes("fail"), LONG_MILLIS)))
        .isInstanceOf(PeerResponse.Unknown.class);
  }

  @Test
  void shouldTellThatANodeIsGone() {
    String address = serve(new Desk());
    AtomicInteger gone = new AtomicInteger();
    AtomicInteger neverThere = new AtomicInteger();
    AtomicInteger notWatched = new AtomicInteger();
    peers().watch(address, gone::incrementAndGet);
    peers().watch(deadAddress(), neverThere::incrementAndGet);
    peers().watch(address, notWatched::incrementAndGet).close();
    assertThat(result(peers().ask(address, Lane.ENGINE, bytes("a"), LONG_MILLIS)))
        .isInstanceOf(PeerResponse.Answered.class);
    assertThat(gone).hasValue(0);

    breakOff(address);

    await(() -> gone.get() > 0);
    // A request may still use the old connection until that is closed.
    await(
        () ->
            result(peers().ask(address, Lane.ENGINE, bytes("a"), LONG_MILLIS))
                instanceof PeerResponse.NotTaken);
    assertThat(gone).hasValue(1);
    assertThat(neverThere).hasValue(0);
    assertThat(notWatched).hasValue(0);
  }

  private PeerResponse result(CompletionStage<PeerResponse> answer) {
    CompletableFuture<PeerResponse> future = answer.toCompletableFuture();
    await(future::isDone);
    return future.join();
  }

  protected static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(Bytes bytes) {
    return new String(bytes.toByteArray(), StandardCharsets.UTF_8);
  }

  private static Bytes exclaimed(Bytes bytes) {
    byte[] result = java.util.Arrays.copyOf(bytes.toByteArray(), bytes.size() + 1);
    result[bytes.size()] = '!';
    return Bytes.wrap(result);
  }

  /** Responds to requests by repeating them with an exclamation mark. */
  private static final class Desk implements PeerService {

    private final List<String> asked = new CopyOnWriteArrayList<>();

    @Override
    public CompletionStage<Bytes> asked(long caller, Bytes question) {
      understand(question);
      asked.add(question.size() > 100 ? "large" : text(question));
      return switch (text(question)) {
        case "wait" -> new CompletableFuture<>();
        case "fail" -> CompletableFuture.failedFuture(new IllegalStateException("told to fail"));
        default -> CompletableFuture.completedFuture(exclaimed(question));
      };
    }

    private static void understand(Bytes question) {
      if (text(question).equals("nonsense")) {
        throw new IllegalArgumentException("Expected sense");
      }
    }
  }
}
