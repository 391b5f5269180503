package dev.vez.simulation.world;

import dev.vez.engine.EngineOptions;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.runtime.SerialExecutorFactory;
import dev.vez.ports.runtime.VirtualProcess;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The threads of one incarnation of a node. Those that all nodes use have a fixed order, so that a
 * seed's run does not depend on the order in which the node creates them.
 */
final class NodeThreads implements SerialExecutorFactory {

  /**
   * For threads that only start and stop in runs without named groups, so that no faults are wasted
   * on them.
   */
  private static final SerialExecutor DIRECT =
      new SerialExecutor() {
        @Override
        public void execute(Runnable task) {
          task.run();
        }

        @Override
        public void close() {}
      };

  private final VirtualProcess process;
  private final Map<String, SerialExecutor> prepared = new HashMap<>();

  /**
   * Each thread's unique name in the process, by its name in the node. A replica that returns has
   * new threads.
   */
  private final Map<String, String> names = new LinkedHashMap<>();

  private int created;

  /**
   * @param isRouted whether the node calls other nodes
   */
  NodeThreads(VirtualProcess process, EngineOptions options, boolean isRouted) {
    this.process = process;
    List.of("group-delivery", "group-loop", "group-sync", "disk", "disk-shares", "reclaim")
        .forEach(this::prepare);
    IntStream.range(0, options.hooks().threads()).forEach(i -> prepare("hooks-" + i));
    prepare("admin");
    if (isRouted) {
      prepare("held");
    }
    if (options.groupsMax() == 0) {
      List.of("held", "groups", "replicas").forEach(name -> prepared.putIfAbsent(name, DIRECT));
    }
  }

  private void prepare(String name) {
    prepared.put(name, serial(name));
  }

  @Override
  public SerialExecutor serial(String name) {
    SerialExecutor executor = prepared.remove(name);
    if (executor != null) {
      return executor;
    }
    String unique = name + "#" + created++;
    names.put(name, unique);
    return process.serial(unique);
  }

  /** Returns the unique names of the threads whose names in the node match. */
  List<String> matching(Predicate<String> name) {
    return names.entrySet().stream()
        .filter(each -> name.test(each.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Returns the number of tasks that wait for the thread of a group. */
  int waitingIn(int group) {
    return process.waiting(
        Objects.requireNonNull(names.get(group == 0 ? "group-loop" : "group-" + group + "-loop")));
  }
}
