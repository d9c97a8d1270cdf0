package io.skep.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.access.SpecFields.Field;
import io.skep.api.exec.ExecConfig;
import io.skep.entity.access.Policy;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.validation.ServiceSpecs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Every field of a spec has a verdict, and the rules agree with it. */
final class PrivilegedFieldsTest {
  private static final Path TABLE =
      Path.of("src/test/resources/io/skep/access/privileged-fields.txt");

  /** The swarm's own spec is not among them: any change of it is privileged. */
  private static final List<Field> FIELDS =
      Stream.of(
              ServiceSpec.class,
              NetworkSpec.class,
              NodeSpec.class,
              PayloadSpec.class,
              ExecConfig.class)
          .flatMap(SpecFields::of)
          .toList();

  private static final Rights OPERATOR = Policy.NONE.rightsOfRole("operator");
  private static final Map<String, Verdict> VERDICTS = new LinkedHashMap<>();

  private record Verdict(String word, String rest, List<String> rights) {}

  /** Returns the fields that the table has, such as {@code ServiceSpec.taskTemplate}. */
  static Set<String> listed() throws IOException {
    readTheTable();
    return VERDICTS.keySet();
  }

  @BeforeAll
  static void readTheTable() throws IOException {
    List<String> path = new ArrayList<>();
    for (String line : Files.readAllLines(TABLE)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        List<String> parts = List.of(line.strip().split(" ; "));
        String[] cells = parts.getFirst().split(" +", 3);
        path.subList(line.indexOf(cells[0]) / 2, path.size()).clear();
        path.add(cells[0]);
        if (path.size() > 1) {
          VERDICTS.put(
              String.join(".", path),
              new Verdict(
                  cells[1], cells.length > 2 ? cells[2] : "", parts.subList(1, parts.size())));
        }
      }
    }
  }

  @Test
  void everyFieldHasAVerdict() {
    assertThat(VERDICTS.keySet())
        .as("say in %s whether a field gives access to a host; if so, mend HostAccess", TABLE)
        .containsExactlyInAnyOrderElementsOf(FIELDS.stream().map(Field::toString).toList());
    assertThat(FIELDS)
        .allSatisfy(
            field ->
                assertThat(VERDICTS.get(field.toString()).word())
                    .as("the verdict on %s", field)
                    .matches(field.hasParts() ? "parts" : "harmless|privileged"));
  }

  @Test
  void aPrivilegedValueIsForAdminsAlone() {
    for (Field field : called("privileged")) {
      for (String value : VERDICTS.get(field.toString()).rest().split(" \\| ")) {
        assertThat(needs(field.with(value)))
            .as("%s = %s", field, value)
            .allMatch(Rights.ALL::allows)
            .anyMatch(action -> action.verb() == Verb.PRIVILEGED && !OPERATOR.allows(action));
      }
    }
  }

  @Test
  void aFieldThatNamesAnObjectNeedsTheRightToIt() {
    for (Field field : FIELDS) {
      for (String row : VERDICTS.get(field.toString()).rights()) {
        String[] cells = row.split(" ", 2);
        for (String value : cells[1].split(" \\| ")) {
          assertThat(needs(field.with(value)))
              .as("%s = %s", field, value)
              .anyMatch(action -> cells[0].equals(action.verb() + ":" + action.kind()));
        }
      }
    }
  }

  @Test
  void aHarmlessFieldIsOpenToOperators() {
    for (Field field : called("harmless")) {
      assertThat(needs(field.filled())).as("%s", field).allMatch(OPERATOR::allows);
    }
  }

  private static List<Field> called(String word) {
    List<Field> found =
        FIELDS.stream()
            .filter(field -> VERDICTS.containsKey(field.toString()))
            .filter(field -> VERDICTS.get(field.toString()).word().equals(word))
            .toList();
    assertThat(found).isNotEmpty();
    return found;
  }

  private static List<Action> needs(Record spec) {
    ReferenceResolver objects = new NamedObjects();
    return switch (spec) {
      case ServiceSpec service ->
          RequiredActions.toDeploy(null, ServiceSpecs.normalize(service, ""), objects);
      case NetworkSpec network -> RequiredActions.toChange(network);
      case NodeSpec node ->
          RequiredActions.toChange(new NodeSpec(null, null, "worker", null), node);
      case ExecConfig exec ->
          RequiredActions.toExec(
              null,
              new TaskSpec(null, null, null, null, null, null, null, null, 0, null),
              Map.of(),
              exec.privileged(),
              objects);
      default -> List.of(); // No rule reads the spec of a secret or a config.
    };
  }
}
