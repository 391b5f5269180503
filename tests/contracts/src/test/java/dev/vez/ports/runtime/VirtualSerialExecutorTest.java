package dev.vez.ports.runtime;

import java.util.function.BooleanSupplier;

/** Virtual executors fulfil the contract. */
class VirtualSerialExecutorTest extends SerialExecutorContract {

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final VirtualProcess process = scheduler.process();

  @Override
  protected SerialExecutorFactory executors() {
    return process;
  }

  @Override
  protected void await(BooleanSupplier condition) {
    scheduler.runUntil(condition);
  }
}
