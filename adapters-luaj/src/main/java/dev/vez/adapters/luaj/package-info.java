/**
 * Runs the hooks of queues in a Lua sandbox. LuaJ's compiler compiles a script once. Each call then
 * runs in an interpreter that counts steps and bytes, with new globals and a read-only library.
 * Calls share only immutable data. So any number of threads may call a hook at the same time, and
 * no call can read another call's data.
 */
@NullMarked
package dev.vez.adapters.luaj;

import org.jspecify.annotations.NullMarked;
