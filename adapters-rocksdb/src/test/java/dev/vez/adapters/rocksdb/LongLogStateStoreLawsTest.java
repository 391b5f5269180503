package dev.vez.adapters.rocksdb;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Tag;

/** The same laws with more sequences of steps. */
@Tag("ci")
@PropertyDefaults(tries = 40)
final class LongLogStateStoreLawsTest extends RocksDbLogStateStoreLawsTest {}
