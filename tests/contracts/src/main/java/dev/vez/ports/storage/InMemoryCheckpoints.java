package dev.vez.ports.storage;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores the checkpoints of fakes under a path, without using the file system. Nodes that share an
 * instance can restore each other's checkpoints.
 */
public final class InMemoryCheckpoints {

  private record Checkpoint(int group, RecordImage image) {}

  private final Map<Path, Checkpoint> checkpoints = new ConcurrentHashMap<>();

  /** Stores a checkpoint. */
  public void put(Path folder, int group, RecordImage image) {
    if (checkpoints.putIfAbsent(normalize(folder), new Checkpoint(group, image)) != null) {
      throw new StoreException("Expected no folder at " + folder + ", but there is one");
    }
  }

  RecordImage get(Path folder, int group) {
    var checkpoint = checkpoints.get(normalize(folder));
    if (checkpoint == null) {
      throw new StoreException("Expected a checkpoint at " + folder + ", but there is none");
    }
    if (checkpoint.group() != group) {
      throw new StoreException(
          "Expected a checkpoint of group " + group + ", but got one of " + checkpoint.group());
    }
    return checkpoint.image();
  }

  private static Path normalize(Path folder) {
    return folder.toAbsolutePath().normalize();
  }
}
