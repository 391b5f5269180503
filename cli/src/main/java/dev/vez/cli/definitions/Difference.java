package dev.vez.cli.definitions;

import dev.vez.cli.support.Json;
import dev.vez.cli.support.TerminalText;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A setting whose value differs between a file and the broker.
 *
 * @param setting its path in the file, such as {@code queues.orders.on_enqueue}
 * @param before its value in the broker, empty for none
 * @param after its value in the file, empty for none
 */
record Difference(String setting, String before, String after) {

  boolean isChange() {
    return !before.equals(after);
  }

  String toJson() {
    Map<String, String> members = new LinkedHashMap<>();
    members.put("setting", setting);
    members.put("before", before);
    members.put("after", after);
    return Json.of(members);
  }

  /** Prints the setting, and its values from the first to the last line that differs. */
  void print(PrintWriter out) {
    List<String> old = before.lines().toList();
    List<String> next = after.lines().toList();
    int shorter = Math.min(old.size(), next.size());
    int start = 0;
    while (start < shorter && old.get(start).equals(next.get(start))) {
      start++;
    }
    int end = 0;
    while (end < shorter - start
        && old.get(old.size() - 1 - end).equals(next.get(next.size() - 1 - end))) {
      end++;
    }
    out.println(TerminalText.of(setting));
    old.subList(start, old.size() - end)
        .forEach(line -> out.println("  - " + TerminalText.ofLine(line)));
    next.subList(start, next.size() - end)
        .forEach(line -> out.println("  + " + TerminalText.ofLine(line)));
  }
}
