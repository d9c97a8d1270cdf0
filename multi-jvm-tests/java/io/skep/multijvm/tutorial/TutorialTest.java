package io.skep.multijvm.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** How the tutorial is read. {@link TryTutorial} runs its commands. */
final class TutorialTest {
  @Test
  void eachCommandNamesAMachine() throws IOException {
    assertThat(Reader.tutorial())
        .extracting(Command::host)
        .containsOnly("all", "host1", "host2", "host3", Laptop.NAME);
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
