package dev.vez.lua.vm;

import static org.luaj.vm2.Lua.GETARG_A;
import static org.luaj.vm2.Lua.GETARG_B;
import static org.luaj.vm2.Lua.GETARG_Bx;
import static org.luaj.vm2.Lua.GETARG_C;
import static org.luaj.vm2.Lua.GETARG_sBx;
import static org.luaj.vm2.Lua.GET_OPCODE;

import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/**
 * Finds the name of a value in a script, by analyzing the code that loaded the value. An error can
 * then say {@code field 'x'} instead of only {@code a nil value}. The names come only from the
 * script, never from message data.
 */
final class OperandNames {

  private static final int CONSTANT = 0x100;

  /** Maximum length of a name in an error. In a script, names may be as long as the script. */
  private static final int NAME_MAX = 80;

  /** Maximum number of instructions and variables to check. */
  private static final int LOOKS_MAX = 50_000;

  private static final int LOOKS_PER_STEP_SHIFT = 2;

  private final Prototype prototype;
  private final int pc;
  private int looks;

  OperandNames(Prototype prototype, int pc) {
    this.prototype = prototype;
    this.pc = pc;
  }

  /** Steps to charge for the search so far. */
  int steps() {
    return looks >> LOOKS_PER_STEP_SHIFT;
  }

  /** Returns the name of an operand of the instruction, or null if it has none. */
  @Nullable String find(Closure closure, Value[] frame, Value operand) {
    int instruction = prototype.code[pc];
    return switch (GET_OPCODE(instruction)) {
      case Lua.OP_GETTABUP -> capturedName(closure, GETARG_B(instruction), operand);
      case Lua.OP_SETTABUP -> capturedName(closure, GETARG_A(instruction), operand);
      case Lua.OP_SETTABLE, Lua.OP_CALL, Lua.OP_TAILCALL ->
          ifHolds(frame, GETARG_A(instruction), operand);
      case Lua.OP_CONCAT -> inRange(frame, GETARG_B(instruction), GETARG_C(instruction), operand);
      default -> {
        String name = ifHolds(frame, GETARG_B(instruction), operand);
        yield name != null ? name : ifHolds(frame, GETARG_C(instruction), operand);
      }
    };
  }

  private @Nullable String capturedName(Closure closure, int index, Value operand) {
    return Value.areIdentical(closure.captured(index).get(), operand)
        ? named("upvalue", prototype.captures[index].name())
        : null;
  }

  private @Nullable String inRange(Value[] frame, int first, int last, Value operand) {
    for (int register = last; register >= first; register--) {
      String name = ifHolds(frame, register, operand);
      if (name != null) {
        return name;
      }
    }
    return null;
  }

  private @Nullable String ifHolds(Value[] frame, int register, Value operand) {
    return register < frame.length && Value.areIdentical(frame[register], operand)
        ? nameOf(register, pc)
        : null;
  }

  private @Nullable String nameOf(int register, int before) {
    String local = localName(register, before);
    if (local != null) {
      return named("local", local);
    }
    int setter = setterOf(register, before);
    if (setter < 0) {
      return null;
    }
    int instruction = prototype.code[setter];
    return switch (GET_OPCODE(instruction)) {
      case Lua.OP_MOVE ->
          GETARG_B(instruction) < GETARG_A(instruction)
              ? nameOf(GETARG_B(instruction), setter)
              : null;
      case Lua.OP_GETTABUP -> {
        boolean global = prototype.captures[GETARG_B(instruction)].name().equals("_ENV");
        yield field(global ? "global" : "field", GETARG_C(instruction));
      }
      case Lua.OP_GETTABLE -> field("field", GETARG_C(instruction));
      case Lua.OP_SELF -> field("method", GETARG_C(instruction));
      case Lua.OP_GETUPVAL -> named("upvalue", prototype.captures[GETARG_B(instruction)].name());
      case Lua.OP_LOADK ->
          prototype.constants[GETARG_Bx(instruction)] instanceof StringValue
              ? "a string constant"
              : null;
      default -> null;
    };
  }

  private @Nullable String field(String kind, int key) {
    if (key < CONSTANT) {
      return null;
    }
    return prototype.constants[key & 0xff] instanceof StringValue name
        ? named(kind, name.start(4 * NAME_MAX + 4))
        : null;
  }

  private static String named(String kind, String name) {
    return kind
        + " '"
        + (name.length() <= NAME_MAX ? name : name.substring(0, NAME_MAX) + "...")
        + "'";
  }

  private @Nullable String localName(int register, int at) {
    int left = register;
    for (Prototype.Local local : prototype.locals()) {
      if (local.from() > at || ++looks > LOOKS_MAX) {
        return null;
      }
      if (at < local.to() && left-- == 0) {
        return local.name();
      }
    }
    return null;
  }

  /** Returns the instruction that last set a register, or -1 if that depends on a jump. */
  private int setterOf(int register, int before) {
    looks += before;
    if (looks > LOOKS_MAX) {
      return -1;
    }
    int setter = -1;
    int jumpTarget = 0;
    for (int at = 0; at < before; at++) {
      int instruction = prototype.code[at];
      int a = GETARG_A(instruction);
      int opcode = GET_OPCODE(instruction);
      boolean sets;
      switch (opcode) {
        case Lua.OP_LOADNIL -> sets = a <= register && register <= a + GETARG_B(instruction);
        case Lua.OP_TFORCALL -> sets = register >= a + 2;
        case Lua.OP_CALL, Lua.OP_TAILCALL -> sets = register >= a;
        case Lua.OP_JMP -> {
          sets = false;
          int target = at + 1 + GETARG_sBx(instruction);
          if (at < target && target <= before) {
            jumpTarget = Math.max(jumpTarget, target);
          }
        }
        case Lua.OP_TEST -> sets = register == a;
        default -> sets = register == a && Lua.testAMode(opcode);
      }
      if (sets) {
        setter = at < jumpTarget ? -1 : at;
      }
      if (opcode == Lua.OP_SETLIST && GETARG_C(instruction) == 0) {
        at++; // the next word is an operand, not an instruction
      }
    }
    return setter;
  }
}
