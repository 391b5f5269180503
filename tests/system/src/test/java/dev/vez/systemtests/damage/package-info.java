/** Missing and damaged files in the data folder of a stopped node. */
@NullMarked
package dev.vez.systemtests.damage;

import org.jspecify.annotations.NullMarked;
