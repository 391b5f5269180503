package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_Map;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.Consumer;

/** Defects in how the tenant and the limits of a message, and the rules of its queue, apply. */
final class TenantMutants {

  private static final String VERDICT = "dev.vez.ports.hooks.EnqueueHookOutput";
  private static final String INPUT = "dev.vez.ports.hooks.EnqueueHook$Input";
  private static final String RULES = "dev.vez.engine.messaging.PublishRules";
  private static final String SCOPED_NAME = "dev.vez.engine.admission.ScopedKey";
  private static final String SHARED_LIMITS = "dev.vez.domain.config.SharedLimitsSetting";

  private TenantMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "tenant-ignored",
                "Without a script, all messages get the default tenant.",
                "",
                with(
                    VERDICT,
                    "withoutScript",
                    code ->
                        code.getstatic(ClassDesc.of(VERDICT), "DEFAULT", ClassDesc.of(VERDICT))
                            .areturn()))
            .foundBy(Invariant.MESSAGE_UNCHANGED),
        new Mutant(
                "tenant-not-required",
                "A queue that requires a tenant accepts messages without one.",
                "",
                with(RULES, "invalid", code -> code.aconst_null().areturn()))
            .foundBy(Invariant.MESSAGE_UNCHANGED),
        new Mutant(
                "names-shared-by-tenants",
                "A tenant replaces and cancels the messages of other tenants.",
                "",
                unscoped())
            .foundBy(Invariant.KEY_OF_NEWEST),
        new Mutant(
                "idempotency-keys-shared-by-tenants",
                "The idempotency key of one tenant suppresses the message of another.",
                "",
                unscoped())
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        new Mutant(
                "idempotency-scope-ignored",
                "Duplicates from different tenants are accepted although the scope is the queue.",
                "",
                with(
                    RULES,
                    "idempotencyKey",
                    code ->
                        code.aload(1)
                            .aload(2)
                            .invokestatic(
                                ClassDesc.of(SCOPED_NAME),
                                "of",
                                MethodTypeDesc.of(CD_String, CD_String, CD_String))
                            .areturn()))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        new Mutant(
                "bound-key-in-scope-of-queue",
                "A bound API key shares idempotency keys with other tenants.",
                "",
                with(
                    "dev.vez.engine.messaging.PendingPublish",
                    "boundTenant",
                    code -> code.ldc("").areturn()))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        ofBoundKey(
            "bound-key-names-other-tenant",
            "A bound API key can publish for another tenant.",
            code ->
                code.aload(0).getfield(ClassDesc.of(RULES), "boundTenant", CD_String).astore(1)),
        ofBoundKey(
            "bound-key-sends-limits",
            "A bound API key can choose shared limits.",
            code -> code.invokestatic(CD_Map, "of", MethodTypeDesc.of(CD_Map), true).astore(2)),
        new Mutant(
                "shared-limits-ignored",
                "Only a script can give a message shared limits.",
                "",
                with(VERDICT, "withSharedLimits", code -> code.aload(0).areturn()))
            .foundBy(Invariant.MESSAGE_UNCHANGED),
        new Mutant(
                "tenant-not-inserted",
                "All tenants share a limit that should be per tenant.",
                "",
                with(SHARED_LIMITS, "nameOf", code -> code.aload(0).areturn()))
            .foundBy(Invariant.MESSAGE_UNCHANGED),
        new Mutant(
                "any-limit-allowed",
                "A message can name shared limits that its queue does not list.",
                "",
                with(SHARED_LIMITS, "allows", code -> code.iconst_1().ireturn()))
            .foundBy(Invariant.MESSAGE_UNCHANGED),
        new Mutant(
                "delay-of-queue-ignored",
                "A message without a delay does not get its queue's delay.",
                "",
                with(
                    RULES,
                    "orDefault",
                    code ->
                        code.lload(1)
                            .lconst_0()
                            .invokestatic(
                                ClassDesc.of("java.lang.Math"),
                                "max",
                                MethodTypeDesc.of(CD_long, CD_long, CD_long))
                            .lreturn()))
            .foundBy(Invariant.DELAY_KEPT),
        new Mutant(
                "rekey-forgets-tenant",
                "A rekey ignores the tenant and the limits of messages.",
                "",
                with(
                    INPUT,
                    "of",
                    code ->
                        code.new_(ClassDesc.of(INPUT))
                            .dup()
                            .aload(0)
                            .aload(1)
                            .invokevirtual(
                                ClassDesc.of("dev.vez.ports.delivery.MessageContent"),
                                "headers",
                                MethodTypeDesc.of(CD_Map))
                            .iload(2)
                            .invokespecial(
                                ClassDesc.of(INPUT),
                                INIT_NAME,
                                MethodTypeDesc.of(CD_void, CD_String, CD_Map, CD_int))
                            .areturn()))
            .foundBy(Invariant.MESSAGE_UNCHANGED));
  }

  /** Changes an argument of the check whether a bound API key may publish a message. */
  private static Mutant ofBoundKey(String name, String what, Consumer<CodeBuilder> first) {
    return new Mutant(
            name, what, "", new PatchedBroker(ClassPatch.beforeOf(RULES, "forbidden", first)))
        .foundBy(Invariant.MESSAGE_UNCHANGED)
        .needing(Feature.UNUSUAL_REQUESTS);
  }

  private static Broker unscoped() {
    return with(SCOPED_NAME, "of", code -> code.aload(1).areturn());
  }

  private static Broker with(String className, String method, Consumer<CodeBuilder> body) {
    return new PatchedBroker(ClassPatch.bodyOf(className, method, body));
  }
}
