package dev.vez.lua.vm;

import static org.luaj.vm2.Lua.GETARG_A;
import static org.luaj.vm2.Lua.GETARG_B;
import static org.luaj.vm2.Lua.GETARG_Bx;
import static org.luaj.vm2.Lua.GETARG_C;
import static org.luaj.vm2.Lua.GET_OPCODE;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/**
 * The field names that a global function uses, found without running it. The analysis reads each
 * instruction once, so it covers all branches, but not computed names or the functions it calls.
 *
 * @param name name of the global variable
 * @param isReferenced whether the script itself reads that variable, for example to call it
 * @param fieldsRead the fields that it reads from its first parameter, unless it has set them
 * @param keysReturned the keys of the tables that it creates and returns
 */
public record FunctionOutline(
    String name, boolean isReferenced, List<String> fieldsRead, List<String> keysReturned) {

  private static final int CONSTANT = 0x100;

  /** Returns the outlines of the functions that a script defines at its top level. */
  public static List<FunctionOutline> ofGlobals(Prototype main) {
    Set<StringValue> referenced = new HashSet<>();
    addReferences(main, referenced);
    List<FunctionOutline> outlines = new ArrayList<>();
    for (int pc = 0; pc + 1 < main.code.length; pc++) {
      int closure = main.code[pc];
      int store = main.code[pc + 1];
      if (GET_OPCODE(closure) == Lua.OP_CLOSURE
          && GET_OPCODE(store) == Lua.OP_SETTABUP
          && GETARG_C(store) == GETARG_A(closure)
          && constant(main, GETARG_B(store)) instanceof StringValue name) {
        outlines.add(of(main.children[GETARG_Bx(closure)], name, referenced.contains(name)));
      }
    }
    return outlines;
  }

  private static void addReferences(Prototype function, Set<StringValue> names) {
    for (int instruction : function.code) {
      if (GET_OPCODE(instruction) == Lua.OP_GETTABUP
          && constant(function, GETARG_C(instruction)) instanceof StringValue name) {
        names.add(name);
      }
    }
    for (Prototype child : function.children) {
      addReferences(child, names);
    }
  }

  private static FunctionOutline of(Prototype function, StringValue name, boolean isReferenced) {
    Set<StringValue> read = new LinkedHashSet<>();
    Set<StringValue> returned = new LinkedHashSet<>();
    // The keys set so far, by register. Only the parameter and new tables are tracked.
    TreeMap<Integer, Set<StringValue>> tables = new TreeMap<>();
    boolean hasParameter = function.parameters() > 0;
    if (hasParameter) {
      tables.put(0, new LinkedHashSet<>());
    }
    for (int instruction : function.code) {
      int opcode = GET_OPCODE(instruction);
      int a = GETARG_A(instruction);
      int b = GETARG_B(instruction);
      Set<StringValue> keys = tables.get(opcode == Lua.OP_GETTABLE ? b : a);
      if (keys != null) {
        if (opcode == Lua.OP_SETTABLE && constant(function, b) instanceof StringValue key) {
          keys.add(key);
        } else if (opcode == Lua.OP_RETURN && b > 1) {
          returned.addAll(keys);
        } else if (opcode == Lua.OP_GETTABLE
            && b == 0
            && hasParameter
            && constant(function, GETARG_C(instruction)) instanceof StringValue key
            && !keys.contains(key)) {
          read.add(key);
        }
      }
      switch (opcode) {
        case Lua.OP_CALL, Lua.OP_VARARG, Lua.OP_LOADNIL, Lua.OP_TFORCALL ->
            tables.tailMap(a).clear();
        default -> {
          if (Lua.testAMode(opcode)) {
            tables.remove(a);
          }
        }
      }
      hasParameter &= tables.containsKey(0);
      if (opcode == Lua.OP_NEWTABLE) {
        tables.put(a, new LinkedHashSet<>());
      }
    }
    return new FunctionOutline(name.text(), isReferenced, texts(read), texts(returned));
  }

  /** Returns the constant that an operand refers to, or null if it refers to a register. */
  private static @Nullable Value constant(Prototype function, int operand) {
    return operand >= CONSTANT ? function.constants[operand - CONSTANT] : null;
  }

  private static List<String> texts(Set<StringValue> strings) {
    return strings.stream().map(StringValue::text).toList();
  }
}
