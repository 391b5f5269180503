package dev.vez.ports.runtime;

import java.util.function.BooleanSupplier;

/** Virtual timers fulfil the contract. */
class VirtualTimersTest extends TimersContract {

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final VirtualProcess process = scheduler.process();

  @Override
  protected Timers timers() {
    return process;
  }

  @Override
  protected Clock clock() {
    return process;
  }

  @Override
  protected void await(BooleanSupplier condition) {
    scheduler.runUntil(condition);
  }
}
