package dev.vez.engine.node;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.id.GroupId;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.InvalidArgument;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the parts of requests for groups that can be checked without any state. */
final class GroupValidator {

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]{0,63}");
  private static final Pattern LIMIT = Pattern.compile("\\*|[^*{}\\p{Cntrl}]{1,128}\\*?");

  /** A prefix and the longest queue name. */
  private static final int NAME_BYTES_MAX = 300;

  private GroupValidator() {}

  /**
   * Checks the name of a group that is to be created. {@code queue:NAME} is valid if the group owns
   * that queue, so that {@code vez import} can recreate it.
   */
  static Optional<Rejection> newName(String name, NamePatterns patterns) {
    boolean isOfQueue =
        patterns.queues().stream()
            .anyMatch(
                queue -> !queue.endsWith("*") && name.equals(GroupId.PER_QUEUE_PREFIX + queue));
    return existingName(name)
        .or(
            () ->
                unless(
                    isOfQueue || NAME.matcher(name).matches(),
                    "name",
                    "must be 1 to 64 letters, digits and any of . _ -, beginning with a letter, digit or _"));
  }

  /** Checks the name of a group that is to be changed. */
  static Optional<Rejection> existingName(String name) {
    return unless(
            !name.equals(GroupId.DEFAULT.name()),
            "name",
            "the group \"default\" always exists, on every node, and owns the names of no other group; choose another group, or change its leader with vez cluster transfer")
        .or(() -> Optional.ofNullable(RequestValidator.size("name", name, NAME_BYTES_MAX)));
  }

  static Optional<Rejection> patterns(NamePatterns patterns) {
    return unless(
            patterns.size() > 0 && patterns.size() <= NamePatterns.SIZE_MAX,
            "queues",
            "specify 1 to "
                + NamePatterns.SIZE_MAX
                + " patterns of queues or limits, such as billing-*")
        .or(
            () ->
                patterns.queues().stream().flatMap(each -> queuePattern(each).stream()).findFirst())
        .or(
            () ->
                unless(
                    patterns.limits().stream().allMatch(LIMIT.asMatchPredicate()),
                    "limits",
                    "each pattern must be a name of up to 128 characters, or a prefix followed by *; write customer:* instead of customer:{tenant}"));
  }

  private static Optional<Rejection> queuePattern(String pattern) {
    String name = pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern;
    return unless(!name.contains("*"), "queues", "* is allowed only at the end of a pattern")
        .or(
            () ->
                unless(
                    !Catalogue.isDeadLetterName(pattern),
                    "queues",
                    "NAME.dlq always belongs with NAME; omit .dlq"))
        .or(
            () ->
                pattern.equals("*")
                    ? Optional.empty()
                    : Optional.ofNullable(RequestValidator.newQueueName("queues", name))
                        .map(
                            invalid ->
                                new InvalidArgument(
                                    "queues",
                                    "each pattern must be a queue name, or a prefix followed by *: "
                                        + invalid.problem())));
  }

  static Optional<Rejection> nodes(List<Long> nodes, boolean isInCluster) {
    return unless(
            isInCluster,
            "nodes",
            "a standalone broker keeps all groups on its only node; form a cluster first")
        .or(
            () ->
                unless(
                    (nodes.size() == 3 || nodes.size() == 5)
                        && Set.copyOf(nodes).size() == nodes.size(),
                    "nodes",
                    "must be three or five different node IDs, the preferred leader first"));
  }

  private static Optional<Rejection> unless(boolean isValid, String field, String problem) {
    return isValid ? Optional.empty() : Optional.of(new InvalidArgument(field, problem));
  }
}
