/** The functions that scripts may call. */
@NullMarked
package dev.vez.lua.library;

import org.jspecify.annotations.NullMarked;
