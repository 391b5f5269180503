package dev.vez.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import dev.vez.app.config.LogFormat;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures the log of a server: standard error, one line per message, as text or JSON. */
public final class Logs {

  /**
   * Time with zone, level, thread, class, text, stack trace. Line breaks and control characters are
   * replaced, so that logged input can neither forge a log line nor control a terminal. The
   * lookbehind keeps the time linear for input with many spaces.
   */
  private static final String PATTERN =
      "%date{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} %-5level [%thread] %logger{0} -"
          + " %replace(%replace(%replace(%msg %ex){'\\R\\s*', ' | '}){'(?<![ |])[ |]+$', ''})"
          + "{'[\\p{Cc}\\p{Cf}]', '?'}%nopex%n";

  /**
   * gRPC logs each HTTP/2 error of a client, with a stack trace. Clients can cause thousands per
   * second, for example if they are still sending when their calls are rejected.
   */
  private static final java.util.logging.Logger HTTP2_SERVER =
      java.util.logging.Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

  private Logs() {}

  /**
   * Starts logging: Vez's messages at {@code level} and above, plus library warnings and errors.
   */
  public static void start(org.slf4j.event.Level level, LogFormat format) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    Encoder<ILoggingEvent> encoder = encoder(format);
    encoder.setContext(context);
    encoder.start();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setTarget("System.err");
    console.setEncoder(encoder);
    console.start();
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.addAppender(console);
    root.setLevel(Level.WARN);
    context.addTurboFilter(new RoutineErrorFilter());
    context.addTurboFilter(new DuplicateLogFilter(System::nanoTime));
    context.getLogger("dev.vez").setLevel(Level.convertAnSLF4JLevel(level));
    // gRPC uses java.util.logging.
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    HTTP2_SERVER.setFilter(message -> !"Stream Error".equals(message.getMessage()));
  }

  static Encoder<ILoggingEvent> encoder(LogFormat format) {
    return switch (format) {
      case JSON -> new JsonLogEncoder();
      case TEXT -> {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setPattern(PATTERN);
        yield encoder;
      }
    };
  }
}
