package dev.vez.client.internal;

/** Reads environment variables. */
public final class Environment {

  private Environment() {}

  /** Returns the value of a variable, or {@code otherwise} if it is unset or empty. */
  public static String variable(String name, String otherwise) {
    String value = System.getenv().getOrDefault(name, "");
    return value.isEmpty() ? otherwise : value;
  }
}
