package dev.vez.engine.admin;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingsChange;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.HookCompiler.Compiled;
import dev.vez.ports.result.Rejection.InvalidArgument;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the scripts of a queue before they are accepted. */
final class ScriptCheck {

  private static final Logger LOG = LoggerFactory.getLogger(ScriptCheck.class);

  private final HookCompiler compiler;
  private final ScriptRunner scripts;

  ScriptCheck(HookCompiler compiler, ScriptRunner scripts) {
    this.compiler = compiler;
    this.scripts = scripts;
  }

  /**
   * Compiles a script of a change and runs its top level. Returns the problem, or null. Must be
   * called on a thread that may run scripts.
   */
  @Nullable InvalidArgument compile(SettingsChange change, Setting script) {
    HookCompiler permitted =
        change.isRestricted() ? compiler.restrictedTo(change.target().queue()) : compiler;
    return compile(
        SettingsValidator.fieldOf(change, script),
        change.settings().text(script),
        script == Setting.ON_ENQUEUE ? permitted::compileOnEnqueue : permitted::compileOnFailure);
  }

  private @Nullable InvalidArgument compile(
      String field, String source, Function<String, Compiled<?>> compile) {
    if (source.isEmpty()) {
      return null;
    }
    if (!scripts.isEnabled()) {
      return new InvalidArgument(field, "cannot compile the script: " + ScriptRunner.OFF);
    }
    try {
      return switch (compile.apply(source)) {
        case Compiled.Hook<?> _ -> null;
        case Compiled.Refused<?>(var reason) -> new InvalidArgument(field, reason);
      };
    } catch (RuntimeException faulty) {
      LOG.warn("The script compiler failed; the script is rejected", faulty);
      return new InvalidArgument(field, "the script cannot be compiled");
    }
  }
}
