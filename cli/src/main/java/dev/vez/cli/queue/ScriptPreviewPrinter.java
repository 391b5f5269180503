package dev.vez.cli.queue;

import dev.vez.cli.support.Columns;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.PreviewScriptResponse;
import dev.vez.protos.vez.v1.Scheduling;
import dev.vez.protos.vez.v1.ScriptPreview;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints a script's output for messages, next to their current values. */
final class ScriptPreviewPrinter {

  private ScriptPreviewPrinter() {}

  static void print(PreviewScriptResponse response, PrintWriter out) {
    if (response.getPreviewsList().isEmpty()) {
      out.println("No pending messages.");
      return;
    }
    Columns columns = Columns.ofTexts("MESSAGE", "TENANT", "WEIGHT", "SHARED LIMITS");
    long changed = 0;
    long failed = 0;
    for (ScriptPreview preview : response.getPreviewsList()) {
      Scheduling present = preview.getPresent();
      Scheduling next = preview.getNext();
      if (!preview.hasNext()) {
        failed++;
        String error = "error: " + TerminalText.of(preview.getError());
        columns.row(preview.getMessageId(), error, "", "");
        continue;
      }
      changed += next.equals(present) ? 0 : 1;
      columns.row(
          preview.getMessageId(),
          change(present.getTenant(), next.getTenant()),
          change(present.getWeight(), next.getWeight()),
          change(sharedLimits(present), sharedLimits(next)));
    }
    columns.print(out);
    out.println(
        "Tried the script on %d of %d messages: %d would change, %d failed"
            .formatted(response.getPreviewsCount(), response.getDepth(), changed, failed));
  }

  /** Returns names and amounts, such as {@code api, llm:tokens=950}. An amount of 1 is left out. */
  private static String sharedLimits(Scheduling scheduling) {
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < scheduling.getSharedLimitsCount(); i++) {
      int amount = i < scheduling.getAmountsCount() ? scheduling.getAmounts(i) : 1;
      texts.add(scheduling.getSharedLimits(i) + (amount == 1 ? "" : "=" + amount));
    }
    return String.join(", ", texts);
  }

  private static String change(Object present, Object next) {
    String before = TerminalText.of(present.toString());
    return present.equals(next)
        ? before
        : (before.isEmpty() ? "-" : before)
            + " -> "
            + (next.toString().isEmpty() ? "-" : TerminalText.of(next.toString()));
  }
}
