/** Tests of compiling scripts and of the error messages. */
@NullMarked
package dev.vez.lua.source;

import org.jspecify.annotations.NullMarked;
