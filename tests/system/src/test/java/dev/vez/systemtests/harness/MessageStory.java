package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.Event.Delivered;
import dev.vez.systemtests.harness.Event.Enqueue;
import dev.vez.systemtests.harness.Event.EnqueueAnswered;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All events of one message. */
public final class MessageStory {

  private final Enqueue enqueue;
  private final List<Delivery> deliveries = new ArrayList<>();
  private final List<SettleCall> settleCalls = new ArrayList<>();
  private @Nullable EnqueueAnswered answer;

  MessageStory(Enqueue enqueue) {
    this.enqueue = enqueue;
  }

  /** Number of the message. */
  public long number() {
    return enqueue.message();
  }

  /** The enqueue. */
  public Enqueue enqueue() {
    return enqueue;
  }

  /** The response to the enqueue, null if there was none. */
  public @Nullable EnqueueAnswered answer() {
    return answer;
  }

  /** Outcome of the enqueue as its producer knows it; {@link Answer#UNKNOWN} without a response. */
  public Answer outcome() {
    return answer == null ? Answer.UNKNOWN : answer.answer();
  }

  /** Deliveries to all consumers, in the order in which they were received. */
  public List<Delivery> deliveries() {
    return deliveries;
  }

  /** Settlements by all consumers, in the order in which they were started. */
  public List<SettleCall> settleCalls() {
    return settleCalls;
  }

  void answered(EnqueueAnswered event) {
    answer = event;
  }

  void delivered(StreamStory stream, Delivered event) {
    deliveries.add(new Delivery(stream, event));
  }

  void settling(SettleCall call) {
    settleCalls.add(call);
  }

  @Override
  public String toString() {
    return "message " + number();
  }

  /** One delivery of the message. */
  public record Delivery(StreamStory stream, Delivered event) {
    public long at() {
      return event.at();
    }

    public int attempts() {
      return event.attempts();
    }

    public int incarnation() {
      return stream.incarnation();
    }
  }
}
