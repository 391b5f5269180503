package dev.vez.engine;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Tag;

/** The same property with more runs. */
@Tag("ci")
@PropertyDefaults(tries = 80)
final class LongCrashProperties extends CrashProperties {}
