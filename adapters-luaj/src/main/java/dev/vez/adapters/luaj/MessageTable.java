package dev.vez.adapters.luaj;

import dev.vez.lua.vm.Meter;
import dev.vez.lua.vm.NumberValue;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.FailureHook;
import java.util.Map;

/**
 * Creates the table {@code msg} that is passed to a script. Its headers and limits do not count
 * towards the script's memory limit. Otherwise a producer could make a script fail by sending many
 * headers.
 */
final class MessageTable {

  private static final StringValue HEADERS = StringValue.disclosable("headers");
  private static final StringValue TENANT = StringValue.disclosable("tenant");
  private static final StringValue LANE = StringValue.disclosable("lane");
  private static final StringValue TYPE = StringValue.disclosable("type");
  private static final StringValue LIMITS = StringValue.disclosable("limits");
  private static final StringValue PAYLOAD_SIZE = StringValue.disclosable("payload_size");
  private static final StringValue QUEUE = StringValue.disclosable("queue");

  private static final StringValue ID = StringValue.disclosable("id");
  private static final StringValue ATTEMPTS = StringValue.disclosable("attempts");
  private static final StringValue ERROR = StringValue.disclosable("error");
  private static final StringValue REASON = StringValue.disclosable("reason");

  private static final StringValue NACKED = StringValue.disclosable("nacked");
  private static final StringValue EXPIRED = StringValue.disclosable("expired");
  private static final StringValue DISCONNECTED = StringValue.disclosable("disconnected");

  private static final int FIELDS_OF_ENQUEUE = 5;
  private static final int FIELDS_OF_FAILURE = 8;

  private MessageTable() {}

  static TableValue forEnqueue(Meter meter, EnqueueHook.Input input) {
    TableValue headers = headers(meter, input.headers());
    TableValue message = TableValue.withRoomFor(meter, FIELDS_OF_ENQUEUE);
    message.set(HEADERS, headers);
    setUnlessEmpty(message, TYPE, input.type());
    setTenantAndLimits(meter, message, input.requestedTenant(), input.limits());
    setUnlessEmpty(message, LANE, input.lane());
    message.set(PAYLOAD_SIZE, NumberValue.of(input.payloadSize()));
    message.set(QUEUE, StringValue.of(input.queue()));
    return message;
  }

  static TableValue forFailure(Meter meter, FailureHook.Input input) {
    TableValue headers = headers(meter, input.headers());
    TableValue message = TableValue.withRoomFor(meter, FIELDS_OF_FAILURE);
    message.set(HEADERS, headers);
    setUnlessEmpty(message, TYPE, input.type());
    setTenantAndLimits(meter, message, input.tenant(), input.limits());
    message.set(ID, StringValue.of(input.id().toString()));
    message.set(ATTEMPTS, NumberValue.of(input.attempts()));
    message.set(QUEUE, StringValue.of(input.queue()));
    message.set(ERROR, StringValue.of(input.error()));
    message.set(
        REASON,
        switch (input.reason()) {
          case NACKED -> NACKED;
          case EXPIRED -> EXPIRED;
          case DISCONNECTED -> DISCONNECTED;
        });
    return message;
  }

  /** An empty field is nil, like a missing header. */
  private static void setUnlessEmpty(TableValue message, StringValue field, String value) {
    if (!value.isEmpty()) {
      message.set(field, StringValue.of(value));
    }
  }

  private static void setTenantAndLimits(
      Meter meter, TableValue message, String tenant, Map<String, Integer> all) {
    setUnlessEmpty(message, TENANT, tenant);
    if (all.isEmpty()) {
      message.set(LIMITS, new TableValue(meter));
      return;
    }
    meter.release(TableValue.entryBytes(all.size()));
    TableValue limits = TableValue.withRoomFor(meter, all.size());
    all.forEach((name, amount) -> limits.set(StringValue.of(name), NumberValue.of(amount)));
    message.set(LIMITS, limits);
  }

  private static TableValue headers(Meter meter, Map<String, String> all) {
    meter.release(TableValue.entryBytes(all.size()));
    TableValue headers = TableValue.withRoomFor(meter, all.size());
    for (Map.Entry<String, String> header : all.entrySet()) {
      headers.set(StringValue.of(header.getKey()), StringValue.of(header.getValue()));
    }
    return headers;
  }
}
