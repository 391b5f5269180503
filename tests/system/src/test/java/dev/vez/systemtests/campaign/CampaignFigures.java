package dev.vez.systemtests.campaign;

import dev.vez.systemtests.harness.Answer;
import dev.vez.systemtests.harness.Event;
import dev.vez.systemtests.harness.Findings;
import dev.vez.systemtests.harness.History;
import dev.vez.systemtests.harness.JobEvent;
import dev.vez.systemtests.harness.Verdict;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Statistics of a campaign. */
final class CampaignFigures {

  private final Map<Fault, LongSummaryStatistics> faults = new EnumMap<>(Fault.class);
  private final Map<String, Long> judged = new LinkedHashMap<>();
  private final Map<Answer, Long> enqueued = new EnumMap<>(Answer.class);
  private long deliveries;

  void struck(Fault fault, Duration tookUntilWhole) {
    faults
        .computeIfAbsent(fault, _ -> new LongSummaryStatistics())
        .accept(tookUntilWhole.toMillis());
  }

  /** Number of injected faults. */
  Set<Fault> faults() {
    return faults.keySet();
  }

  void judged(History history, Verdict verdict) {
    for (Findings findings : verdict.findings()) {
      judged.merge(findings.checker(), findings.judged(), Long::sum);
    }
    for (Event event : history.events()) {
      if (event instanceof Event.EnqueueAnswered answered) {
        enqueued.merge(answered.answer(), 1L, Long::sum);
      } else if (event instanceof Event.Delivered
          || event instanceof Event.OfJob(_, JobEvent.Delivered _)) {
        deliveries++;
      }
    }
  }

  /** Number of checks by the name of the checker. */
  Map<String, Long> judged() {
    return judged;
  }

  /** Whether every checker had something to check. */
  boolean isAllJudged() {
    return judged.values().stream().allMatch(n -> n > 0);
  }

  @Override
  public String toString() {
    return "%d faults (%s); enqueues %s, %d deliveries; judged %s"
        .formatted(
            faults.values().stream().mapToLong(LongSummaryStatistics::getCount).sum(),
            faults.entrySet().stream()
                .map(each -> describe(each.getKey(), each.getValue()))
                .collect(Collectors.joining(", ")),
            enqueued,
            deliveries,
            judged);
  }

  private static String describe(Fault fault, LongSummaryStatistics millis) {
    return "%s %d times in %.1f to %.1f s"
        .formatted(fault, millis.getCount(), millis.getMin() / 1e3, millis.getMax() / 1e3);
  }
}
