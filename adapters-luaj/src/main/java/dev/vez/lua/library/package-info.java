/**
 * The functions that a script may call: the basic functions without those that load code, and
 * {@code math}, {@code string}, {@code table} and {@code utf8}. The functions of LuaJ are not used,
 * because a single call of them may do an unlimited amount of work. Each function here charges the
 * meter before it does the work. All runs share the library tables, so these are read-only.
 */
@NullMarked
package dev.vez.lua.library;

import org.jspecify.annotations.NullMarked;
