package io.skep.external.process;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SubprocessTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private static Subprocess.Result sh(Duration timeout, String script) throws Exception {
    return new Subprocess("the tool", timeout, 1000).run(new ProcessBuilder("sh", "-s"), script);
  }

  @Test
  void theStatusAndBothOutputsAreReturned() throws Exception {
    Subprocess.Result result = sh(LONG, "echo a; echo b >&2; exit 3");

    assertThat(result.status()).isEqualTo(3);
    assertThat(result.stdoutText()).isEqualTo("a\n");
    assertThat(result.stderr()).isEqualTo("b\n");
  }

  @Test
  void aProgramNeedNotReadItsInput() throws Exception {
    assertThat(sh(LONG, "exit 0\n" + "true\n".repeat(100_000)).status()).isZero();
  }

  /** The script is larger than a pipe holds, and may have closed its output. */
  @ParameterizedTest
  @ValueSource(strings = {"", "exec >&- 2>&-\n"})
  void aChildThatHangsIsKilled(String start, @TempDir Path directory) throws Exception {
    Path pid = directory.resolve("pid");
    String script =
        start + "sh -c 'echo $$ >" + pid + "; exec sleep 600'\n" + "true\n".repeat(100_000);

    assertThatThrownBy(() -> sh(Duration.ofSeconds(3), script))
        .hasMessage("the tool did not end within 3 s");

    Path command = Path.of("/proc", Files.readString(pid).strip(), "exe");
    await().until(() -> !Files.exists(command));
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes secret; sleep 600", "yes secret >&2; sleep 600"})
  void tooMuchOutputEndsTheProgramAndIsNotQuoted(String script) {
    assertThatThrownBy(() -> sh(LONG, script)).hasMessage("the tool prints more than 1000 bytes");
  }
}
