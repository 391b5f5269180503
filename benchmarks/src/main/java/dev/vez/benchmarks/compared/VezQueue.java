package dev.vez.benchmarks.compared;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A queue in Vez. */
public final class VezQueue implements ComparedQueue {

  private final Runnable closing;
  private final Supplier<VezClient> connecting;
  private final VezClient client;
  private final Producer producer;
  private final List<Runnable> consumers = new ArrayList<>();

  /**
   * Creates the queue.
   *
   * @param closing ends the broker
   * @param connecting opens a connection
   */
  public VezQueue(Runnable closing, Supplier<VezClient> connecting) {
    this.closing = closing;
    this.connecting = connecting;
    this.client = connecting.get();
    client.declareQueue(NAME);
    this.producer = client.producer(ProducerOptions.DEFAULT);
  }

  @Override
  public CompletionStage<?> send(ByteString payload) {
    return producer.send(Message.of(NAME, payload));
  }

  @Override
  public void consume(int prefetch, Consumer<ByteString> onMessage) {
    VezClient own = connecting.get();
    dev.vez.client.Consumer subscribed =
        own.consume(
            NAME,
            ConsumeOptions.DEFAULT.withPrefetch(prefetch),
            job -> onMessage.accept(UnsafeByteOperations.unsafeWrap(job.payload())));
    consumers.add(subscribed::close); // Waits for the acks.
    consumers.add(own::close);
  }

  @Override
  public void endConsumers() {
    consumers.forEach(Runnable::run);
    consumers.clear();
  }

  @Override
  public void close() {
    endConsumers();
    producer.close();
    client.close();
    closing.run();
  }
}
