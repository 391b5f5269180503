package dev.vez.engine.catalogue;

import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Tag;

/** The same property with more runs. */
@Tag("extended")
@PropertyDefaults(tries = 300)
final class LongCatalogueCrashProperties extends CatalogueCrashProperties {}
