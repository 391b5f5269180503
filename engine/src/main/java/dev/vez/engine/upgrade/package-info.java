/** Finalizes an upgrade by raising the machine version. */
@NullMarked
package dev.vez.engine.upgrade;

import org.jspecify.annotations.NullMarked;
