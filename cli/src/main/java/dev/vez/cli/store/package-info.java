/** {@code vez store}: checks and salvages the data folder of a node. Needs no broker. */
@NullMarked
package dev.vez.cli.store;

import org.jspecify.annotations.NullMarked;
