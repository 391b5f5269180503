package dev.vez.systemtests.harness;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import dev.vez.app.config.LogFormat;
import dev.vez.app.logging.Logs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.slf4j.LoggerFactory;

/**
 * Fails a test if a broker, or one of its libraries, has logged an error that {@link ExpectErrors}
 * does not name. JUnit applies it to every test of this module (see {@code META-INF/services}).
 *
 * <p>Brokers in this JVM share a log, so an error fails the next test that ends, unless a running
 * test expects it. The log of a process is read when the process has exited.
 */
public final class LoggedErrors
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

  /** An error in the text or JSON format, an uncaught exception, or the end of a JVM. */
  private static final Pattern ERROR_LINE =
      Pattern.compile(
          "^\\S+ ERROR |\"level\":\"ERROR\"|^Exception in thread|^Terminating due to|^# A fatal error");

  /** The loggers of the tests' own clients. */
  private static final Pattern CLIENT_LOGGER =
      Pattern.compile("dev\\.vez\\.client\\..*|.*\\.ManagedChannelOrphanWrapper");

  private static final int SHOWN_MAX = 20;

  /** Initialized before any test runs, because SLF4J gives other threads a substitute meanwhile. */
  private static final LoggerContext LOGBACK = (LoggerContext) LoggerFactory.getILoggerFactory();

  private static final Object LOCK = new Object();
  private static final List<String> UNEXPECTED = new ArrayList<>();

  /** What the running tests and their classes expect, by their ID. */
  private static final Map<String, List<Pattern>> EXPECTED = new HashMap<>();

  /** Keeps gRPC's errors, because the command line turns its parent logger off. */
  private static final java.util.logging.Logger GRPC =
      java.util.logging.Logger.getLogger("io.grpc");

  /** Sends this JVM's warnings to standard error as a server does, and records its errors. */
  public static synchronized void watch() {
    LOGBACK.resetTurboFilterList();
    Logs.start(org.slf4j.event.Level.WARN, LogFormat.TEXT);
    GRPC.setLevel(java.util.logging.Level.SEVERE);
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> LOGBACK.getLogger("uncaught").error("In " + thread, failure));
    AppenderBase<ILoggingEvent> recorder =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.ERROR)
                && !CLIENT_LOGGER.matcher(event.getLoggerName()).matches()) {
              add(
                  "%s - %s %s"
                      .formatted(
                          event.getLoggerName(),
                          event.getFormattedMessage(),
                          ThrowableProxyUtil.asString(event.getThrowableProxy())));
            }
          }
        };
    recorder.start();
    LOGBACK.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(recorder);
  }

  /** Fails if unexpected errors were logged since the last call. */
  public static void assertNone() {
    synchronized (LOCK) {
      int count = UNEXPECTED.size();
      String first = String.join("\n", UNEXPECTED.subList(0, Math.min(count, SHOWN_MAX)));
      UNEXPECTED.clear();
      if (count > 0) {
        throw new AssertionError(
            "Brokers logged %d errors. Fix their cause, or name them in @ExpectErrors:%n%s"
                .formatted(count, first));
      }
    }
  }

  /** Whether {@link #assertNone} would fail. */
  static boolean hasUnexpected() {
    synchronized (LOCK) {
      return !UNEXPECTED.isEmpty();
    }
  }

  /** Records the errors in the log of a process. */
  static void scan(Path log, List<String> lines) {
    lines.stream()
        .filter(ERROR_LINE.asPredicate())
        .forEach(line -> add(log.getFileName() + ": " + line));
  }

  private static void add(String error) {
    synchronized (LOCK) {
      if (EXPECTED.values().stream()
          .flatMap(List::stream)
          .noneMatch(pattern -> pattern.matcher(error).find())) {
        UNEXPECTED.add(error);
      }
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (context.getEnclosingTestClasses().isEmpty()) {
      watch();
    }
    beforeEach(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    List<Pattern> expected =
        AnnotationSupport.findAnnotation(context.getElement(), ExpectErrors.class).stream()
            .flatMap(annotation -> Stream.of(annotation.value()))
            .map(Pattern::compile)
            .toList();
    synchronized (LOCK) {
      EXPECTED.put(context.getUniqueId(), expected);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    synchronized (LOCK) {
      EXPECTED.remove(context.getUniqueId());
    }
    assertNone();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    afterEach(context);
  }
}
