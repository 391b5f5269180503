package dev.vez.simulation.mutant;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Defects that only appear when a task runs on the thread that submits it. */
final class FastPathMutants {

  private static final String INBOX = "dev.vez.engine.group.Inbox";
  private static final ClassDesc FLAG = ClassDesc.of(AtomicBoolean.class.getName());

  /** Has no effect if the group thread reads the inbox only after the signal has returned. */
  static final ClassPatch LOST_WAKE_UP =
      new ClassPatch(INBOX, "wakeGroupThread", FastPathMutants::markAfterSignal);

  private FastPathMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "wake-up-lost",
            "The inbox notes that it has woken the group thread after that thread has read it.",
            "",
            new PatchedBroker(LOST_WAKE_UP)));
  }

  private static void markAfterSignal(CodeBuilder code, CodeElement element) {
    code.with(element);
    if (element instanceof InvokeInstruction call && call.name().equalsString("accept")) {
      code.aload(0)
          .getfield(ClassDesc.of(INBOX), "signalled", FLAG)
          .iconst_1()
          .invokevirtual(
              FLAG, "set", MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_boolean));
    }
  }
}
