package dev.vez.systemtests.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.Map;
import java.util.stream.Stream;

/** The structure of the Java client. */
final class ClientRules {
  private static final String API = "dev.vez.client";

  /**
   * Classes that count as part of another one, because the API makes them refer to each other: a
   * sealed class names its subclasses, and the factory methods of an interface its implementation.
   */
  private static final Map<String, String> PART_OF =
      Map.of(
          "Decline", "Verdict",
          "Pause", "Verdict",
          "Permanent", "Verdict",
          "RetryAfter", "Verdict",
          "Snooze", "Verdict",
          "UniqueKeyConflictException", "VezException",
          "JobRouter", "JobHandler");

  private ClientRules() {}

  static Stream<ArchRule> all() {
    return Stream.of(
        slices().assignedFrom(new TopLevelClasses()).should().beFreeOfCycles(),
        noMembers()
            .that(DescribedPredicate.describe("are public API", ClientRules::isApi))
            .should(
                ArchConditions.have(
                    DescribedPredicate.describe("an internal type", ClientRules::hasInternalType)))
            .as("The client's public API mentions no internal type"));
  }

  private static boolean isApi(JavaMember member) {
    return member.getOwner().getPackageName().equals(API)
        && member.getOwner().getModifiers().contains(JavaModifier.PUBLIC)
        && member.getModifiers().contains(JavaModifier.PUBLIC);
  }

  private static boolean hasInternalType(JavaMember member) {
    return member.getAllInvolvedRawTypes().stream().anyMatch(resideInAPackage(API + ".internal.."));
  }

  /** Makes a slice of each top-level class with its nested classes. */
  private static final class TopLevelClasses implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      if (!type.getName().startsWith(API + ".")) {
        return SliceIdentifier.ignore();
      }
      String name = type.getName().substring(API.length() + 1).replaceFirst("\\$.*", "");
      return SliceIdentifier.of(PART_OF.getOrDefault(name, name));
    }

    @Override
    public String getDescription() {
      return "the top-level classes of the client";
    }
  }
}
