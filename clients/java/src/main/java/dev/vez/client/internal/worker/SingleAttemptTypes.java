package dev.vez.client.internal.worker;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The names of all handled job types with one attempt. A worker must know them in advance, however
 * their handlers are wrapped. Thread-safe.
 */
public final class SingleAttemptTypes {

  private static final Set<String> NAMES = ConcurrentHashMap.newKeySet();

  private SingleAttemptTypes() {}

  public static void add(String name) {
    NAMES.add(name);
  }

  static boolean contains(String name) {
    return NAMES.contains(name);
  }
}
