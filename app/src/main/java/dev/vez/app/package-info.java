/** The configuration, wiring and life cycle of a server. */
@NullMarked
package dev.vez.app;

import org.jspecify.annotations.NullMarked;
