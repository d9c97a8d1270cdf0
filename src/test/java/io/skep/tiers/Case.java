package io.skep.tiers;

import static org.junit.platform.engine.discovery.ClassNameFilter.STANDARD_INCLUDE_PATTERN;
import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * A test method that JUnit finds.
 *
 * @param className the outermost class, without {@code io.skep.}
 * @param tags its JUnit tags
 * @param slices the value of {@link Divisible}, or 0
 */
record Case(String className, String method, Set<String> tags, int slices) {
  static final String ROOT_PACKAGE = "io.skep.";

  /** Finds those of Jupiter. The tests for JUnit 4 have no tags, so the fast tier runs them. */
  static List<Case> discover() {
    TestPlan plan =
        LauncherFactory.create()
            .discover(
                LauncherDiscoveryRequestBuilder.request()
                    .selectors(selectClasspathRoots(Set.of(Path.of("target/test-classes"))))
                    .filters(
                        includeClassNamePatterns(STANDARD_INCLUDE_PATTERN),
                        EngineFilter.includeEngines("junit-jupiter"))
                    .build());
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .flatMap(Case::of)
        .distinct()
        .sorted(Comparator.comparing(Case::className).thenComparing(Case::method))
        .toList();
  }

  Tier tier() {
    return Tier.of(tags);
  }

  private static Stream<Case> of(TestIdentifier test) {
    if (!(test.getSource().orElse(null) instanceof MethodSource source)) {
      return Stream.empty();
    }
    Divisible divisible = source.getJavaMethod().getAnnotation(Divisible.class);
    return Stream.of(
        new Case(
            source.getJavaClass().getNestHost().getName().substring(ROOT_PACKAGE.length()),
            source.getMethodName(),
            test.getTags().stream().map(TestTag::getName).collect(Collectors.toSet()),
            divisible == null ? 0 : divisible.value()));
  }
}
