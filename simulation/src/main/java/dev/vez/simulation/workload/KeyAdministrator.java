package dev.vez.simulation.workload;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.NamedGroup;
import dev.vez.engine.access.ClientAccess;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Authentication;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.NewApiKey;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.cluster.SimulatedCluster;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.SimulatedNode;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Creates and revokes API keys. Meanwhile, and for some time after that, clients use the keys at
 * all nodes, over new and over existing connections.
 */
final class KeyAdministrator {

  private static final long USE_EVERY_MICROS_MAX = 100_000;
  private static final long LIFE_MICROS_MAX = 3_000_000;
  private static final long RETRY_MICROS_MAX = 500_000;

  /** Revocations during which one node is cut off, and so relies on its lease. */
  private static final int ISOLATED_PERCENT = 20;

  /** Longer than a revocation waits. */
  private static final long ISOLATED_MILLIS_MAX = 4_000;

  /** Uses of a key after its revocation. Together they last longer than a lease. */
  private static final int USES_AFTERWARDS = 60;

  private final World world;
  private final SimulatedCluster cluster;

  KeyAdministrator(World world, SimulatedCluster cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  /** A client that has authenticated at a node. */
  private record Session(SimulatedNode node, int incarnation, Caller caller) {}

  /** An API key and those who use it. */
  private static final class UsedKey {
    private final NewApiKey key;
    private final List<Session> sessions = new ArrayList<>();
    private boolean isRevoked;
    private int usesLeft = USES_AFTERWARDS;

    UsedKey(NewApiKey key) {
      this.key = key;
    }
  }

  /** Creates keys, one after the other, until faults end. */
  void start() {
    world.afterMicros(chance().between(1, RETRY_MICROS_MAX), this::create);
  }

  private void create() {
    if (world.faults().areOver()) {
      return;
    }
    SimulatedNode node = cluster.nodeToCall(GroupId.DEFAULT);
    if (node != null) {
      int incarnation = node.incarnation();
      world.listen(
          admin(node).create("key", 0, true, ""),
          result -> {
            if (node.isAlive(incarnation)
                && result instanceof Result.Accepted<NewApiKey>(var created)) {
              UsedKey used = new UsedKey(created);
              use(used);
              world.afterMicros(chance().skewed(1, LIFE_MICROS_MAX), () -> revoke(used));
            }
          });
    }
    world.afterMicros(chance().between(1, LIFE_MICROS_MAX), this::create);
  }

  /** Repeats the revocation until it has returned. A key that does not exist is revoked, too. */
  private void revoke(UsedKey used) {
    if (used.isRevoked || world.faults().areOver()) {
      return;
    }
    SimulatedNode node = cluster.nodeToCall(GroupId.DEFAULT);
    if (node != null) {
      if (world.faults().strikesPercent(ISOLATED_PERCENT)) {
        cluster.isolateAnyNode(chance().between(1, ISOLATED_MILLIS_MAX));
      }
      world.listen(
          admin(node).revoke(used.key.id()),
          result ->
              used.isRevoked |=
                  result instanceof Result.Accepted<Done>
                      || (result instanceof Result.Rejected<Done>(var reason)
                          && reason instanceof Rejection.ApiKeyNotFound));
    }
    world.afterMicros(chance().between(1, RETRY_MICROS_MAX), () -> revoke(used));
  }

  private void use(UsedKey used) {
    if (world.faults().areOver() || (used.isRevoked && used.usesLeft-- == 0)) {
      return;
    }
    if (!used.sessions.isEmpty() && chance().percent(50)) {
      Session session = chance().any(used.sessions);
      if (session.node().isReady() && session.node().isAlive(session.incarnation())) {
        call(used, session);
      }
    } else {
      List<SimulatedNode> ready = cluster.readyNodes();
      if (!ready.isEmpty()) {
        connect(used, chance().any(ready));
      }
    }
    // A use costs an entry in each group.
    long groups = 1L + world.groups().directory().groups().size();
    world.afterMicros(groups * groups * chance().skewed(1, USE_EVERY_MICROS_MAX), () -> use(used));
  }

  private void connect(UsedKey used, SimulatedNode node) {
    int incarnation = node.incarnation();
    Authentication authentication = node.access().authentication();
    String credential = authentication.credential(used.key.token());
    Caller known = authentication.find(credential);
    if (known != null) {
      begin(used, new Session(node, incarnation, known));
    } else {
      world.listen(
          authentication.ask(credential),
          result -> {
            if (node.isAlive(incarnation)
                && result instanceof Result.Accepted<Caller>(var caller)) {
              begin(used, new Session(node, incarnation, caller));
            }
          });
    }
  }

  private void begin(UsedKey used, Session session) {
    used.sessions.add(session);
    call(used, session);
  }

  /**
   * Makes calls that the node executes itself: in {@code default}, and in each group that it leads.
   */
  private void call(UsedKey used, Session session) {
    UseCases useCases = session.node().access().useCases();
    expectRejectionIfRevoked(used, session, () -> useCases.apiKeys(session.caller()).list());
    for (NamedGroup group : world.groups().directory().groups()) {
      if (session.node().isLeader(group.id())) {
        useCases
            .of(group.id())
            .ifPresent(
                own ->
                    expectRejectionIfRevoked(
                        used, session, () -> own.queues(session.caller()).listQueues()));
      }
    }
  }

  private <T> void expectRejectionIfRevoked(
      UsedKey used, Session session, Supplier<CompletionStage<Result<T>>> call) {
    boolean wasRevoked = used.isRevoked;
    world.listen(
        call.get(),
        result -> {
          if (wasRevoked && result instanceof Result.Accepted<T>) {
            world.happened(new Event.RevokedKeyAccepted(session.node().id(), used.key.id()));
          }
        });
  }

  private static ApiKeyAdmin admin(SimulatedNode node) {
    ClientAccess access = node.access();
    Authentication authentication = access.authentication();
    Caller root = authentication.find(authentication.credential(SimulatedNode.BOOTSTRAP_TOKEN));
    if (root == null) {
      throw new IllegalStateException("Expected every node to know its bootstrap key");
    }
    return access.useCases().apiKeys(root);
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
