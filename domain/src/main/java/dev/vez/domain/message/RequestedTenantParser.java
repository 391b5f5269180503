package dev.vez.domain.message;

import java.nio.charset.StandardCharsets;

/**
 * Finds the requested tenant in keys and contents, which the state machine otherwise never parses.
 */
public final class RequestedTenantParser {

  /** The protobuf field of a message's content that holds the requested tenant. */
  public static final int TENANT_FIELD = 11;

  private RequestedTenantParser() {}

  /** Returns how a tenant's keys begin. The length keeps {@code acme} apart from {@code acme2}. */
  public static String keyPrefix(String tenant) {
    return tenant.length() + ":" + tenant;
  }

  /** Whether a key is a tenant's. Runs, retry keys and receipts have a marker before the prefix. */
  public static boolean ownsKey(String tenant, String key) {
    return !key.isEmpty()
        && key.startsWith(keyPrefix(tenant), Character.isDigit(key.charAt(0)) ? 0 : 1);
  }

  /** Returns the requested tenant; empty for none. Never fails, whatever the bytes are. */
  public static String requestedTenant(Bytes content) {
    String tenant = "";
    int[] at = {0};
    while (at[0] < content.size()) {
      int tag = varint(content, at);
      int type = tag & 7;
      int value = type == 0 || type == 2 ? varint(content, at) : type == 1 ? 8 : 4;
      int length = type == 0 ? 0 : value;
      if (length < 0 || length > content.size() - at[0]) {
        break;
      }
      if (type == 2 && tag >>> 3 == TENANT_FIELD) {
        tenant =
            new String(content.array(), content.offset() + at[0], length, StandardCharsets.UTF_8);
      }
      at[0] += length;
    }
    return tenant;
  }

  /** Reads the lower 32 bits of a varint, and advances the offset {@code at[0]}. */
  private static int varint(Bytes bytes, int[] at) {
    int value = 0;
    int next = 0x80;
    for (int shift = 0; (next & 0x80) != 0 && at[0] < bytes.size(); shift += 7) {
      next = bytes.at(at[0]++);
      value |= shift < Integer.SIZE ? (next & 0x7F) << shift : 0;
    }
    return value;
  }
}
