/**
 * Compiles a script to byte code with LuaJ's compiler. This package works around its defects: LuaJ
 * hangs on an unfinished string, misinterprets escapes of later Lua versions, and reports tokens by
 * number. So the script is scanned first, and LuaJ's errors are translated to readable ones.
 */
@NullMarked
package dev.vez.lua.source;

import org.jspecify.annotations.NullMarked;
