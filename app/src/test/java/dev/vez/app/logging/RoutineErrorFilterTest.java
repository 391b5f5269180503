package dev.vez.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

final class RoutineErrorFilterTest {

  @Test
  void shouldLogOnlyRoutineErrorsOfTheLibraryAsWarnings() {
    LoggerContext context = new LoggerContext();
    ListAppender<ILoggingEvent> out = new ListAppender<>();
    out.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(out);
    context.addTurboFilter(new RoutineErrorFilter());
    Logger jraft = context.getLogger("com.alipay.sofa.jraft.core.NodeImpl");

    jraft.error("Fail to connect {}, remoting exception: {}.", "node-2", "refused");
    jraft.error("Fail to init log storage.");
    context.getLogger("dev.vez.cli.Relay").error("Fail to connect {}", "postgres");
    Logger ratis = context.getLogger("org.apache.ratis.server.RaftServer");
    ratis.error("{}: installSnapshot failed", 1, new ServerNotReadyException("starting"));
    ratis.error("{}: installSnapshot failed", 2, new IOException("disk full"));

    assertThat(out.list)
        .map(Object::toString)
        .containsExactly(
            "[WARN] Fail to connect node-2, remoting exception: refused.",
            "[ERROR] Fail to init log storage.",
            "[ERROR] Fail to connect postgres",
            "[WARN] 1: installSnapshot failed",
            "[ERROR] 2: installSnapshot failed");
  }
}
