package dev.vez.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A consumer with a subscriber for each cell. Each slot belongs to one subscriber: a message that
 * was fetched for a slot and then released would not get its rate token back.
 */
final class DividedConsumer implements Consumer {

  private final List<Subscriber> parts;
  private final CompletableFuture<Void> ended;

  DividedConsumer(List<Subscriber> parts) {
    this.parts = parts;
    this.ended =
        CompletableFuture.allOf(
            parts.stream()
                .map(each -> each.ended().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    for (Subscriber part : parts) {
      var unused = part.ended().exceptionallyCompose(rejected -> closeAll(parts));
    }
  }

  /** Returns the options for each cell. The remainder goes to random cells, to balance a fleet. */
  static List<ConsumeOptions> divide(ConsumeOptions options, int cells) {
    boolean isAdaptive = options.prefetch() == ConsumeOptions.ADAPTIVE_PREFETCH;
    checkShare("concurrency", options.concurrency(), cells);
    checkShare("prefetch", isAdaptive ? cells : options.prefetch(), cells);
    if (cells > 1 && options.maxJobs() > 0) {
      throw new IllegalArgumentException(
          "maxJobs requires a single cell. Choose one with consume:NAME in the address");
    }
    List<ConsumeOptions> shares = new ArrayList<>();
    for (int i = 0; i < cells; i++) {
      shares.add(
          options
              .withConcurrency((options.concurrency() + i) / cells)
              .withPrefetch(isAdaptive ? options.prefetch() : (options.prefetch() + i) / cells));
    }
    Collections.shuffle(shares);
    return shares;
  }

  private static void checkShare(String name, int total, int cells) {
    if (total < cells) {
      throw new IllegalArgumentException(
          ("%s must be at least %d, one per cell, but is %d. Raise it, or choose cells with"
                  + " consume:NAME in the address")
              .formatted(name, cells, total));
    }
  }

  @Override
  public CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }

  @Override
  public void close() {
    CompletableFuture<Void> closed = closeAll(parts);
    // The handler's own subscriber must know at once, or it would start another job.
    parts.stream()
        .filter(Subscriber::isInHandler)
        .findAny()
        .ifPresentOrElse(Subscriber::close, closed::join);
  }

  /** Closes subscribers in parallel, so that their shutdown timeouts do not add up. */
  static CompletableFuture<Void> closeAll(Collection<Subscriber> subscribers) {
    return CompletableFuture.allOf(
        subscribers.stream()
            .map(each -> CompletableFuture.runAsync(each::close, VezClient.threads("vez-close")))
            .toArray(CompletableFuture<?>[]::new));
  }
}
