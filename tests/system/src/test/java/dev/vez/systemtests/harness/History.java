package dev.vez.systemtests.harness;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * All events of a test run, in the order in which they were recorded. Append-only and thread-safe.
 * Memory is bounded: load generators check {@link #hasRoom} before each call.
 */
public final class History {

  /** Message ID of events without one. */
  public static final UUID NO_ID = new UUID(0, 0);

  /** Number of events above which {@link #hasRoom} returns false, at about 100 bytes each. */
  public static final int DEFAULT_LIMIT = 2_000_000;

  private final int limit;
  private final LongSupplier clock;
  private final List<Event> events = new ArrayList<>();

  public History() {
    this(DEFAULT_LIMIT, System::nanoTime);
  }

  /**
   * @param limit maximum number of events, of which a tenth is reserved for responses to open calls
   * @param clock monotonic clock in nanoseconds
   */
  public History(int limit, LongSupplier clock) {
    this.limit = limit;
    this.clock = clock;
  }

  /**
   * Adds an event with the current time.
   *
   * @param event creates the event from the time
   * @throws IllegalStateException if the history is full, because checkers would report false
   *     violations
   */
  public synchronized void add(LongFunction<Event> event) {
    if (events.size() >= limit) {
      throw new IllegalStateException("The history is full at " + limit + " events");
    }
    events.add(event.apply(clock.getAsLong()));
  }

  /** Adds an event of the {@link JobWorkload} with the current time. */
  void add(JobEvent event) {
    add(at -> new Event.OfJob(at, event));
  }

  /** Whether clients may start further calls. */
  public synchronized boolean hasRoom() {
    return events.size() < limit - limit / 10;
  }

  /** Number of events. */
  public synchronized int size() {
    return events.size();
  }

  /** All events so far. */
  public synchronized List<Event> events() {
    return List.copyOf(events);
  }

  /**
   * Writes one line per event, with the seconds since the first one, for the analysis of failures.
   */
  public void writeTo(Path file) {
    List<Event> all = events();
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      for (Event event : all) {
        double seconds = (event.at() - all.getFirst().at()) / 1e9;
        out.write(String.format(Locale.ROOT, "%12.6f %s%n", seconds, event));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
  }
}
