/**
 * An interpreter for Lua 5.2 byte code that counts all work. Scripts cannot access files, classes,
 * threads or clocks. Each instruction, copied byte, table slot and nested call is charged before it
 * is executed, so a script exceeds its limits at the same place on every machine. LuaJ's values,
 * tables, calls and metatables are not used for three reasons. LuaJ counts instructions, but not
 * the work within one instruction or library call. It keeps the metatable of strings in a static
 * field that all scripts of a JVM share. And scripts can create hash collisions of any length in
 * its tables.
 */
@NullMarked
package dev.vez.lua.vm;

import org.jspecify.annotations.NullMarked;
