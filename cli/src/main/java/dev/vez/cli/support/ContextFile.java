package dev.vez.cli.support;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A user's contexts: named sets of connection options, stored in {@code
 * ~/.config/vez/contexts.properties}. The file contains {@code NAME.OPTION=VALUE} for each option,
 * and {@code current=NAME}. API keys are not stored, only the paths of key files.
 */
public final class ContextFile {

  private static final String CURRENT = "current";

  private final Path file;
  private final Properties entries = new Properties();

  /**
   * Reads the contexts.
   *
   * @throws CommandFailure if the file exists and cannot be read
   */
  ContextFile(Map<String, String> environment) {
    file = Path.of("/", environment.getOrDefault("HOME", ""), ".config/vez/contexts.properties");
    if (Files.exists(file)) {
      try (Reader reader = Files.newBufferedReader(file)) {
        entries.load(reader);
      } catch (IOException e) {
        throw FileReadFailure.failure("the contexts in " + file, e);
      }
    }
  }

  /** Name of the context that commands use by default; empty for none. */
  public String current() {
    return entries.getProperty(CURRENT, "");
  }

  /** Addresses of the brokers by the name of their context. */
  public SortedMap<String, String> addresses() {
    SortedMap<String, String> addresses = new TreeMap<>();
    String end = "." + BrokerOptions.ADDRESS;
    for (String key : entries.stringPropertyNames()) {
      if (key.endsWith(end)) {
        addresses.put(key.substring(0, key.length() - end.length()), entries.getProperty(key));
      }
    }
    return addresses;
  }

  /**
   * Returns the options of a context.
   *
   * @throws CommandFailure if it does not exist
   */
  Map<String, String> get(String name) {
    Map<String, String> options = new HashMap<>();
    for (String key : entries.stringPropertyNames()) {
      if (key.startsWith(name + ".")) {
        options.put(key.substring(name.length() + 1), entries.getProperty(key));
      }
    }
    if (options.isEmpty()) {
      throw new CommandFailure(
          "there is no context \"" + name + "\"; \"vez context list\" shows all contexts");
    }
    return options;
  }

  /** Adds a context, or replaces the one with this name. */
  public void add(String name, Map<String, String> options) {
    if (name.isEmpty() || name.contains(".")) {
      throw new CommandFailure(
          "a context name must not be empty or contain dots, but is \"" + name + "\"");
    }
    entries.keySet().removeIf(key -> key.toString().startsWith(name + "."));
    options.forEach((option, value) -> entries.setProperty(name + "." + option, value));
    save();
  }

  /** Sets the context that commands use by default; empty for none. */
  public void use(String name) {
    if (!name.isEmpty()) {
      get(name);
    }
    entries.setProperty(CURRENT, name);
    save();
  }

  /** Removes a context. If it was the default, clears the default. */
  public void remove(String name) {
    get(name).keySet().forEach(option -> entries.remove(name + "." + option));
    entries.remove(CURRENT, name);
    save();
  }

  private void save() {
    try {
      Files.createDirectories(file.getParent());
      try (Writer writer = Files.newBufferedWriter(file)) {
        entries.store(writer, "Written by vez context");
      }
    } catch (IOException e) {
      throw new CommandFailure("cannot write the contexts to " + file + ": " + e, e);
    }
  }
}
