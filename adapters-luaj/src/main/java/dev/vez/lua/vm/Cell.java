package dev.vez.lua.vm;

/**
 * A variable that closures have captured. While its block runs, the variable stays in the frame, so
 * that the frame and the closures use the same value. When the block ends, the value moves into the
 * cell, so that a closure does not keep the whole frame in memory.
 */
final class Cell {

  /** Approximate size of a cell. */
  static final int BYTES = 40;

  private Value[] slots;
  private int index;

  private Cell(Value[] slots, int index) {
    this.slots = slots;
    this.index = index;
  }

  static Cell inFrame(Value[] frame, int register) {
    return new Cell(frame, register);
  }

  static Cell holding(Value value) {
    return new Cell(new Value[] {value}, 0);
  }

  Value get() {
    return slots[index];
  }

  void set(Value value) {
    slots[index] = value;
  }

  void leaveFrame() {
    slots = new Value[] {slots[index]};
    index = 0;
  }
}
