package dev.vez.simulation.world;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.NamedGroup;
import dev.vez.engine.GroupServices;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.Route;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * A node as the clients of one Raft group see it. The node must be up when they use its APIs.
 *
 * @param route leads to the group
 */
public record Endpoint(World world, SimulatedNode host, Route route) {

  /** Returns the node ID. */
  public int id() {
    return host.id();
  }

  /** See {@link SimulatedNode#incarnation}. */
  public int incarnation() {
    return host.incarnation();
  }

  /** See {@link SimulatedNode#isAlive}. */
  public boolean isAlive(int incarnation) {
    return host.isAlive(incarnation);
  }

  /** See {@link SimulatedNode#appliedIndex}. */
  public long appliedIndex() {
    return host.appliedIndex(world.group());
  }

  /** Returns the API for sending and settling single messages. */
  public Messaging messaging() {
    return relayed(Messaging.class, SimulatedNode::messaging);
  }

  /** Returns the API for streams, which only the leader accepts. */
  public Messaging streams() {
    return local(
        Messaging.class,
        SimulatedNode::messaging,
        host,
        Objects.requireNonNull(host.router().groupOf(route)));
  }

  /** Returns the API for administrators. */
  public QueueAdmin admin() {
    return relayed(QueueAdmin.class, (_, services) -> services.admin());
  }

  /** Returns the API for repairing queues. */
  public QueueMaintenance maintenance() {
    return relayed(QueueMaintenance.class, (_, services) -> services.maintenance());
  }

  /** Returns the API for settings. */
  public SettingsAdmin settings() {
    return relayed(SettingsAdmin.class, (_, services) -> services.settings());
  }

  /** Returns the API for the runtime configuration. */
  public ConfigAdmin config() {
    return relayed(ConfigAdmin.class, (_, services) -> services.config());
  }

  /** Returns the API for Raft groups. The route must lead to {@code default}. */
  public GroupAdmin groups() {
    return relayed(GroupAdmin.class, (node, _) -> node.broker().groupAdmin());
  }

  /** Returns the API for the members of a cluster. The route must lead to {@code default}. */
  public ClusterAdmin members() {
    return relayed(ClusterAdmin.class, (node, _) -> node.broker().clusterAdmin().orElseThrow());
  }

  private <S> S relayed(Class<S> type, BiFunction<SimulatedNode, GroupServices, S> service) {
    PeerTransport peers = host.peers();
    return peers == null && !host.router().hasGroups()
        ? local(type, service, host, GroupId.DEFAULT)
        : world
            .calls()
            .relayed(
                type,
                host,
                peers,
                (node, group) -> local(type, service, node, group),
                (method, arguments) ->
                    switch (method.getName()) {
                      case "setConfig" -> Route.ofConfigKey((String) arguments[0]);
                      case "listQueues", "listConfig" -> wholeGroup();
                      default -> route;
                    });
  }

  private Route wholeGroup() {
    NamedGroup group = world.groups().directory().find(world.group());
    return group == null ? Route.DEFAULT : new Route.ToGroup(group.name());
  }

  /** A node without a replica rejects all calls. */
  private static <S> S local(
      Class<S> type,
      BiFunction<SimulatedNode, GroupServices, S> service,
      SimulatedNode node,
      GroupId group) {
    return node.services(group)
        .map(services -> service.apply(node, services))
        .orElseGet(
            () ->
                type.cast(
                    Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, _, _) -> Result.completed(new Rejection.LeaderUnknown()))));
  }
}
