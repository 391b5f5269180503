package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_long;

import dev.vez.simulation.audit.Invariant;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Defects that let a node accept an API key after its revocation. */
final class AccessMutants {

  private static final String ACCESS = "dev.vez.engine.access.AccessControl";
  private static final String GROUP = "dev.vez.engine.delivery.QueueGroup";
  private static final ClassDesc CATALOGUE =
      ClassDesc.of("dev.vez.engine.catalogue.PublishedCatalogue");
  private static final ClassDesc RESULT = ClassDesc.of("dev.vez.ports.result.Result");
  private static final ClassDesc STAGE = ClassDesc.of(CompletionStage.class.getName());
  private static final ClassDesc SUPPLIER = ClassDesc.of(Supplier.class.getName());
  private static final ClassDesc FUTURE = ClassDesc.of(CompletableFuture.class.getName());

  private AccessMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "calls-without-read-index",
                "A node answers read-only calls without first catching up on revoked API keys.",
                "",
                new PatchedBroker(
                    ClassPatch.bodyOf(
                        ACCESS,
                        "confirmed",
                        code ->
                            code.aload(2)
                                .invokeinterface(
                                    SUPPLIER, "get", MethodTypeDesc.of(ConstantDescs.CD_Object))
                                .checkcast(STAGE)
                                .areturn())))
            .foundBy(Invariant.REVOKED_KEY_REJECTED),
        new Mutant(
                "catalogue-index-from-memory",
                "A leader reports the log index of the catalogue without asking its followers.",
                "",
                new PatchedBroker(
                    ClassPatch.bodyOf(GROUP, "catalogueIndex", AccessMutants::indexFromMemory)))
            .foundBy(Invariant.REVOKED_KEY_REJECTED));
  }

  private static void indexFromMemory(CodeBuilder code) {
    code.aload(0)
        .getfield(ClassDesc.of(GROUP), "catalogue", CATALOGUE)
        .invokevirtual(CATALOGUE, "index", MethodTypeDesc.of(CD_long))
        .invokestatic(
            ConstantDescs.CD_Long, "valueOf", MethodTypeDesc.of(ConstantDescs.CD_Long, CD_long))
        .invokestatic(RESULT, "accepted", MethodTypeDesc.of(RESULT, CD_Object), true);
    returnCompleted(code);
  }

  private static void returnCompleted(CodeBuilder code) {
    code.invokestatic(FUTURE, "completedFuture", MethodTypeDesc.of(FUTURE, CD_Object)).areturn();
  }
}
