package dev.vez.engine.hooks;

import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.HookCompiler.Compiled;
import dev.vez.ports.hooks.HookKind;
import dev.vez.ports.telemetry.LogThrottle;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue's script. The object lives until the script is replaced or the queue is deleted.
 *
 * <p>It is compiled on first use, by a thread that runs scripts, so that no stored script can keep
 * a broker from starting. May be used by several threads.
 *
 * @param <H> type of the hook
 */
public final class QueueScript<H> {

  private static final Logger LOG = LoggerFactory.getLogger(QueueScript.class);
  private static final int WARNINGS_MAX = 16;

  private final String queue;
  private final HookKind kind;
  private final String source;
  private final Function<String, Compiled<H>> load;
  private final Function<String, Compiled<H>> compile;
  private final LogThrottle failureLines = new LogThrottle();

  /** Hashes of the logged warnings. Guarded by itself. */
  private final Set<Integer> warned = new HashSet<>();

  private volatile @Nullable Compiled<H> loaded;

  private QueueScript(
      String queue,
      HookKind kind,
      String source,
      Function<String, Compiled<H>> load,
      Function<String, Compiled<H>> compile) {
    this.queue = queue;
    this.kind = kind;
    this.source = source;
    this.load = load;
    this.compile = compile;
  }

  /** Creates an {@code on_enqueue} script. Does not compile it. */
  public static QueueScript<EnqueueHook> onEnqueue(
      String queue, String source, HookCompiler compiler) {
    return new QueueScript<>(
        queue, HookKind.ON_ENQUEUE, source, compiler::loadOnEnqueue, compiler::compileOnEnqueue);
  }

  /** Creates an {@code on_failure} script. Does not compile it. */
  public static QueueScript<FailureHook> onFailure(
      String queue, String source, HookCompiler compiler) {
    return new QueueScript<>(
        queue, HookKind.ON_FAILURE, source, compiler::loadOnFailure, compiler::compileOnFailure);
  }

  /** The Lua source. */
  public String source() {
    return source;
  }

  String queue() {
    return queue;
  }

  HookKind kind() {
    return kind;
  }

  /** Name of the Lua function that it must define. */
  public String function() {
    return switch (kind) {
      case ON_ENQUEUE -> "on_enqueue";
      case ON_FAILURE -> "on_failure";
    };
  }

  /** The hook, or the reason why the script does not compile. Compiles it on the first call. */
  Compiled<H> hook() {
    Compiled<H> known = loaded;
    return known == null ? loadOnce() : known;
  }

  private synchronized Compiled<H> loadOnce() {
    Compiled<H> known = loaded;
    if (known == null) {
      known = guarded(load);
      loaded = known;
    }
    return known;
  }

  /**
   * Why the script would fail for every message; empty if it works. Compiles the script and runs
   * its top level, so this must be called on a thread that may run scripts.
   */
  String defect() {
    return switch (guarded(compile)) {
      case Compiled.Hook<H> _ -> "";
      case Compiled.Refused<H>(var reason) -> reason;
    };
  }

  private Compiled<H> guarded(Function<String, Compiled<H>> compiler) {
    try {
      return compiler.apply(source);
    } catch (RuntimeException | StackOverflowError faulty) {
      return new Compiled.Refused<>("the compiler threw " + faulty.getClass().getName());
    }
  }

  /** Logs a warning of the hook once. Ignores all but the first 16 different ones. */
  public void warn(String warning) {
    synchronized (warned) {
      if (warned.size() == WARNINGS_MAX || !warned.add(warning.hashCode())) {
        return;
      }
    }
    LOG.warn("Queue {}: {}. Check the script with vez script check (logged once)", queue, warning);
  }

  LogThrottle failureLines() {
    return failureLines;
  }
}
