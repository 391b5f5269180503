package dev.vez.simulation.mutant;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** Defects in creating, moving, fencing and deleting Raft groups. */
final class GroupMutants {

  private static final String ENGINE = "dev.vez.engine.";
  private static final String HOST = ENGINE + "node.ReplicaHost";

  private GroupMutants() {}

  static List<Mutant> all() {
    return List.of(
        mutant(
            "revocation-without-fence",
            "A revocation returns before the named groups have advanced their fences.",
            Invariant.REVOKED_KEY_REJECTED,
            ClassPatch.bodyOf(
                ENGINE + "node.NamedGroups", "behind", code -> emptyList(code).areturn())),
        mutant(
            "leader-behind-fence",
            "A node leads a group before it has reached the group's fence.",
            Invariant.REVOKED_KEY_REJECTED,
            ClassPatch.bodyOf(
                ENGINE + "delivery.QueueGroup$Observer",
                "mayLead",
                code -> code.iconst_1().ireturn())),
        mutant(
            "lagging-leader-stays",
            "A node that is behind a group's fence keeps the leadership.",
            Invariant.GROUPS_INDEPENDENT,
            ClassPatch.bodyOf(
                ENGINE + "cluster.membership.GroupReconciler",
                "handOverIfLagging",
                CodeBuilder::return_)),
        mutant(
            "group-removed-before-close",
            "A group is checked for queues, but is removed without being closed.",
            Invariant.DELETED_GROUP_EMPTY,
            ClassPatch.call("catalogue.Catalogue", "close", "set", CodeBuilder::pop2)),
        mutant(
            "default-keeps-names",
            "The group default creates a queue whose name it has just given to another group.",
            Invariant.NAME_IN_ONE_GROUP,
            ClassPatch.call(
                "catalogue.GroupDirectory",
                "check",
                "foreignName",
                code -> code.pop2().pop().aconst_null()),
            ClassPatch.call(
                "catalogue.GroupDirectory", "check", "isDefault", code -> code.pop().iconst_1())),
        mutant(
            "older-directory-obeyed",
            "After a crash, a node deletes replicas that its older directory does not list yet.",
            Invariant.NO_VOTE_AFTER_DATA_LOSS,
            ClassPatch.bodyOf(HOST, "isOutdated", code -> code.iconst_0().ireturn())),
        mutant(
            "member-deletes-replica",
            "A node deletes its replica as soon as a move begins.",
            Invariant.NO_VOTE_AFTER_DATA_LOSS,
            ClassPatch.call(
                "record.Placement", "withWanted", "replicas", code -> emptyList(code.pop()))),
        mutant(
            "replaced-node-founds-group",
            "A new node acts as a founder because its predecessor with the same ID was one.",
            Invariant.NO_VOTE_AFTER_DATA_LOSS,
            ClassPatch.callOf(HOST, "assignedSince", "equals", code -> code.pop2().iconst_1())),
        mutant(
            "earlier-replica-added",
            "A leader adds a node that still has an earlier replica, which it is going to delete.",
            Invariant.NO_VOTE_AFTER_DATA_LOSS,
            ClassPatch.callOf(
                ENGINE + "cluster.membership.GroupReconciler",
                "isRunning",
                "since",
                // Compares the reported value with itself, unless it is 0.
                code ->
                    code.pop()
                        .dup2()
                        .lconst_1()
                        .invokestatic(
                            ClassDesc.of(Math.class.getName()),
                            "max",
                            MethodTypeDesc.ofDescriptor("(JJ)J")))),
        mutant(
            "replica-never-released",
            "A node that has left a group stays in the directory.",
            Invariant.GROUP_CHANGES_COMPLETE,
            ClassPatch.bodyOf(
                ENGINE + "cluster.membership.GroupReconciler",
                "release",
                code -> code.aconst_null().athrow())),
        mutant(
            "group-starts-with-newest-version",
            "A new group starts with its leader's newest machine version, which other nodes lack.",
            Invariant.NOTHING_THROWN,
            ClassPatch.callOf(
                ENGINE + "Engine", "takeOver", "isDefault", code -> code.pop().iconst_1())),
        mutant(
            "script-uses-foreign-limit",
            "A script gives a message a shared limit of another group.",
            Invariant.NAME_IN_ONE_GROUP,
            ClassPatch.bodyOf(
                ENGINE + "messaging.EnqueueHookStage",
                "foreignLimit",
                code -> code.aconst_null().areturn())));
  }

  private static Mutant mutant(
      String name, String what, Invariant violated, ClassPatch... patches) {
    return new Mutant(name, what, "", new PatchedBroker(patches))
        .foundBy(violated)
        .needing(Feature.GROUPS);
  }

  private static CodeBuilder emptyList(CodeBuilder code) {
    return code.invokestatic(
        ConstantDescs.CD_List, "of", MethodTypeDesc.of(ConstantDescs.CD_List), true);
  }
}
