package dev.vez.systemtests.harness;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Base class of tests that use the same broker process one after the other. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class SharedBroker {

  protected BrokerProcess broker;
  protected TestClient client;

  @BeforeAll
  protected final void startBroker(@TempDir Path folder) {
    broker = BrokerProcess.startServing(folder);
    client = TestClient.of(broker.address());
  }

  @AfterAll
  protected final void stopBroker() {
    client.close();
    broker.close();
  }
}
