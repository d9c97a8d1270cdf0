package io.skep.multijvm.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the tutorial is read. {@link TryTutorial} runs its commands. */
final class TutorialTest {
  @Test
  void eachCommandRunsOnTheLaptop() throws IOException {
    assertThat(Reader.tutorial()).extracting(Command::host).containsOnly(Laptop.NAME);
  }

  @ParameterizedTest
  @CsvSource({"docs/tutorial.md, compose.yaml", "docs/backup.md, backup.yaml"})
  void thePagesShowTheFilesThatAreTested(Path page, String file) throws IOException {
    assertThat(Files.readString(page))
        .contains(Files.readString(Path.of("deploy/example/notes", file)));
  }

  @Test
  void outputMayDifferFromThePageOnlyInIdsAndTimes() {
    Command shown =
        Command.allIn("```console\nhost1$ skep why web\n09:00:00 web.1 (abcdef1) failed\nend\n```")
            .getFirst();

    assertThat(shown.agreesWith("a warning\n10:11:12  web.2 (1fedcba)  failed\nend")).isTrue();
    assertThat(shown.agreesWith("09:00:00 web.1 (abcdef1) running\nend")).isFalse();
    assertThat(shown.agreesWith("end\n09:00:00 web.1 (abcdef1) failed")).isFalse();
  }
}
