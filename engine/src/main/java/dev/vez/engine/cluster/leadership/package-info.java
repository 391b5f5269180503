/** Leader discovery, leadership transfer, and detection of failed leaders. */
@NullMarked
package dev.vez.engine.cluster.leadership;

import org.jspecify.annotations.NullMarked;
