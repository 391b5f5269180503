package dev.vez.domain.config;

import dev.vez.domain.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies a queue's setting {@link Setting#SHARED_LIMITS} to its messages. There are three kinds of
 * entries:
 *
 * <ul>
 *   <li>{@code llm:tokens} applies to every message.
 *   <li>{@code customer:{tenant}} does so too, with the message's tenant inserted.
 *   <li>{@code endpoint:*} lets messages name limits with this prefix.
 * </ul>
 */
public record SharedLimitsSetting(List<String> entries) {

  /** Maximum length of the name of a limit, in bytes of UTF-8. */
  private static final int NAME_BYTES_MAX = 1_024;

  /** Returns the shared limits of a queue with these settings. */
  public static SharedLimitsSetting of(Settings settings) {
    return new SharedLimitsSetting(settings.list(Setting.SHARED_LIMITS));
  }

  /** Whether a message with this tenant may give an amount for a limit. */
  public boolean allows(String tenant, String name) {
    for (String entry : entries) {
      if (LimitName.isPattern(entry)
          ? hasPrefix(name, entry)
          : name.equals(nameOf(entry, tenant))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Merges a message's own limits with the limits that apply to every message.
   *
   * @param amounts one for each name, or empty if all are 1
   * @return a new map with the greatest amount of each limit, by name
   */
  public SortedMap<String, Integer> addTo(
      String tenant, List<String> names, List<Integer> amounts) {
    SortedMap<String, Integer> all = new TreeMap<>();
    for (int i = 0; i < names.size(); i++) {
      all.merge(names.get(i), amounts.isEmpty() ? 1 : amounts.get(i), Math::max);
    }
    for (String entry : entries) {
      if (!LimitName.isPattern(entry)) {
        all.putIfAbsent(nameOf(entry, tenant), 1);
      }
    }
    return all;
  }

  /** Returns the limits whose entries contain the placeholder, for one tenant. */
  public List<String> namedAfter(String tenant) {
    return entries.stream()
        .filter(entry -> entry.contains(SettingType.TENANT_PLACEHOLDER))
        .map(entry -> nameOf(entry, tenant))
        .toList();
  }

  private static boolean hasPrefix(String name, String pattern) {
    int prefixLength = pattern.length() - 1;
    return name.length() > prefixLength
        && name.regionMatches(0, pattern, 0, prefixLength)
        && !name.equals(pattern);
  }

  /** Inserts a hash if the tenant would make the name too long, or turn it into a pattern. */
  private static String nameOf(String entry, String tenant) {
    if (!entry.contains(SettingType.TENANT_PLACEHOLDER)) {
      return entry;
    }
    String name = entry.replace(SettingType.TENANT_PLACEHOLDER, tenant);
    return name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX
            || LimitName.isPattern(name)
        ? entry.replace(SettingType.TENANT_PLACEHOLDER, HexFormat.of().formatHex(Sha256.of(tenant)))
        : name;
  }
}
