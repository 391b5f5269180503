package dev.vez.simulation.world;

/**
 * A client's connection to one incarnation of a node. Messages in one direction arrive in order, or
 * not at all. Nothing arrives after the node has failed or the connection was closed.
 */
public final class Connection {

  /** Longest delay once faults have ended. */
  private static final long CALM_MICROS_MAX = 1_000;

  private final World world;
  private final Endpoint node;
  private final int incarnation;
  private final long number;
  private long lastAtNode;
  private long lastAtClient;
  private boolean brokenOff;

  /** Connects to the current incarnation of a node. */
  public Connection(World world, Endpoint node) {
    this.world = world;
    this.node = node;
    this.incarnation = node.incarnation();
    this.number = world.nextNumber();
  }

  /** Number of the connection, unique in the run. */
  public long number() {
    return number;
  }

  public int incarnation() {
    return incarnation;
  }

  public Endpoint node() {
    return node;
  }

  /** Whether messages can still arrive. */
  public boolean isOpen() {
    return !brokenOff && node.isAlive(incarnation);
  }

  /** Sends a request. */
  public void toNode(Runnable arrival) {
    Faults faults = world.faults();
    if (faults.strikesPercent(faults.rates().requestLostPercent())) {
      faults.count(FaultKind.REQUEST_LOST);
      return;
    }
    long at = Math.max(lastAtNode, arrivalNanos());
    lastAtNode = at;
    later(at, () -> arrive(arrival));
  }

  /** A suspended node reads the request when it is resumed. */
  private void arrive(Runnable arrival) {
    long micros = node.host().suspendedMicros();
    if (micros > 0) {
      later(world.nowNanos() + 1_000 * micros, () -> arrive(arrival));
    } else {
      arrival.run();
    }
  }

  /** Sends an answer. */
  public void toClient(Runnable arrival) {
    Faults faults = world.faults();
    if (faults.strikesPercent(faults.rates().answerLostPercent())) {
      faults.count(FaultKind.ANSWER_LOST);
      return;
    }
    long at = Math.max(lastAtClient, arrivalNanos());
    lastAtClient = at;
    later(at, arrival);
  }

  /** Closes the connection on the client's side. The node notices it later. */
  public void breakOff() {
    brokenOff = true;
  }

  private long arrivalNanos() {
    // Multiples of a step, so that several messages arrive at the same time.
    Faults faults = world.faults();
    long microsMax = faults.areOver() ? CALM_MICROS_MAX : faults.rates().networkMicrosMax();
    long steps = world.chance().skewed(0, microsMax / 100);
    return world.nowNanos() + steps * 100_000;
  }

  private void later(long atNanos, Runnable arrival) {
    world.afterMicros(
        (atNanos - world.nowNanos()) / 1_000,
        () -> {
          if (isOpen()) {
            arrival.run();
          }
        });
  }
}
