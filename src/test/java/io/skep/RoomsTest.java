package io.skep;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between packages, and which packages may use libraries. */
final class RoomsTest {

  private static final String[] KINDS = {
    "entity.cluster",
    "entity.node",
    "entity.service",
    "entity.task",
    "entity.payload",
    "entity.secret",
    "entity.config",
    "entity.network",
    "entity.subscription",
    "entity.request",
    "entity.refusal",
    "entity.retention",
    "entity.access",
  };

  /**
   * Maps each package to the packages that it may use; any other package is an error. An entry also
   * applies to subpackages without an entry of their own.
   */
  private static final Map<String, Set<String>> MAY_USE = new TreeMap<>();

  static {
    allow("model");
    allow("access", "model");
    allow("timer");
    allow("text");
    allow("settings");
    allow("app", "daemon");
    allow("entity", "model");
    for (String kind : KINDS) {
      allow(kind, "model", "entity");
    }
    allow("entity.access", "model", "entity", "access");
    allow("discovery", "text");
    allow("entity.secret", "model", "entity", "entity.payload");
    allow("entity.config", "model", "entity", "entity.payload");
    allowWithKinds("state", "model");
    allowWithKinds("state.history", "model", "state", "journal", "entity");
    allowWithKinds("state.checkpoint", "model", "state", "state.history", "journal");
    allowWithKinds("scheduler", "model", "state");
    allowWithKinds("command.admission", "model", "state");
    allowWithKinds("command", "model", "entity", "state", "command.admission");
    allowWithKinds(
        "orchestrator",
        "model",
        "state",
        "entity",
        "command.admission",
        "command",
        "scheduler",
        "protocol",
        "dispatcher");
    allowWithKinds(
        "whatif", "model", "entity", "state", "state.history", "scheduler", "orchestrator");
    allow("protocol", "model");
    allowWithKinds("dispatcher", "model", "protocol", "state", "entity", "command");
    allowWithKinds("diagnosis", "model", "state", "protocol", "dispatcher", "agent");
    allowWithKinds("webhook", "model", "state", "state.history", "entity", "command", "journal");
    allow("trail", "model", "state", "state.history", "journal", "journal.cassandra");
    allow("agent", "model", "protocol");
    allow("agent.docker", "model", "protocol", "agent");
    allow("agent.network", "model", "protocol", "agent");
    allow("membership", "model");
    allow("ca", "model");
    allow("ca.control", "model", "access", "ca", "protocol");
    allow("raft", "model");
    allowWithKinds("journal", "model", "raft", "entity", "proof");
    allow("journal.cassandra", "model", "raft", "journal", "text");
    allow("proof", "text");
    allow("eventtree", "proof", "journal", "ca");
    allow("cli", "model", "ca", "proof", "text");
  }

  /** These packages connect the others, so they may use all of them. */
  private static final Set<String> OPEN = Set.of("api", "daemon");

  /** Applies to these entries only, and not to subpackages that have an entry of their own. */
  private static final Set<String> PURE =
      Set.of("model", "access", "state", "command.admission", "scheduler", "proof", "whatif");

  private static final String[] LIBRARIES_OF_THE_SHELL = {
    "org.apache.pekko..", "org.apache.ratis..", "org.rocksdb..", "com.github.dockerjava..",
  };

  private static JavaClasses product;

  @BeforeAll
  static void readTheProduct() {
    product =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.skep");
  }

  @Test
  void enoughClassesAreSeenForTheRulesToMeanAnything() {
    assertThat(product.size()).isGreaterThan(FLOOR);
  }

  /**
   * The minimum number of classes, as rules always hold for an empty set. Raised as the product
   * grows.
   */
  private static final int FLOOR = 1200;

  @Test
  void everyRoomIsInTheTable() {
    Set<String> unknown = new TreeSet<>();
    for (JavaClass type : product) {
      if (row(type).isEmpty()) {
        unknown.add(type.getName());
      }
    }
    assertThat(unknown).isEmpty();
  }

  @Test
  void eachRoomUsesOnlyWhatItsRowNames() {
    Set<String> broken = new TreeSet<>();
    for (JavaClass type : product) {
      String mine = row(type);
      if (OPEN.contains(mine)) {
        continue;
      }
      for (Dependency use : type.getDirectDependenciesFromSelf()) {
        JavaClass target = use.getTargetClass().getBaseComponentType();
        if (!target.getPackageName().startsWith("io.skep")) {
          continue;
        }
        String other = row(target);
        if (!other.equals(mine) && !MAY_USE.getOrDefault(mine, Set.of()).contains(other)) {
          broken.add(mine + " may not use " + other + ": " + use.getDescription());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void theCommandLineSpeaksHttpAloneAndKnowsNothingOfPekko() {
    noClasses()
        .that()
        .resideInAPackage("io.skep.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.apache.pekko..", "org.apache.ratis..", "org.rocksdb..")
        .check(product);
  }

  @Test
  void pureRoomsKnowNothingOfTheLibrariesAroundThem() {
    List<String> libraries =
        Arrays.stream(LIBRARIES_OF_THE_SHELL).map(name -> name.replace("..", ".")).toList();
    Set<String> broken = new TreeSet<>();
    for (JavaClass type : product) {
      if (PURE.contains(row(type))) {
        type.getDirectDependenciesFromSelf().stream()
            .filter(use -> libraries.stream().anyMatch(use.getTargetClass().getName()::startsWith))
            .forEach(use -> broken.add(use.getDescription()));
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void decisionsAndPlansKnowNothingOfTheLibrariesAroundThem() {
    noClasses()
        .that()
        .haveSimpleNameEndingWith("Decider")
        .or()
        .haveSimpleNameEndingWith("State")
        .or()
        .haveSimpleNameEndingWith("Plan")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(LIBRARIES_OF_THE_SHELL)
        .allowEmptyShould(true)
        .check(product);
  }

  @Test
  void noRoomsLeanOnEachOtherInACircle() {
    slices()
        .matching("io.skep.(*)..")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(resideInAnyPackage("io.skep.daemon.."), alwaysTrue())
        .check(product);
  }

  /** Returns the most specific entry for this class's package; empty if there is none. */
  private static String row(JavaClass type) {
    String name = type.getPackageName().replaceFirst("^io\\.skep\\.?", "");
    while (!name.isEmpty() && !MAY_USE.containsKey(name) && !OPEN.contains(name)) {
      name = name.contains(".") ? name.substring(0, name.lastIndexOf('.')) : "";
    }
    return name;
  }

  private static void allow(String room, String... others) {
    MAY_USE.put(room, new TreeSet<>(Arrays.asList(others)));
  }

  private static void allowWithKinds(String room, String... others) {
    Set<String> all = new TreeSet<>(Arrays.asList(KINDS));
    all.addAll(Arrays.asList(others));
    MAY_USE.put(room, all);
  }
}
