/**
 * The records that make up the state of the broker, and the mutations by which an entry changes
 * them. A store contains exactly these records.
 *
 * <p>More than 25 classes, because there is one file per record.
 */
@NullMarked
package dev.vez.domain.record;

import org.jspecify.annotations.NullMarked;
