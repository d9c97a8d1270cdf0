package io.skep.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import io.skep.testbed.SavedAs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A spec with "Replica" for "Replicas" once gave a report about another number of tasks. */
final class SpecFileTest {
  private static final String SPEC =
      "{'name':'web','Labels':{'Any':'ü'},\n'TaskTemplate':{'ContainerSpec':{'TTY':true},"
          + "'Resources':{'Limits':{'NanoCPUs':1}}},'Mode':{'Replicated':{'Replicas':3}}}\n\n";

  private final StringWriter warnings = new StringWriter();

  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource
  void aSpecIsReadAloneOrAsDockerPrintsIt(SavedAs way) throws IOException {
    JsonNode expected = PlainJson.MAPPER.readTree(SPEC.replace('\'', '"'));
    assertThat(read(way, SPEC)).isEqualTo(expected);
    assertThat(read(way, "[{'ID':'x','Spec':" + SPEC + "}]")).isEqualTo(expected);
    assertThat(warnings.toString()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'Mode':{'Replicated':{'Replica':3}}} | key Mode.Replicated.Replica (expected: Replicas)
          {'Networks':[{},{'Traget':'a'}]}      | key Networks[1].Traget (expected: Target)
          ` `                                   | is empty
          {}                                    | is empty
          [{'Name':'a'},{'Name':'b'}]           | has no spec
          {'Name':'a','Name':'b'}               | line 1: Duplicate field 'Name'
          {'Name':'a'} {'Name':'b'}             | line 1: Trailing token
          {'Name':'a'                           | line 1: Unexpected end-of-input
          """)
  void aSlipIsNamed(String text, String message) {
    assertThatThrownBy(() -> read(SavedAs.UNIX, text))
        .isInstanceOf(CommandFailed.class)
        .hasMessageContainingAll("spec.json", message);
  }

  @Test
  void aKeyThatMayBeOfALaterDockerOnlyCausesAWarning() throws IOException {
    assertThat(read(SavedAs.UNIX, "{'Name':'a','Novelty':1}").has("Name")).isTrue();
    assertThat(warnings.toString()).contains("unknown key Novelty is ignored");
  }

  private JsonNode read(SavedAs way, String text) throws IOException {
    Path file = way.write(folder.resolve("spec.json"), text.replace('\'', '"'));
    return SpecFile.read(file, new PrintWriter(warnings));
  }
}
