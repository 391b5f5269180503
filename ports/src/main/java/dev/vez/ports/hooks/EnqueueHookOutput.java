package dev.vez.ports.hooks;

import dev.vez.domain.config.SharedLimitsSetting;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.NewMessage;
import dev.vez.ports.delivery.PublishOptions;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@code on_enqueue} script.
 *
 * @param tenant determines the message's flow, at most {@link #NAME_BYTES_MAX} bytes. If the script
 *     chooses none, it is {@link #tenantOrDefault} the message's tenant
 * @param weight weight of the tenant, 1 or greater
 * @param sharedLimits names of the limits that apply to the message, at most {@link
 *     #SHARED_LIMITS_MAX}, each at most {@link #NAME_BYTES_MAX} bytes
 * @param amounts how much the message takes from each of these limits, 1 to {@link
 *     LimitAmount#MAX}; empty if it takes 1 from each
 * @param options used for what the producer has not set
 * @param lane the lane that the script has chosen, at most {@link LaneRef#NAME_BYTES_MAX} bytes;
 *     empty for no lane, and null to keep the lane of the message
 */
public record EnqueueHookOutput(
    String tenant,
    int weight,
    List<String> sharedLimits,
    List<Integer> amounts,
    PublishOptions options,
    @Nullable String lane) {

  /** The tenant used if neither the producer nor a script chooses one. */
  public static final String DEFAULT_TENANT = NewMessage.DEFAULT_TENANT;

  /** Maximum length of a tenant or limit name, in bytes of UTF-8. */
  public static final int NAME_BYTES_MAX = 1_024;

  /** Maximum number of shared limits of a message. */
  public static final int SHARED_LIMITS_MAX = 32;

  /** The output of a script that chooses nothing for a message without a tenant. */
  public static final EnqueueHookOutput DEFAULT =
      new EnqueueHookOutput(DEFAULT_TENANT, 1, List.of());

  /** A message that takes 1 from each of its limits. */
  public EnqueueHookOutput(String tenant, int weight, List<String> sharedLimits) {
    this(tenant, weight, sharedLimits, List.of());
  }

  /** A message without a delay, an expiry or a unique key. */
  public EnqueueHookOutput(
      String tenant, int weight, List<String> sharedLimits, List<Integer> amounts) {
    this(tenant, weight, sharedLimits, amounts, PublishOptions.NONE);
  }

  /** A message that keeps its lane. */
  public EnqueueHookOutput(
      String tenant,
      int weight,
      List<String> sharedLimits,
      List<Integer> amounts,
      PublishOptions options) {
    this(tenant, weight, sharedLimits, amounts, options, null);
  }

  /** Returns the requested tenant, or the default tenant if none was requested. */
  public static String tenantOrDefault(String tenant) {
    return tenant.isEmpty() ? DEFAULT_TENANT : tenant;
  }

  /**
   * Returns the output that applies if there is no script, or if it fails and the node is
   * configured to accept messages nevertheless.
   *
   * @param tenant of the message; empty for none
   */
  public static EnqueueHookOutput withoutScript(String tenant) {
    return tenant.isEmpty() ? DEFAULT : new EnqueueHookOutput(tenant, 1, List.of());
  }

  /**
   * Returns a copy with the union of the script's, the queue's and the message's shared limits,
   * each with the greatest amount.
   *
   * @param requested the amounts of the message. Limits that the queue does not allow are left out
   */
  public EnqueueHookOutput withSharedLimits(
      SharedLimitsSetting ofQueue, Map<String, Integer> requested) {
    if (ofQueue.entries().isEmpty()) {
      return this;
    }
    SortedMap<String, Integer> all = ofQueue.addTo(tenant, sharedLimits, amounts);
    requested.forEach(
        (name, amount) -> {
          if (ofQueue.allows(tenant, name)) {
            all.merge(name, amount, Math::max);
          }
        });
    List<Integer> allAmounts = List.copyOf(all.values());
    return new EnqueueHookOutput(
        tenant,
        weight,
        List.copyOf(all.keySet()),
        allAmounts.stream().allMatch(amount -> amount == 1) ? List.of() : allAmounts,
        options,
        lane);
  }

  /** Returns a copy with other options. */
  public EnqueueHookOutput with(PublishOptions newOptions) {
    return new EnqueueHookOutput(tenant, weight, sharedLimits, amounts, newOptions, lane);
  }

  /** Returns the lane of a message, given the lane that its producer has sent; empty for none. */
  public String laneOr(String sent) {
    return lane == null ? sent : lane;
  }

  /** Returns a copy with another lane. */
  public EnqueueHookOutput withLane(@Nullable String newLane) {
    return new EnqueueHookOutput(tenant, weight, sharedLimits, amounts, options, newLane);
  }

  public EnqueueHookOutput {
    if (weight < 1) {
      throw new IllegalArgumentException("weight must be at least 1, but is " + weight);
    }
    sharedLimits = List.copyOf(sharedLimits);
    amounts = List.copyOf(amounts);
  }
}
