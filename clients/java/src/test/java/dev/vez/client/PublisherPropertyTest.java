package dev.vez.client;

import static dev.vez.client.StreamingBroker.failed;
import static dev.vez.client.StreamingBroker.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.RetryKey;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The publisher against a broker that fills backlogs and loses answers at random. */
@Timeout(60)
final class PublisherPropertyTest {

  private static final String FULL = "TENANT_BACKLOG_FULL";
  private static final String UNKNOWN = "OUTCOME_UNKNOWN";
  private static final String INVALID = "INVALID_ARGUMENT";
  private static final List<String> TENANTS = List.of("acme", "zenith");

  @AutoClose private final StreamingBroker broker = new StreamingBroker();

  private record Run(String id, List<String> members, CompletableFuture<String> outcome) {}

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void shouldAcceptEachMessageOnceOrTellItsCaller(long seed) {
    Random random = new Random(seed);
    Faults faults = new Faults(new Random(random.nextLong()));
    broker.isBreaking = faults::breaksStream;
    broker.onBatch = faults::answer;
    List<Run> batches = new ArrayList<>();
    List<CompletableFuture<String>> sent = new ArrayList<>();

    try (VezClient client = broker.client();
        var threads = Executors.newCachedThreadPool()) {
      for (String id : List.of("a", "b", "c", "d")) {
        List<String> members = new ArrayList<>();
        IntStream.range(0, random.nextInt(5, 25)).forEach(row -> members.add(id + "/" + row));
        if (id.equals("d")) {
          members.add(random.nextInt(5), "d/invalid");
        }
        Message followUp = message(id, random);
        Batch.Members<RuntimeException> fill =
            batch -> members.forEach(each -> batch.publish(Message.of("q", each)));
        var ended = CompletableFuture.supplyAsync(() -> client.batch(followUp, fill), threads);
        batches.add(new Run(id, members, idOrReason(ended)));
      }
      for (int i = 0; i < 20; i++) {
        sent.add(idOrReason(client.send(message("" + i, random)).toCompletableFuture()));
        if (random.nextInt(3) == 0) {
          var _ = sent.get(i).join();
        }
      }
    }

    assertThat(faults.violations).isEmpty();
    assertThat(faults.accepted).doesNotHaveDuplicates();
    for (Run batch : batches.subList(0, 3)) {
      assertThat(batch.outcome().join()).isEqualTo(batch.id());
      assertThat(faults.accepted)
          .filteredOn(each -> each.startsWith(batch.id()))
          .isEqualTo(Stream.concat(Stream.of(batch.id()), batch.members().stream()).toList());
    }
    assertThat(batches.get(3).outcome().join()).isIn(INVALID, UNKNOWN);
    assertThat(broker.closed)
        .map(each -> each.getBatch().getMessageId() + (each.getCancel() ? " cancelled" : ""))
        .containsExactlyInAnyOrder("a", "b", "c", "d cancelled");
    for (int i = 0; i < sent.size(); i++) {
      String id = "" + i;
      assertThat(sent.get(i).join()).isIn(UNKNOWN, faults.accepted.contains(id) ? id : FULL);
    }
  }

  private static Message message(String id, Random random) {
    return Message.of("q", id).tenant(TENANTS.get(random.nextInt(2)));
  }

  private static CompletableFuture<String> idOrReason(CompletableFuture<Published> answer) {
    return answer
        .thenApply(Published::id)
        .exceptionally(e -> e.getCause() instanceof VezException known ? known.reason() : "" + e);
  }

  /**
   * Validates retry keys and recognizes retries as the real broker does. The ID of a message is its
   * payload.
   */
  private static final class Faults {

    final List<String> accepted = new CopyOnWriteArrayList<>();
    final List<RetryKey> violations = new CopyOnWriteArrayList<>();

    private final Random random;
    private final Map<String, Integer> room = new HashMap<>();
    private final Map<String, String> idsBySlot = new HashMap<>();
    private final Set<String> storedSlots = new HashSet<>();

    /** Requests that are executed after the client has given them up. */
    private final ArrayDeque<PublishRequest> delayed = new ArrayDeque<>();

    private int faultsLeft = 6;

    Faults(Random random) {
      this.random = random;
    }

    synchronized boolean breaksStream(PublishRequest request) {
      return isValid(request) && loses(request);
    }

    synchronized PublishResponse answer(PublishRequest request) {
      if (!isValid(request)) {
        violations.add(request.getRetry());
        return failed(request, failure(Status.Code.INVALID_ARGUMENT, INVALID));
      }
      for (String tenant : TENANTS) { // A worker makes room.
        room.put(tenant, Math.min(8, room.getOrDefault(tenant, 0) + random.nextInt(8)));
      }
      if (!delayed.isEmpty() && random.nextInt(3) == 0) {
        var _ = execute(delayed.remove());
      }
      return loses(request)
          ? failed(request, failure(Status.Code.UNAVAILABLE, UNKNOWN))
          : execute(request);
    }

    /** Decides whether a request gets no results. It is then executed now, later or never. */
    private boolean loses(PublishRequest request) {
      if (faultsLeft == 0 || random.nextInt(7) > 0) {
        return false;
      }
      faultsLeft--;
      if (random.nextInt(3) == 0) {
        var _ = execute(request);
      } else if (random.nextBoolean()) {
        delayed.add(request);
      }
      return true;
    }

    private boolean isValid(PublishRequest request) {
      RetryKey retry = request.getRetry();
      int count = request.getMessagesCount();
      boolean isValid =
          !retry.getKey().isEmpty()
              && retry.getWindowMs() >= 1
              && retry.getWindowMs() <= 3_600_000
              && (retry.getPositionsCount() == 0 || retry.getPositionsCount() == count);
      for (int i = 0; isValid && i < count; i++) {
        String id = request.getMessages(i).getPayload().toStringUtf8();
        isValid =
            (i == 0 || position(retry, i) > position(retry, i - 1))
                && position(retry, i) < 1_024
                && id.equals(idsBySlot.computeIfAbsent(slot(retry, i), _ -> id));
      }
      return isValid;
    }

    private static int position(RetryKey retry, int index) {
      return retry.getPositionsCount() == 0 ? index : retry.getPositions(index);
    }

    private static String slot(RetryKey retry, int index) {
      return retry.getKey() + "/" + position(retry, index);
    }

    private PublishResponse execute(PublishRequest request) {
      PublishResponse.Builder response = PublishResponse.newBuilder();
      for (int i = 0; i < request.getMessagesCount(); i++) {
        response.addResults(store(slot(request.getRetry(), i), request.getMessages(i)));
      }
      return response.build();
    }

    private PublishResult.Builder store(String slot, NewMessage message) {
      PublishResult.Builder result = PublishResult.newBuilder();
      String id = message.getPayload().toStringUtf8();
      if (!storedSlots.contains(slot)) {
        if (id.endsWith("invalid")) {
          return result.setFailure(failure(Status.Code.INVALID_ARGUMENT, INVALID));
        }
        if (message.getBatchTimeoutMs() == 0) {
          int left = room.getOrDefault(message.getTenant(), 0);
          if (left == 0) {
            return result.setFailure(
                failure(Status.Code.RESOURCE_EXHAUSTED, FULL).setRetryAfterMs(100));
          }
          room.put(message.getTenant(), left - 1);
        }
        storedSlots.add(slot);
        accepted.add(id);
      }
      return result
          .setMessageId(id)
          .setUniqueKey(message.getUniqueKey())
          .setStatus(PublishStatus.PUBLISH_STATUS_CREATED);
    }
  }
}
