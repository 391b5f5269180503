package dev.vez.systemtests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.stream.Stream;

/**
 * Allowed dependencies between modules. Maven enforces them for the class path. These rules check
 * which classes are really used, including transitive dependencies.
 */
final class ModuleRules {
  /** Packages that the domain and the ports may use in addition to each other. */
  private static final List<String> JDK =
      List.of("java..", "javax.net.ssl..", "org.jspecify.annotations..");

  private static final List<Module> MODULES =
      List.of(
          new Module("domain", List.of()),
          new Module("ports", List.of("domain")),
          new Module("engine", List.of("domain", "ports")),
          new Module("protos", List.of()),
          new Module("adapters.grpc", List.of("domain", "ports", "protos")),
          new Module("adapters.http", List.of("domain", "ports", "protos")),
          new Module("adapters.rocksdb", List.of("domain", "ports")),
          new Module("lua", List.of()),
          new Module("adapters.luaj", List.of("domain", "ports", "lua")),
          new Module("adapters.ratis", List.of("domain", "ports")),
          new Module("adapters.jraft", List.of("domain", "ports")),
          new Module("client", List.of("protos")),
          new Module(
              "app",
              List.of(
                  "domain",
                  "ports",
                  "engine",
                  "protos",
                  "adapters.grpc",
                  "adapters.http",
                  "adapters.rocksdb",
                  "adapters.luaj",
                  "adapters.ratis",
                  "adapters.jraft",
                  "client")),
          new Module(
              "cli",
              List.of(
                  "domain",
                  "ports",
                  "engine",
                  "protos",
                  "adapters.grpc",
                  "adapters.rocksdb",
                  "adapters.luaj",
                  "client",
                  "app")),
          new Module("simulation", List.of("domain", "ports", "engine")));

  /** Libraries and the only modules that may depend on them. */
  private static final List<Library> LIBRARIES =
      List.of(
          new Library(
              "io.grpc..",
              List.of("protos", "adapters.grpc", "adapters.http", "client", "app", "cli")),
          new Library("org.eclipse.jetty..", List.of("adapters.http")),
          new Library(
              "com.google.protobuf..",
              List.of(
                  "protos",
                  "engine",
                  "adapters.grpc",
                  "adapters.http",
                  "adapters.rocksdb",
                  "adapters.jraft",
                  "client",
                  "app",
                  "cli")),
          new Library("org.rocksdb..", List.of("adapters.rocksdb", "adapters.jraft")),
          new Library("org.luaj..", List.of("lua")),
          new Library("org.apache.ratis..", List.of("adapters.ratis")),
          new Library("com.alipay..", List.of("adapters.jraft")),
          new Library("dagger..", List.of("app")),
          new Library("picocli..", List.of("simulation", "cli")),
          new Library("software.amazon..", List.of("cli")),
          new Library("org.tomlj..", List.of("app", "cli")),
          new Library("ch.qos.logback..", List.of("app")));

  private record Module(String name, List<String> knows) {}

  private record Library(String packages, List<String> users) {}

  private ModuleRules() {}

  static Stream<ArchRule> all() {
    return Stream.of(
            MODULES.stream().map(ModuleRules::knowsOnlyItsOwn),
            LIBRARIES.stream().map(ModuleRules::isUsedOnlyWhereMeant),
            Stream.of(usesTheJdkAlone("domain"), usesTheJdkAlone("ports"), everyClassIsOfAModule()))
        .flatMap(rules -> rules);
  }

  private static ArchRule knowsOnlyItsOwn(Module module) {
    List<String> known = Stream.concat(Stream.of(module.name), module.knows.stream()).toList();
    return noClasses()
        .that()
        .resideInAPackage(packages(module.name))
        .should()
        .dependOnClassesThat(ours().and(DescribedPredicate.not(of(known))))
        .as("Module " + module.name + " knows of our modules only " + module.knows);
  }

  private static ArchRule isUsedOnlyWhereMeant(Library library) {
    return noClasses()
        .that(DescribedPredicate.not(of(library.users)))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library.packages)
        .as("Library " + library.packages + " is used only in " + library.users);
  }

  private static ArchRule usesTheJdkAlone(String module) {
    return noClasses()
        .that()
        .resideInAPackage(packages(module))
        .should()
        .dependOnClassesThat(
            DescribedPredicate.not(ours()).and(DescribedPredicate.not(in(JDK)).and(notPrimitive())))
        .as("Module " + module + " uses no library but the JDK");
  }

  private static ArchRule everyClassIsOfAModule() {
    List<String> names = MODULES.stream().map(Module::name).toList();
    return classes()
        .should()
        .resideInAnyPackage(names.stream().map(ModuleRules::packages).toArray(String[]::new))
        .as("Every class is in the package of a module: " + names);
  }

  private static DescribedPredicate<JavaClass> ours() {
    return in(List.of("dev.vez.."));
  }

  private static DescribedPredicate<JavaClass> of(List<String> modules) {
    return in(modules.stream().map(ModuleRules::packages).toList());
  }

  private static DescribedPredicate<JavaClass> in(List<String> packages) {
    return JavaClass.Predicates.resideInAnyPackage(packages.toArray(String[]::new));
  }

  /** Primitive types and their arrays have no package. */
  private static DescribedPredicate<JavaClass> notPrimitive() {
    return DescribedPredicate.describe(
        "not primitive", type -> !type.getBaseComponentType().isPrimitive());
  }

  private static String packages(String module) {
    return "dev.vez." + module + "..";
  }
}
