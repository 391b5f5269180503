/** Copies the readable parts of a damaged store into a new store, and lists what is lost. */
@NullMarked
package dev.vez.adapters.rocksdb.salvage;

import org.jspecify.annotations.NullMarked;
