/**
 * Implements the storage port with RocksDB. Keys are sorted like the records that they identify.
 * Every row has a version and a checksum. The last synced log index is stored in a separate file,
 * which distinguishes damage from a write that a crash interrupted. {@code docs/internals/store.md}
 * describes the formats.
 */
@NullMarked
package dev.vez.adapters.rocksdb;

import org.jspecify.annotations.NullMarked;
