package dev.vez.systemtests.clients;

import static dev.vez.systemtests.harness.Release.BASELINE;
import static dev.vez.systemtests.harness.Release.CURRENT;

import org.junit.jupiter.api.Tag;

/** The clients of the baseline work with the current broker. */
@Tag("baseline")
final class BaselineClientsIT extends MixedReleaseScenarios {

  BaselineClientsIT() {
    super(/* ofClients= */ BASELINE, /* ofBroker= */ CURRENT);
  }
}
