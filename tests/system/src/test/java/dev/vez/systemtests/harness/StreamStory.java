package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.Event.Delivered;
import dev.vez.systemtests.harness.Event.StreamOpened;
import java.util.ArrayList;
import java.util.List;

/** The stream of one consumer. It ends with its incarnation at the latest. */
public final class StreamStory {

  private final StreamOpened opened;
  private final List<Delivered> deliveries = new ArrayList<>();

  StreamStory(StreamOpened opened) {
    this.opened = opened;
  }

  void delivered(Delivered event) {
    deliveries.add(event);
  }

  /** Number of the stream. */
  public int number() {
    return opened.stream();
  }

  /** The queue. */
  public String queue() {
    return opened.queue();
  }

  /** The connected broker process. */
  public int incarnation() {
    return opened.incarnation();
  }

  /** Time before which no message was leased to this stream. */
  public long openedAt() {
    return opened.at();
  }

  /** Deliveries in the order in which they were received, which is the order of their leases. */
  public List<Delivered> deliveries() {
    return deliveries;
  }
}
