package io.skep.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.compose.ComposeRefused;
import io.skep.compose.ComposeStack;
import io.skep.entity.access.Policy;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.model.stack.StackSpec;
import io.skep.testbed.ComposeSchema;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every field of Docker's API and every key of Compose has its right. The schemas are those of
 * Docker's SDK for Node and of the installed Compose, so a new release of either can fail this.
 */
@Tag("integration")
final class SchemaFieldsTest {
  private static final Path TABLES = Path.of("src/test/resources/io/skep/access");
  private static final Path SDK = Path.of("target/docker-sdk");
  private static final Path TYPES = SDK.resolve("node_modules/@docker/node-sdk/lib/types");
  private static final Pattern FIELD = Pattern.compile("(?m)^\\s+'?(\\w+)'?\\??: (.*);$");
  private static final Pattern TYPE = Pattern.compile("\\b[A-Z]\\w+");

  /** Skep stores no plugin's privileges, and any plugin needs an admin. */
  private static final String DROPPED = "servicespec.tasktemplate.pluginspec.pluginprivilege";

  private static List<String> dockerFields(String type, String prefix) throws IOException {
    if (!Files.exists(TYPES)) {
      assumeTrue(Ran.isOnPath("npm"), "npm is not installed");
      Files.createDirectories(SDK);
      Ran.of(
              List.of(
                  "npm",
                  "install",
                  "--prefix",
                  "" + SDK,
                  "--prefer-offline",
                  "--no-audit",
                  "--no-fund",
                  "--ignore-scripts",
                  "@docker/node-sdk@0.0.17"))
          .orThrow();
    }
    Path file = TYPES.resolve(type + ".ts");
    List<String> all = new ArrayList<>();
    for (MatchResult field :
        FIELD.matcher(Files.exists(file) ? Files.readString(file) : "").results().toList()) {
      all.add(prefix + field.group(1));
      for (MatchResult inner : TYPE.matcher(field.group(2)).results().toList()) {
        all.addAll(dockerFields(inner.group(), prefix + field.group(1) + "."));
      }
    }
    return all;
  }

  private static Set<String> listed(String table) throws IOException {
    Set<String> keys = new TreeSet<>();
    for (String line : Files.readAllLines(TABLES.resolve(table))) {
      if (line.matches("[\\w.]+ \\| .*")) {
        keys.add(line.substring(0, line.indexOf(' ')));
      } else if (line.matches("[\\w.]*: .*")) {
        String parent = line.substring(0, line.indexOf(':'));
        Stream.of(line.substring(parent.length() + 2).split(" "))
            .forEach(key -> keys.add(parent.isEmpty() ? key : parent + "." + key));
      }
    }
    return keys;
  }

  @ParameterizedTest
  @ValueSource(strings = {"ServiceSpec", "ExecConfig"})
  void everyFieldOfASpecHasAVerdict(String type) throws IOException {
    assertThat(dockerFields(type, type + "."))
        .hasSizeGreaterThan(10)
        .map(field -> field.toLowerCase(Locale.ROOT))
        .filteredOn(field -> !field.startsWith(DROPPED))
        .isSubsetOf(
            PrivilegedFieldsTest.listed().stream()
                .map(field -> field.toLowerCase(Locale.ROOT))
                .toList());
  }

  @Test
  void everyFieldOfAContainerIsListedAndNeedsAnAdmin() throws IOException {
    assertThat(dockerFields("ContainerCreateRequest", ""))
        .hasSizeGreaterThan(150)
        .isSubsetOf(listed("container-fields.txt"));
    assertThat(Files.readString(Path.of("src/main/resources/io/skep/api/access/routes.txt")))
        .containsPattern("POST +/containers/create +all +create,privileged:container ");
    assertThat(
            Policy.NONE
                .rightsOfRole("operator")
                .allows(new Action(Verb.PRIVILEGED, Kind.CONTAINER)))
        .isFalse();
  }

  @Test
  void everyKeyOfComposeIsListed() throws IOException {
    assertThat(ComposeSchema.installed().keys())
        .hasSizeGreaterThan(300)
        .isSubsetOf(listed("compose-keys.txt"));
  }

  static Stream<String> examples() throws IOException {
    return Stream.concat(
        Files.readAllLines(TABLES.resolve("compose-keys.txt")).stream()
            .filter(line -> line.matches("[\\w.]+ \\| .*")),
        Stream.of("any | refused | of_a_later_compose: a", "any | none | init: true"));
  }

  @ParameterizedTest
  @MethodSource("examples")
  void aKeyNeedsItsRight(String row) throws IOException {
    String[] cells = row.split(" \\| ");
    String model =
        "{readAs: compose, compose: {services: {web: {image: a, %s}}, %s}}"
            .formatted(cells[2], cells.length > 3 ? cells[3] : "name: shop");
    JsonNode body = new YAMLMapper().readTree(model);
    if (cells[1].equals("refused")) {
      assertThatThrownBy(() -> ComposeStack.of("shop", body)).isInstanceOf(ComposeRefused.class);
      return;
    }
    List<String> needs =
        needs(ComposeStack.of("shop", body).spec())
            .map(it -> it.verb() == Verb.PRIVILEGED ? "privileged" : it.verb() + ":" + it.kind())
            .toList();
    if (cells[1].equals("none")) {
      assertThat(needs).containsOnly("use:network");
    } else {
      assertThat(needs).contains(cells[1]);
    }
  }

  private static Stream<Action> needs(StackSpec stack) {
    return Stream.of(
            stack.services().stream()
                .map(
                    it ->
                        RequiredActions.toDeploy(
                            null, ServiceSpecs.normalize(it.spec(), ""), new NamedObjects())),
            stack.networks().stream().map(it -> RequiredActions.toChange(it.spec())),
            stack.secrets().stream().map(it -> RequiredActions.toChangeSecret(null, it.spec())))
        .flatMap(each -> each)
        .flatMap(List::stream);
  }
}
