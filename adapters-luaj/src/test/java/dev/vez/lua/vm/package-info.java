/** Tests of the values of scripts. */
@NullMarked
package dev.vez.lua.vm;

import org.jspecify.annotations.NullMarked;
