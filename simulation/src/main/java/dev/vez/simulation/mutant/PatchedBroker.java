package dev.vez.simulation.mutant;

import dev.vez.simulation.RunPlan;
import dev.vez.simulation.RunReport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A broker with patched methods. It loads its own copy of all broker and simulation classes, so the
 * real broker in the same process is not affected.
 */
final class PatchedBroker implements Broker {

  private final List<ClassPatch> patches;
  private @Nullable PatchedRun run;

  PatchedBroker(ClassPatch... patches) {
    this.patches = List.of(patches);
  }

  /** Applies a rule of {@code WrongRules} whenever a node becomes the leader. */
  static PatchedBroker atTakeOver(String rule) {
    return new PatchedBroker(ruleBefore("becomeLeader", rule));
  }

  /** Applies a rule of {@code WrongRules} before a method of the state machine. */
  static ClassPatch ruleBefore(String method, String rule) {
    ClassDesc parts = ClassPatch.domain("queue.QueueStateMachineParts");
    return ClassPatch.before(
        "queue.QueueStateMachine",
        method,
        code ->
            code.aload(0)
                .getfield(ClassPatch.domain("queue.QueueStateMachine"), "parts", parts)
                .invokestatic(
                    ClassPatch.domain("queue.WrongRules"),
                    rule,
                    MethodTypeDesc.of(ConstantDescs.CD_void, parts)));
  }

  @Override
  public RunReport run(RunPlan plan, @Nullable Consumer<String> tracePrinter) {
    return PlainReport.report(patchedRun().run(PlainReport.plan(plan), tracePrinter));
  }

  /**
   * Applies the patches without a run.
   *
   * @throws IllegalStateException if a patch does not fit its class
   */
  void checkPatches() {
    new PatchingLoader(patches).applyPatches();
  }

  private synchronized PatchedRun patchedRun() {
    PatchedRun current = run;
    if (current == null) {
      PatchingLoader loader = new PatchingLoader(patches);
      loader.applyPatches();
      current = ServiceLoader.load(PatchedRun.class, loader).findFirst().orElseThrow();
      run = current;
    }
    return current;
  }

  /**
   * Loads patched copies of Vez's classes. All others, and those that both sides exchange, come
   * from the parent.
   */
  private static final class PatchingLoader extends ClassLoader {

    private static final String OF_VEZ = "dev.vez.";

    private final ClassLoader above;
    private final List<ClassPatch> patches;

    PatchingLoader(List<ClassPatch> patches) {
      super(PatchedBroker.class.getClassLoader());
      this.above = PatchedBroker.class.getClassLoader();
      this.patches = patches;
    }

    /**
     * Loads the patched classes.
     *
     * @throws IllegalStateException if a patch does not fit. During a run, this would only look
     *     like another failure of the broker.
     */
    void applyPatches() {
      for (ClassPatch patch : patches) {
        try {
          loadClass(patch.className());
        } catch (ClassNotFoundException renamed) {
          throw new IllegalStateException("Expected a class " + patch.className(), renamed);
        }
      }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(OF_VEZ) || name.equals(PatchedRun.class.getName())) {
        return super.loadClass(name, resolve);
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? define(name) : loaded;
      }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
      try (InputStream file = above.getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (file == null) {
          throw new ClassNotFoundException(name);
        }
        byte[] bytes = file.readAllBytes();
        for (ClassPatch patch : patches) {
          if (patch.className().equals(name)) {
            bytes = patch.applyTo(bytes);
          }
        }
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException unreadable) {
        throw new UncheckedIOException("Could not read class " + name, unreadable);
      }
    }
  }
}
