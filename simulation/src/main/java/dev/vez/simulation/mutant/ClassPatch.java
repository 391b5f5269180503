package dev.vez.simulation.mutant;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A change of one method in the bytecode of a broker class.
 *
 * @param className the class, such as {@code dev.vez.domain.machine.Bucket}
 * @param method the method, which must not be overloaded
 * @param code transforms its code
 */
record ClassPatch(String className, String method, CodeTransform code) {

  private static final String DOMAIN = "dev.vez.domain.";

  /** Replaces the body of a method in a domain class. */
  static ClassPatch body(String domainClass, String method, Consumer<CodeBuilder> body) {
    return bodyOf(DOMAIN + domainClass, method, body);
  }

  /** Makes a method of a domain class return a constant. */
  static ClassPatch returning(String domainClass, String method, boolean value) {
    return body(domainClass, method, code -> code.loadConstant(value ? 1 : 0).ireturn());
  }

  /** Replaces the body of a method in any class of the broker, given its full name. */
  static ClassPatch bodyOf(String className, String method, Consumer<CodeBuilder> body) {
    return new ClassPatch(
        className,
        method,
        new CodeTransform() {
          @Override
          public void accept(CodeBuilder builder, CodeElement element) {}

          @Override
          public void atEnd(CodeBuilder builder) {
            body.accept(builder);
          }
        });
  }

  /** Adds code at the start of a method of a domain class. */
  static ClassPatch before(String domainClass, String method, Consumer<CodeBuilder> first) {
    return beforeOf(DOMAIN + domainClass, method, first);
  }

  /** Adds code at the start of a method in any class of the broker, given its full name. */
  static ClassPatch beforeOf(String className, String method, Consumer<CodeBuilder> first) {
    return new ClassPatch(
        className,
        method,
        new CodeTransform() {
          @Override
          public void atStart(CodeBuilder builder) {
            first.accept(builder);
          }

          @Override
          public void accept(CodeBuilder builder, CodeElement element) {
            builder.with(element);
          }
        });
  }

  /** Replaces the calls of {@code callee} in a method of a domain class. */
  static ClassPatch call(
      String domainClass, String method, String callee, Consumer<CodeBuilder> instead) {
    return callOf(DOMAIN + domainClass, method, callee, instead);
  }

  /**
   * Replaces the calls of {@code callee} in a method of any class of the broker, which must contain
   * one. The new code finds the receiver and the arguments on the stack.
   */
  static ClassPatch callOf(
      String className, String method, String callee, Consumer<CodeBuilder> instead) {
    return replacing(
        className,
        method,
        "a call of " + callee,
        element -> element instanceof InvokeInstruction call && call.name().equalsString(callee),
        (builder, _) -> instead.accept(builder));
  }

  /** Replaces a constant in a method of a domain class. */
  static ClassPatch constant(String domainClass, String method, int from, int to) {
    return constantOf(DOMAIN + domainClass, method, from, to);
  }

  /** Replaces a constant in a method of any class of the broker, which must contain it. */
  static ClassPatch constantOf(String className, String method, int from, int to) {
    return replacing(
        className,
        method,
        "the constant " + from,
        element ->
            element instanceof ConstantInstruction constant
                && constant.constantValue() instanceof Number number
                && number.longValue() == from,
        (builder, element) -> {
          if (((ConstantInstruction) element).constantValue() instanceof Long) {
            builder.loadConstant((long) to);
          } else {
            builder.loadConstant(to);
          }
        });
  }

  private static ClassPatch replacing(
      String className,
      String method,
      String what,
      Predicate<CodeElement> isMeant,
      CodeTransform instead) {
    return new ClassPatch(
        className,
        method,
        new CodeTransform() {
          private boolean isReplaced;

          @Override
          public void accept(CodeBuilder builder, CodeElement element) {
            if (isMeant.test(element)) {
              isReplaced = true;
              instead.accept(builder, element);
            } else {
              builder.with(element);
            }
          }

          @Override
          public void atEnd(CodeBuilder builder) {
            if (!isReplaced) {
              throw new IllegalStateException(
                  "Expected " + what + " in " + className + "." + method);
            }
          }
        });
  }

  /** Returns a domain class, such as {@code machine.Bucket}. */
  static ClassDesc domain(String domainClass) {
    return ClassDesc.of(DOMAIN + domainClass);
  }

  /**
   * Patches a class file.
   *
   * @throws IllegalStateException unless it has exactly one such method
   */
  byte[] applyTo(byte[] classFile) {
    AtomicInteger patched = new AtomicInteger();
    ClassFile compiler = ClassFile.of();
    byte[] result =
        compiler.transformClass(
            compiler.parse(classFile),
            ClassTransform.transformingMethodBodies(
                candidate -> isMeant(candidate, patched), code));
    if (patched.get() != 1) {
      throw new IllegalStateException(
          "Expected one method " + method + " in " + className + ", but got " + patched.get());
    }
    return result;
  }

  private boolean isMeant(MethodModel candidate, AtomicInteger patched) {
    boolean isMeant = candidate.methodName().equalsString(method);
    if (isMeant) {
      patched.incrementAndGet();
    }
    return isMeant;
  }
}
