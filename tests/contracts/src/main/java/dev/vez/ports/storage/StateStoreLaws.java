package dev.vez.ports.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeTry;

/**
 * A store behaves like a sorted map, whatever is written to it and however often it is reopened.
 */
@PropertyDefaults(tries = 40)
public abstract class StateStoreLaws {

  private static final int GROUP = 1;

  /** An operation on a store. */
  sealed interface Step {

    record Write(List<Mutation> mutations) implements Step {}

    record SyncAndReopen() implements Step {}

    record CheckpointAndRestore() implements Step {}
  }

  private Path folder = Path.of("");

  /** Opens the stores of a node. */
  protected abstract StateStoreFactory openStores(Path dataFolder);

  @BeforeTry
  void createFolder() throws IOException {
    folder = Files.createTempDirectory("vez-store");
  }

  @AfterTry
  void deleteFolder() throws IOException {
    try (var files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(StateStoreLaws::delete);
    }
  }

  @Property
  void shouldHoldWhatASortedMapHolds(@ForAll("steps") List<Step> steps) {
    var model = new RecordImage();
    try (var stores = openStores(folder.resolve("data"))) {
      var store = stores.open(GROUP);
      int number = 0;
      for (var step : steps) {
        number++;
        switch (step) {
          case Step.Write(var mutations) -> {
            var write = new StoreWrite(new AppliedPosition(number, number / 5 + 1), mutations);
            store.write(write);
            model.apply(write);
          }
          case Step.SyncAndReopen() -> {
            store.sync();
            store.close();
            store = stores.open(GROUP);
          }
          case Step.CheckpointAndRestore() -> {
            var checkpoint = folder.resolve("checkpoint-" + number);
            store.checkpoint(checkpoint);
            store.close();
            stores.restore(GROUP, checkpoint);
            store = stores.open(GROUP);
          }
        }
        assertSame(model, store);
      }
      store.close();
    }
  }

  private static void assertSame(RecordImage model, StateStore store) {
    assertThat(store.applied()).isEqualTo(model.position());
    assertThat(StoreFixture.everythingIn(store)).isEqualTo(model.all());
    for (var queue : RandomRecords.QUEUES) {
      for (var key : RandomRecords.TENANTS) {
        assertThat(store.readIdempotencyKey(queue, "i" + key))
            .isEqualTo(model.readIdempotencyKey(queue, "i" + key));
        assertThat(store.readUniqueKey(queue, "n" + key))
            .isEqualTo(model.readUniqueKey(queue, "n" + key));
        for (var job : RandomRecords.JOBS) {
          assertThat(store.readJob(queue, job)).isEqualTo(model.readJob(queue, job));
        }
        assertThat(store.readSchedules(queue))
            .isEqualTo(model.find(new RecordKey.OfSchedules(queue)));
        for (var lane : RandomRecords.LANES) {
          assertThat(store.readLane(queue, key, lane)).isEqualTo(model.readLane(queue, key, lane));
          for (var from :
              List.of(
                  new RecordKey.OfLane(queue, key, lane),
                  new RecordKey.OfLaneMessage(queue, key, lane, new MessagePosition(1, 1)),
                  new RecordKey.OfLaneTimer(queue, key, 1, lane))) {
            assertThat(store.readLaneRecords(from, 2)).isEqualTo(model.readLaneRecords(from, 2));
          }
        }
        for (var from :
            List.of(MessagePosition.NONE, new MessagePosition(1, 1), new MessagePosition(2, 0))) {
          assertThat(store.readMessages(queue, key, from, 2))
              .isEqualTo(model.readMessages(queue, key, from, 2));
        }
      }
      for (long from = 0; from < 4; from++) {
        for (long until = from; until < 4; until++) {
          assertThat(store.readKeyChecks(queue, from, until, 2))
              .isEqualTo(model.readKeyChecks(queue, from, until, 2));
          for (var position : List.of(MessagePosition.NONE, new MessagePosition(1, 1))) {
            for (var key : RandomRecords.TENANTS) {
              assertThat(store.readDelayed(queue, key, from, position, until, 2))
                  .isEqualTo(model.readDelayed(queue, key, from, position, until, 2));
            }
          }
        }
      }
      for (var position : RandomRecords.PLACES) {
        assertThat(store.readPayload(queue, position))
            .isEqualTo(model.readPayload(queue, position));
        assertThat(store.hasPayload(queue, position))
            .isEqualTo(model.readPayload(queue, position).isPresent());
        assertThat(store.readFailures(queue, position))
            .isEqualTo(model.readFailures(queue, position));
      }
    }
  }

  @Provide
  Arbitrary<List<Step>> steps() {
    var write = RandomRecords.mutations().list().ofMaxSize(12).<Step>map(Step.Write::new);
    return Arbitraries.frequencyOf(
            Tuple.of(8, write),
            Tuple.of(1, Arbitraries.just(new Step.SyncAndReopen())),
            Tuple.of(1, Arbitraries.just(new Step.CheckpointAndRestore())))
        .list()
        .ofMinSize(1)
        .ofMaxSize(25);
  }

  private static void delete(Path path) {
    try {
      Files.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
