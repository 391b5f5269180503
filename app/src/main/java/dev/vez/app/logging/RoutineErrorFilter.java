package dev.vez.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Turns the errors that a consensus library logs about routine events into warnings. An error means
 * that this node needs an operator, but the libraries also log one when a node is starting,
 * stopping or unreachable, or its leader changes. They retry all of these operations.
 */
final class RoutineErrorFilter extends TurboFilter {

  private static final Pattern OF_JRAFT =
      Pattern.compile(
          String.join(
              "|",
              "Fail to connect ",
              "Fail to init (sending channel|channel|copier) to ",
              "Fail to check (replicator|install snapshot) connection ",
              "Fail to (start|add a|add a learner) replicator",
              "Node \\{} (start the (learner )?replicator failed|waitCaughtUp)",
              "Fail to run ConfigurationChangeDone",
              "Fail to copy data, ",
              "Fail, response term "));

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] params,
      @Nullable Throwable t) {
    if (level.toInt() != Level.ERROR_INT
        || format == null
        || !isRoutine(logger.getName(), format, params)) {
      return FilterReply.NEUTRAL;
    }
    logger.log(marker, Logger.FQCN, org.slf4j.event.Level.WARN.toInt(), format, params, t);
    return FilterReply.DENY;
  }

  private static boolean isRoutine(String logger, String format, Object @Nullable [] params) {
    if (logger.startsWith("com.alipay.sofa.jraft.")) {
      return OF_JRAFT.matcher(format).lookingAt();
    }
    // A request has arrived while the replica starts or stops.
    return logger.startsWith("org.apache.ratis.")
        && params != null
        && Stream.of(params)
            .anyMatch(
                each ->
                    each instanceof Throwable
                        && each.getClass().getSimpleName().equals("ServerNotReadyException"));
  }
}
