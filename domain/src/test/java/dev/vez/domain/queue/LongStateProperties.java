package dev.vez.domain.queue;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Tag;

/** The same properties with more sequences of entries. */
@Tag("extended")
@PropertyDefaults(tries = 60)
final class LongStateProperties extends StateProperties {}
