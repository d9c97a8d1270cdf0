package io.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.compose.KnownDifference.Verdict;
import io.skep.testbed.ComposeSchema;
import io.skep.testbed.ComposeTools;
import io.skep.testbed.Ran;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every key of Compose is compared or listed, and the plan says what the list says. */
@Tag("integration")
final class KnownDifferenceTest {
  private static final Path FOLDER = Path.of("src/test/resources/compose/all-keys");

  private static final DeployedStack ON_TWO_NODES =
      new DeployedStack(
          Map.of(),
          List.of(),
          new SwarmFacts(_ -> true, _ -> true, _ -> true, List.of("a", "b"), Map.of(), Set.of()));

  /** A row of {@code reported.txt}. */
  record Example(KnownDifference difference, JsonNode model) {}

  static List<Example> examples() throws IOException {
    return Files.readAllLines(FOLDER.resolve("reported.txt")).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .map(line -> line.split(" \\| ", -1))
        .map(
            cells ->
                new Example(
                    KnownDifference.valueOf(cells[0]),
                    Models.yaml(
                        "{services: {web: {image: a, restart: always, %s}}, %s}"
                            .formatted(cells[1], cells.length > 2 ? cells[2] : "name: shop"))))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("examples")
  void thePlanHasTheVerdictAndTheWordsOfTheList(Example example) {
    KnownDifference difference = example.difference();
    List<String> refusals = List.of();
    List<String> warnings = List.of();
    Set<String> harmless = Set.of();
    try {
      ComposeStack stack = Models.read(example.model().toString(), "compose", ON_TWO_NODES);
      warnings = Models.changes(stack);
      harmless = stack.interpretation().harmlessWarnings();
    } catch (ComposeRefused refused) {
      refusals = refused.problems();
    }
    assertThat(
            switch (difference.verdict()) {
              case REFUSED -> refusals;
              case IGNORED, WARNED -> warnings;
              case HARMLESS -> List.copyOf(harmless);
              case SILENT -> List.<String>of();
            })
        .as("refusals: %s", refusals)
        .anyMatch(line -> line.contains(difference.text()));
  }

  @Test
  void noEntryIsStale() throws IOException {
    ComposeSchema schema = ComposeSchema.installed();
    for (KnownDifference each : KnownDifference.values()) {
      assertThat(each.keys()).as("%s", each).isSubsetOf(schema.keys());
      // Only the swarm knows of an existing network; see StackUpgradeTest.
      if (each.verdict() != Verdict.SILENT && each != KnownDifference.CHANGED_SUBNET) {
        assertThat(
                examples().stream()
                    .filter(example -> example.difference() == each)
                    .flatMap(example -> schema.keysIn(example.model(), "").stream()))
            .as("the keys in the examples of %s", each)
            .containsAll(each.keys());
      }
    }
  }

  @Test
  void everyKeyIsRunOrPlannedOrRefused() throws IOException {
    ComposeSchema schema = ComposeSchema.installed();
    Set<String> left = new TreeSet<>(schema.keys());
    for (String project : List.of("usual", "recent", "planned")) {
      File file = FOLDER.resolve(project + "/compose.yaml").toFile();
      left.removeAll(schema.keysIn(new YAMLMapper().readTree(file), ""));
    }
    for (Example example : examples()) {
      KnownDifference difference = example.difference();
      if (difference.verdict() == Verdict.REFUSED) {
        Set<String> shown = schema.keysIn(example.model(), "");
        left.removeIf(
            key ->
                difference.keys().stream()
                    .anyMatch(
                        refused ->
                            (key + ".").startsWith(refused + ".")
                                && (difference.when().isEmpty() || shown.contains(key))));
      }
    }
    assertThat(left).as("keys that neither a project in %s nor the list has", FOLDER).isEmpty();
  }

  @Test
  void theKeysThatCannotRunHereAreAccepted() {
    String printed =
        Ran.of(
                List.of(
                    ComposeTools.directory() + "/docker-compose",
                    "--file=" + FOLDER.resolve("planned/compose.yaml"),
                    "config",
                    "--format=json",
                    "--no-normalize"))
            .orThrow();
    ObjectNode body = new YAMLMapper().createObjectNode().put("readAs", "compose");
    body.set("compose", Models.yaml(printed));
    body.putObject("configs").put("templated", "YQ==");

    assertThat(ComposeStack.of("planned", body).warnings())
        .allMatch(
            line -> Stream.of(KnownDifference.values()).anyMatch(it -> line.endsWith(it.text())));
  }
}
