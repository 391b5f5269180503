package dev.vez.systemtests.clients;

import static dev.vez.systemtests.harness.Release.BASELINE;
import static dev.vez.systemtests.harness.Release.CURRENT;

import org.junit.jupiter.api.Tag;

/** The current clients work with the broker of the baseline. */
@Tag("baseline")
final class BaselineBrokerIT extends MixedReleaseScenarios {

  BaselineBrokerIT() {
    super(/* ofClients= */ CURRENT, /* ofBroker= */ BASELINE);
  }
}
