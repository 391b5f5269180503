package dev.vez.ports.api;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The settings of queues, tenants and shared limits. The threading rules of {@link Messaging}
 * apply.
 */
public interface SettingsAdmin {

  /**
   * Declares or overrides settings, and returns the result. Completes once the broker enforces
   * them. If one value is invalid, nothing changes.
   *
   * @param isDryRun whether to only check the change, and return its result
   */
  CompletionStage<Result<View>> change(SettingsChange change, boolean isDryRun);

  /**
   * Returns the settings of a target. A script that has not run since the node started is tested
   * without a message.
   */
  CompletionStage<Result<View>> get(Target target);

  /**
   * Returns a page of all queues, and of the tenants and shared limits that have settings, ordered
   * by target and without the status of scripts.
   *
   * @param queue lists only this queue and its tenants; empty for all targets
   * @param filter lists only the targets that match
   * @param pageToken {@link Page#nextPageToken} of the previous page; empty for the first page
   */
  CompletionStage<Result<Page>> list(String queue, Predicate<Target> filter, String pageToken);

  /**
   * Returns what producers and workers may know about a queue, or about all queues by name.
   *
   * @param queue the only queue to describe; empty for all, without settings
   * @param hasCounts whether to count the messages of that queue
   */
  CompletionStage<Result<List<Description>>> describe(String queue, boolean hasCounts);

  /**
   * What producers and workers may know about a queue.
   *
   * @param deadLetterQueue the queue that receives its dead letters; empty for a {@code NAME.dlq}
   * @param settings the values that apply, without scripts, limits and tags
   * @param counts null unless they were requested
   */
  record Description(
      String name, String deadLetterQueue, Settings settings, @Nullable QueueCounts counts) {}

  /**
   * Both layers of a target's settings, and their result.
   *
   * @param effective the values that apply, including inherited values and defaults
   * @param scripts status of the scripts of a queue
   */
  record View(
      Target target,
      Settings declared,
      Settings overridden,
      Settings effective,
      List<ScriptStatus> scripts) {

    public View {
      scripts = List.copyOf(scripts);
    }

    /** Returns the declared settings that an override hides with another value. */
    public List<Setting> hidden() {
      return declared.only(each -> !declared.value(each).equals(effective.get(each))).present();
    }
  }

  /**
   * A part of a list.
   *
   * @param nextPageToken empty if there are no more targets
   */
  record Page(List<View> targets, String nextPageToken) {

    /** Returns the token of the page that begins at a target. It is valid in every Raft group. */
    public static String tokenOf(Target first) {
      return first.queue() + "/" + first.key();
    }

    /** Returns where the page of a token begins; empty if the token is empty or invalid. */
    public static Optional<Target> startOf(String token) {
      int slash = token.indexOf('/');
      return slash < 0
          ? Optional.empty()
          : Optional.of(new Target(token.substring(0, slash), token.substring(slash + 1)));
    }

    public Page {
      targets = List.copyOf(targets);
    }
  }
}
