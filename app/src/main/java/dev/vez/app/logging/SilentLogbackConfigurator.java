package dev.vez.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;

/**
 * Turns logback off until {@link Logs#start}. Registered in {@code META-INF/services}, so that
 * logback neither searches for configuration files nor falls back to logging everything.
 */
public final class SilentLogbackConfigurator extends ContextAwareBase implements Configurator {

  /** Called by the service loader. */
  public SilentLogbackConfigurator() {}

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
