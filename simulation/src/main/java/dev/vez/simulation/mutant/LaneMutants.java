package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** Defects in lanes. */
final class LaneMutants {
  private static final String LANES = "queue.backlog.Lanes";
  private static final String LANE = "queue.backlog.Lane";
  private static final String MESSAGES = "queue.backlog.LaneMessages";
  private static final String CACHED = "queue.state.CachedMessage";
  private static final String QUEUE = "queue.state.MessageQueue";
  private static final String POSITION = "id.MessagePosition";
  private static final ClassDesc WRONG = ClassPatch.domain("queue.backlog.WrongLanes");
  private static final ClassDesc BACKLOG = ClassPatch.domain("queue.backlog.Backlog");

  private LaneMutants() {}

  static List<Mutant> all() {
    return List.of(
        lanes(
                "lane-front-not-reported",
                "A lane is not notified that its front has expired or was cancelled.",
                ClassPatch.body(LANES, "dropFirst", CodeBuilder::return_))
            .foundBy(Invariant.LANES_ADVANCE),
        lanes(
                "cancel-keeps-front",
                "A lane is not notified that its front was cancelled by key, purged or acked"
                    + " late.",
                ClassPatch.call(LANES, "remove", "clearFront", CodeBuilder::pop))
            .foundBy(Invariant.LANES_ADVANCE),
        lanes(
                "front-goes-first",
                "The next message of a lane joins the flow by its age, and not at the end.",
                ClassPatch.body(
                    LANES,
                    "leave",
                    code ->
                        code.aload(0)
                            .getfield(ClassPatch.domain(LANES), "backlog", BACKLOG)
                            .aload(1)
                            .invokestatic(
                                WRONG,
                                "advanceByAge",
                                MethodTypeDesc.of(CD_void, BACKLOG, ClassPatch.domain(LANE)))
                            .return_()))
            .foundBy(Invariant.LANES_ADVANCE),
        lanes(
                "return-to-end-of-lane",
                "A message that is released or paused goes to the end of its lane.",
                ClassPatch.before(
                    "queue.lifecycle.WaitingMessages",
                    "put",
                    code ->
                        code.aload(1)
                            .aload(3)
                            .aload(4)
                            .invokestatic(
                                WRONG,
                                "atEnd",
                                MethodTypeDesc.of(
                                    ClassPatch.domain(POSITION),
                                    ClassPatch.domain("queue.state.Flow"),
                                    ClassPatch.domain(POSITION),
                                    ClassPatch.domain("message.MessageMetadata")))
                            .astore(3)))
            .foundBy(Invariant.LANE_ORDER_KEPT),
        lanes(
                "lanes-get-extra-turns",
                "A message in a lane costs its tenant nothing.",
                ClassPatch.before(
                    LANES,
                    "delivered",
                    code ->
                        code.aload(1)
                            .invokestatic(
                                WRONG,
                                "refund",
                                MethodTypeDesc.of(
                                    CD_void, ClassPatch.domain("queue.state.Lease")))))
            .foundBy(Invariant.FAIRNESS_BOUND),
        lanes(
                "lane-pause-too-long",
                "An administrator's pause of a lane lasts twice as long.",
                ClassPatch.constant(LANES, "pause", 1_000, 2_000))
            .foundBy(Invariant.LANE_LIMITS_KEPT),
        lanes(
                "lane-pause-too-short",
                "The pause of a lane ends half a second early.",
                ClassPatch.before(
                    LANE,
                    "pauseUntil",
                    code -> code.lload(1).loadConstant(500_000L).lsub().lstore(1)))
            .foundBy(Invariant.PAUSE_KEPT),
        lanes(
                "lane-not-resumed",
                "An administrator cannot end or shorten the pause of a lane.",
                ClassPatch.body(LANE, "endPause", CodeBuilder::return_))
            .foundBy(Invariant.LANE_LIMITS_KEPT),
        lanes(
                "lane-forgets-rate",
                "An empty lane loses its token bucket.",
                ClassPatch.body(
                    LANE,
                    "recoveredAtMicros",
                    code ->
                        code.aload(0)
                            .getfield(ClassPatch.domain(LANE), "pausedUntilMicros", CD_long)
                            .lreturn()))
            .foundBy(Invariant.LANE_LIMITS_KEPT),
        lanes(
            "lane-reads-removed-message",
            "A lane reads messages that the same entry has removed.",
            ClassPatch.body(MESSAGES, "isRemoved", code -> code.iconst_0().ireturn())),
        lanes(
                "purge-misses-fronts",
                "A purge misses the messages that have moved from their lanes to the flow.",
                ClassPatch.before(
                    "queue.sweep.LaneBrowser", "read", code -> code.iconst_0().istore(5)))
            .foundBy(Invariant.PURGE_EXACT),
        lanes(
                "cancelled-front-starts",
                "A message of a cancelled tenant starts if it becomes a front during the cancellation.",
                ClassPatch.body(
                    CACHED,
                    "pendingSince",
                    code ->
                        code.aload(0)
                            .invokevirtual(
                                ClassPatch.domain(CACHED),
                                "position",
                                MethodTypeDesc.of(ClassPatch.domain(POSITION)))
                            .areturn()))
            .foundBy(Invariant.STOPPED_JOB_ENDS),
        lanes(
                "depth-ignores-lanes",
                "The number of pending messages omits those that wait in lanes.",
                ClassPatch.body(
                    QUEUE,
                    "allPending",
                    code ->
                        code.aload(0)
                            .getfield(ClassPatch.domain(QUEUE), "pending", CD_long)
                            .lreturn()))
            .foundBy(Invariant.WAITING_EXPLAINED),
        lanes(
                "lane-read-from-start",
                "A lane is read from its start, through all its deleted rows.",
                ClassPatch.body(
                    MESSAGES,
                    "lowerBound",
                    code ->
                        code.getstatic(
                                ClassPatch.domain(POSITION), "NONE", ClassPatch.domain(POSITION))
                            .areturn()))
            .foundBy(Invariant.LANES_ADVANCE),
        lanes(
                "replacement-leaves-lane-position",
                "A message that replaces another one goes to the end of their lane.",
                ClassPatch.body(
                    "message.Place$InLane", "equals", code -> code.iconst_0().ireturn()))
            .foundBy(Invariant.LANE_ORDER_KEPT),
        lanes(
                "front-passes-returned-message",
                "A front is delivered before an older message that has returned to its lane.",
                ClassPatch.body(MESSAGES, "mayStartBefore", code -> code.iconst_0().ireturn()))
            .foundBy(Invariant.LANE_ORDER_KEPT),
        lanes(
                "front-not-checked",
                "A front is delivered although its lane was paused or limited after it had advanced.",
                ClassPatch.body(LANES, "holdBackFirst", code -> code.iconst_0().ireturn()))
            .foundBy(Invariant.LANE_LIMITS_KEPT),
        lanes(
                "lane-concurrency-ignored",
                "Lanes have no concurrency limit.",
                ClassPatch.body(LANE, "hasSlot", code -> code.iconst_1().ireturn()))
            .foundBy(Invariant.LANE_LIMITS_KEPT),
        lanes(
                "lane-timer-lost",
                "The flow is not woken for the timer of a lane.",
                ClassPatch.body("queue.state.Flow", "noteLaneTimer", CodeBuilder::return_))
            .foundBy(Invariant.LANES_ADVANCE),
        lanes(
                "retry-frees-lane",
                "A retry in order does not pause its lane.",
                ClassPatch.body(LANE, "pauseForRetry", CodeBuilder::return_))
            .foundBy(Invariant.DELAY_KEPT),
        lanes(
                "retry-without-lane-pauses-tenant",
                "With keep_order and per_lane, the retry of a message without a lane pauses all lanes.",
                ClassPatch.call(QUEUE, "keepsOrder", "isActive", code -> code.pop().iconst_1()))
            .foundBy(Invariant.DELAY_KEPT));
  }

  private static Mutant lanes(String name, String what, ClassPatch patch) {
    return new Mutant(name, what, "", new PatchedBroker(patch)).needing(Feature.LANES);
  }
}
