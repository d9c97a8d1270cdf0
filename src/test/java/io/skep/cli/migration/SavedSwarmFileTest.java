package io.skep.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.cli.client.CommandFailed;
import io.skep.migration.ImportStep;
import io.skep.model.json.PlainJson;
import io.skep.model.json.SpecJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SavedSwarmFileTest {
  /** What version 1 of the file holds. It must stay readable. */
  private static final Path SAMPLE = Path.of("src/test/resources/golden/saved-swarm-1.json");

  @TempDir Path folder;
  private SavedSwarmFile file;
  private SavedSwarm saved;

  @BeforeEach
  void write() throws IOException {
    saved = SpecJson.read(PlainJson.MAPPER.readTree(SAMPLE.toFile()), SavedSwarm.class);
    file = new SavedSwarmFile(folder.resolve("swarm.age"), folder.resolve("key"));
    file.write(saved);
  }

  @Test
  void itIsPrivateAndGivesTheSamePlan() throws IOException {
    assertThat(file.read()).isEqualTo(saved);
    assertThat(file.read().plan().steps())
        .map(step -> step.name() + ": " + step.note())
        .contains("word: ", "db: stays with its data on h1", "web: starts after db");
    assertThat(file.read().plan().steps())
        .map(ImportStep::action)
        .doesNotContain(ImportStep.Action.MISSING);
    assertThat(Files.readString(file.file(), StandardCharsets.ISO_8859_1)).doesNotContain("word");
    for (Path each : new Path[] {file.file(), file.key()}) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(each)))
          .isEqualTo("rw-------");
    }
  }

  @Test
  void aKeyAsWindowsSavesItOpensTheFile() throws IOException {
    String key = Files.readString(file.key()).strip();
    Files.writeString(file.key(), "\uFEFF# the key\r\n" + key + " \r\n", StandardCharsets.UTF_16LE);
    file.write(file.read().withoutSecrets());
    assertThat(file.read().secrets()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 200, 1000, -1})
  void aFileThatIsCutShortIsRefused(int length) throws IOException {
    byte[] whole = Files.readAllBytes(file.file());
    Files.write(file.file(), Arrays.copyOf(whole, length < 0 ? whole.length - 1 : length));
    assertThatThrownBy(file::read)
        .isInstanceOf(CommandFailed.class)
        .hasMessageContaining("expected: a whole file");
  }

  @Test
  void anotherKeyIsRefused() {
    new SavedSwarmFile(folder.resolve("other.age"), folder.resolve("other")).write(saved);
    assertThatThrownBy(new SavedSwarmFile(file.file(), folder.resolve("other"))::read)
        .hasMessageContaining("does not open with the key");
  }
}
