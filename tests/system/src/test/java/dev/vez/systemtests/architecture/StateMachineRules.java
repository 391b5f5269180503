package dev.vez.systemtests.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import dev.vez.domain.queue.backlog.Backlog;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.lifecycle.EndedMessages;
import dev.vez.domain.queue.lifecycle.WaitingMessages;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.FlowTurns;
import dev.vez.domain.queue.state.SharedLimit;
import dev.vez.domain.queue.state.TenantLimits;
import dev.vez.domain.statemachine.ChangeSet;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;

/** Rules that leave one way to make each change of the state, so that no step can be forgotten. */
final class StateMachineRules {

  private StateMachineRules() {}

  static Stream<ArchRule> all() {
    return Stream.of(
        fields()
            .that()
            .areDeclaredInClassesThat()
            .resideInAPackage("dev.vez.domain.queue..")
            .and()
            .arePublic()
            .should()
            .beFinal()
            .andShould()
            .notHaveRawType(
                assignableTo(Collection.class)
                    .or(assignableTo(Map.class))
                    .or(DescribedPredicate.describe("an array", JavaClass::isArray)))
            .as("No field of the state machine is both public and mutable"),
        fields()
            .that()
            .areDeclaredInClassesThat(
                JavaClass.Predicates.belongToAnyOf(
                    Flow.class, FlowTurns.class, TenantLimits.class, SharedLimit.class))
            .and()
            .areNotFinal()
            .should()
            .bePrivate()
            .as(
                "Flows and limits change their own fields, because they must mark themselves as dirty"),
        onlyCalledBy(
            WaitingMessages.class, Backlog.class, "put|replace|remove|removeFirst", Lanes.class),
        onlyCalledBy(WaitingMessages.class, Lanes.class, "put|replace|remove|dropFirst"),
        onlyCalledBy(WaitingMessages.class, Flow.class, "addDelayed|removeDelayed"),
        onlyCalledBy(EndedMessages.class, ChangeSet.class, "removePayload|removeFailures"));
  }

  private static ArchRule onlyCalledBy(
      Class<?> caller, Class<?> owner, String methods, Class<?>... others) {
    return methods()
        .that()
        .areDeclaredIn(owner)
        .and()
        .haveNameMatching(methods)
        .should()
        .onlyBeCalled()
        .byClassesThat(assignableTo(caller).or(JavaClass.Predicates.belongToAnyOf(others)));
  }
}
