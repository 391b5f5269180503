package dev.vez.app.telemetry;

import dev.vez.ports.hooks.HookKind;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Attributes of the metrics of a queue, and its busiest tenants. Thread-safe. */
final class MeteredQueue {

  static final AttributeKey<String> QUEUE = AttributeKey.stringKey("queue");
  static final AttributeKey<String> KEY = AttributeKey.stringKey("tenant");
  private static final AttributeKey<String> HOOK = AttributeKey.stringKey("hook");
  private static final int TENANT_LABELS_MAX = 32;

  final Attributes attributes;
  final BusiestTenants tenants;
  final FairShares shares = new FairShares();

  /** Cached attributes per label, since every delivery needs them. */
  private final Map<String, Attributes> byLabel = new ConcurrentHashMap<>();

  /** Likewise for script calls, which happen for every message. */
  private final Map<HookKind, Attributes> byHook = new ConcurrentHashMap<>();

  /**
   * @param showsTenants whether attributes may contain tenants
   */
  MeteredQueue(Attributes common, String queue, boolean showsTenants) {
    tenants = new BusiestTenants(showsTenants ? TENANT_LABELS_MAX : 0);
    attributes = common.toBuilder().put(QUEUE, queue).build();
  }

  Attributes withTenant(String label) {
    return byLabel.computeIfAbsent(label, each -> attributes.toBuilder().put(KEY, each).build());
  }

  Attributes withHook(HookKind hook) {
    return byHook.computeIfAbsent(
        hook,
        each -> attributes.toBuilder().put(HOOK, each.name().toLowerCase(Locale.ROOT)).build());
  }
}
