package dev.vez.lua.vm;

import java.util.Arrays;
import java.util.List;

/** The compiled code of a Lua function. Immutable and shared by all runs. */
public final class Prototype {

  /**
   * A variable that a closure captures when it is created.
   *
   * @param name name of the variable
   * @param inFrame true if the variable is a register of the enclosing function, false if the
   *     enclosing function has captured it itself
   * @param index index of the register or of the captured variable
   */
  public record Capture(String name, boolean inFrame, int index) {}

  /**
   * A local variable.
   *
   * @param name name of the variable
   * @param from first instruction at which it is visible
   * @param to first instruction at which it is no longer visible
   */
  public record Local(String name, int from, int to) {}

  /**
   * The layout of a function's frame.
   *
   * @param parameters number of fixed parameters
   * @param isVararg whether the function accepts additional arguments
   * @param registers number of registers
   */
  public record Shape(int parameters, boolean isVararg, int registers) {}

  final int[] code;
  final Value[] constants;
  final Prototype[] children;
  final Capture[] captures;
  private final int[] lines;
  private final List<Local> locals;
  private final Shape shape;
  private final Value[] emptyFrame;

  /**
   * @param code instructions of Lua 5.2
   * @param lines line number of each instruction
   */
  public Prototype(
      Shape shape,
      int[] code,
      int[] lines,
      Value[] constants,
      List<Prototype> children,
      List<Capture> captures,
      List<Local> locals) {
    this.shape = shape;
    this.code = code;
    this.lines = lines;
    this.constants = constants;
    this.children = children.toArray(Prototype[]::new);
    this.captures = captures.toArray(Capture[]::new);
    this.locals = List.copyOf(locals);
    this.emptyFrame = new Value[shape.registers()];
    Arrays.fill(emptyFrame, NilValue.NIL);
  }

  Value[] newFrame() {
    return emptyFrame.clone();
  }

  int parameters() {
    return shape.parameters();
  }

  boolean isVararg() {
    return shape.isVararg();
  }

  /** Line number of an instruction; 0 if unknown. */
  int line(int pc) {
    return pc >= 0 && pc < lines.length ? lines[pc] : 0;
  }

  List<Local> locals() {
    return locals;
  }
}
