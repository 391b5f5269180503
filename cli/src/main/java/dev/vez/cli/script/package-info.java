/** Commands that check and try a queue's scripts without a broker. */
@NullMarked
package dev.vez.cli.script;

import org.jspecify.annotations.NullMarked;
