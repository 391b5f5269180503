package dev.vez.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The brokers or clusters among which an application divides its tenants
 * (docs/operations/cells.md). An ordinary address is one cell with an empty name. Thread-safe.
 */
public final class Cells {

  private static final int CACHED_KEYS_MAX = 10_000;

  /** The broker accepts no longer name of a queue or tenant. */
  private static final int CACHED_LENGTH_MAX = 255;

  private final Map<String, List<BrokerAddress>> nodes;
  private final Map<String, String> pins;
  private final List<String> names;
  private final List<String> consumed;
  private final Map<String, String> cache = new ConcurrentHashMap<>();

  private Cells(
      Map<String, List<BrokerAddress>> nodes, Map<String, String> pins, List<String> consumed) {
    this.nodes = nodes;
    this.pins = pins;
    this.names = List.copyOf(nodes.keySet());
    this.consumed = consumed.isEmpty() ? names : consumed.stream().distinct().toList();
  }

  static Cells of(List<BrokerAddress> nodes) {
    return new Cells(Map.of("", List.copyOf(nodes)), Map.of(), List.of());
  }

  /**
   * Parses an address as {@link BrokerAddress#parseAll} does, or entries that are separated by
   * semicolons, such as {@code a=https://a1,a2;b=https://b1,b2;pin:acme=b;consume:a}.
   *
   * <ul>
   *   <li>{@code NAME=ADDRESSES} is a cell. Its name has 1 to 64 letters, digits, dots, hyphens and
   *       underscores.
   *   <li>{@code pin:KEY=NAME} assigns a tenant or a queue to a cell. The key is percent-encoded.
   *   <li>{@code consume:NAME,NAME} names the cells from which consumers take jobs; by default all.
   * </ul>
   *
   * @throws IllegalArgumentException if the text has any other form
   */
  public static Cells parse(String text) {
    if (!text.contains("=") && !text.contains(";")) {
      return of(BrokerAddress.parseAll(text));
    }
    Map<String, List<BrokerAddress>> nodes = new LinkedHashMap<>();
    Map<String, String> pins = new HashMap<>();
    List<String> consumed = new ArrayList<>();
    for (String entry : split(text, ";")) {
      if (entry.startsWith("consume:")) {
        require(consumed.isEmpty(), "consume: only once", entry);
        consumed.addAll(split(entry.substring("consume:".length()), ","));
      } else if (entry.startsWith("pin:")) {
        int end = entry.lastIndexOf('=');
        String key = end < 0 ? "" : entry.substring("pin:".length(), end).strip();
        require(!key.isEmpty(), "pin:TENANT=CELL", entry);
        require(!key.contains(","), "one pin per tenant, and %2C for a comma", entry);
        String before = pins.put(decode(key), entry.substring(end + 1).strip());
        require(before == null, "one pin per tenant", entry);
      } else if (!entry.isEmpty()) {
        String[] parts = entry.split("\\s*=\\s*", 2);
        require(parts.length == 2 && parts[0].matches("[\\w.-]{1,64}"), "CELL=ADDRESS", entry);
        require(!parts[0].matches("pin|consume"), "a colon after " + parts[0], entry);
        require(!parts[1].contains("="), "a semicolon between cells", entry);
        var before = nodes.put(parts[0], List.copyOf(BrokerAddress.parseAll(parts[1])));
        require(before == null, "a unique name for each cell", entry);
      }
    }
    require(!nodes.isEmpty(), "CELL=ADDRESS", text);
    Cells cells = new Cells(nodes, pins, consumed);
    pins.values().forEach(cells::nodes);
    consumed.forEach(cells::nodes);
    return cells;
  }

  private static List<String> split(String text, String separator) {
    return Arrays.stream(text.split(separator, -1)).map(String::strip).toList();
  }

  private static String decode(String key) {
    require(!key.matches("(?s).*%(?!\\p{XDigit}{2}).*"), "%25 for a percent sign in a pin", key);
    String decoded = URLDecoder.decode(key.replace("+", "%2B"), UTF_8);
    require(decoded.indexOf(0xFFFD) < 0, "percent-encoded UTF-8 in a pin", key);
    return decoded;
  }

  private static void require(boolean isValid, String expected, String text) {
    if (!isValid) {
      throw new IllegalArgumentException(
          "Invalid address: expected " + expected + ", but got " + text);
    }
  }

  /** Returns the names of the cells, in the order of the address. */
  public List<String> names() {
    return names;
  }

  /** Returns the names of the cells from which consumers take jobs. */
  public List<String> consumed() {
    return consumed;
  }

  /**
   * Returns the addresses of a cell.
   *
   * @throws IllegalArgumentException if no cell has this name
   */
  public List<BrokerAddress> nodes(String cell) {
    List<BrokerAddress> found = nodes.get(cell);
    if (found == null) {
      throw new IllegalArgumentException(
          "Unknown cell \"%s\"; the address lists %s".formatted(cell, names));
    }
    return found;
  }

  /** Whether an address requires TLS. */
  public boolean hasTls() {
    return nodes.values().stream().flatMap(List::stream).anyMatch(BrokerAddress::secure);
  }

  /** Returns the name of the cell of a tenant, or of the queue if the tenant is empty. */
  public String cellOf(String queue, String tenant) {
    if (names.size() == 1) {
      return names.get(0);
    }
    String key = tenant.isEmpty() ? queue : tenant;
    String cell = cache.get(key);
    if (cell == null) {
      cell = pins.get(key);
      cell = cell == null ? highestFor(key) : cell;
      if (cache.size() >= CACHED_KEYS_MAX) {
        cache.clear();
      }
      if (key.length() <= CACHED_LENGTH_MAX) {
        cache.put(key, cell);
      }
    }
    return cell;
  }

  /** Rendezvous hashing: a new cell takes tenants from all others, and no other tenant moves. */
  private String highestFor(String key) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      String best = "";
      byte[] highest = {};
      for (String cell : names) {
        byte[] score = sha256.digest((cell + '\0' + key).getBytes(UTF_8));
        if (Arrays.compareUnsigned(score, highest) > 0) {
          highest = score;
          best = cell;
        }
      }
      return best;
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("Every Java runtime has SHA-256", e);
    }
  }

  /**
   * Returns the API key for a cell.
   *
   * @param keys a key for each cell, as in {@code a=KEY;b=KEY}, or the key of all cells
   * @throws IllegalArgumentException if a list has no key for this cell
   */
  public String apiKey(String cell, String keys) {
    if (cell.isEmpty()
        || (!keys.contains(";") && names.stream().noneMatch(each -> keys.startsWith(each + "=")))) {
      return keys;
    }
    return split(keys, ";").stream()
        .filter(entry -> entry.startsWith(cell + "="))
        .map(entry -> entry.substring(cell.length() + 1))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "The semicolon-separated list of API keys has no entry %s=KEY"
                        .formatted(cell)));
  }

  /**
   * Checks a message without a tenant that stays in the cell of its job or batch.
   *
   * @throws IllegalArgumentException if calls would look for its unique key in another cell
   */
  void checkStay(String cell, Message message) {
    String queue = message.queue();
    if (message.hasKey() && !cellOf(queue, "").equals(cell)) {
      throw new IllegalArgumentException(
          ("queue %s belongs to cell %s, but this message stays in cell %s with its job or batch,"
                  + " where its unique key would not be found. Pin both queues to one cell, or use"
                  + " a tenant")
              .formatted(queue, cellOf(queue, ""), cell));
    }
  }
}
