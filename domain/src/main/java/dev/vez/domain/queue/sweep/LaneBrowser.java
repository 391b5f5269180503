package dev.vez.domain.queue.sweep;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.StateReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of {@link MessageBrowser} for the pending messages of lanes. */
final class LaneBrowser {
  private final StateReader reader;

  LaneBrowser(StateReader reader) {
    this.reader = reader;
  }

  /** Returns the view of a message in a flow. A front has the position that it has in its lane. */
  static MessageView viewOf(MessageRecord record) {
    LaneRef lane = record.message().lane();
    MessageView inFlow =
        MessageView.of(record.tenant(), Place.PENDING, record.position(), record.message());
    return lane.isActive() ? inFlow.at(lane.position()) : inFlow;
  }

  /** Returns the messages of one lane from a position on, including its front. */
  MessagePage readOne(Flow flow, String name, MessagePosition from, long untilIndex, int max) {
    List<MessageView> found = new ArrayList<>();
    LaneRecord lane = reader.readLane(flow.queue.id, flow.tenant, name).orElse(null);
    MessageCursor next =
        lane == null ? null : read(lane, from, untilIndex, /* hasFronts= */ true, max, found);
    return new MessagePage(found, next);
  }

  /**
   * Adds the messages of all lanes of a flow, one lane after the other.
   *
   * @param max maximum number of messages, and of lanes to inspect
   * @return the cursor at which to continue, or null if the lanes have no more messages
   */
  @Nullable MessageCursor readAll(
      Flow flow,
      MessageCursor from,
      long untilIndex,
      boolean hasFronts,
      int max,
      List<MessageView> found) {
    int sizeMax = found.size() + max;
    List<LaneRecord> lanes = reader.readLanes(flow.queue.id, flow.tenant, from.lane(), max + 1);
    for (int i = 0; i < lanes.size(); i++) {
      LaneRecord lane = lanes.get(i);
      MessagePosition start =
          lane.lane().equals(from.lane()) ? from.position() : MessagePosition.NONE;
      MessageCursor next =
          i == max || found.size() == sizeMax
              ? new MessageCursor(flow.tenant, 0, start, lane.lane())
              : read(lane, start, untilIndex, hasFronts, sizeMax - found.size(), found);
      if (next != null) {
        return next;
      }
    }
    return null;
  }

  private @Nullable MessageCursor read(
      LaneRecord lane,
      MessagePosition from,
      long untilIndex,
      boolean hasFronts,
      int max,
      List<MessageView> found) {
    String tenant = lane.tenant();
    List<MessageMetadata> messages = new ArrayList<>();
    if (hasFronts
        && lane.front() instanceof LaneRecord.Front(var inLane, var inFlow)
        && inLane.compareTo(from) >= 0) {
      messages.add(reader.readMessages(lane.queue(), tenant, inFlow, 1).getFirst().message());
    }
    if (lane.waiting() > 0) {
      // Does not read the deleted rows before the first message.
      MessagePosition start = from.compareTo(lane.first()) < 0 ? lane.first() : from;
      reader
          .readLaneMessages(lane.queue(), tenant, lane.lane(), start, max + 1)
          .forEach(record -> messages.add(record.message()));
    }
    // A message that has returned may be ahead of the front.
    messages.sort(Comparator.comparing(message -> message.lane().position()));

    Place place = new Place.InLane(lane.lane());
    for (int i = 0; i < messages.size(); i++) {
      MessagePosition position = messages.get(i).lane().position();
      if (position.index() >= untilIndex) {
        break;
      }
      MessageView view = MessageView.of(tenant, place, position, messages.get(i));
      if (i == max) {
        return view.cursor();
      }
      found.add(view);
    }
    return null;
  }
}
