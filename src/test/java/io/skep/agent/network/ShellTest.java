package io.skep.agent.network;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShellTest {
  @Test
  void aToolThatHangsIsKilledEvenIfTheScriptFillsThePipe(@TempDir Path folder) throws IOException {
    Path pid = folder.resolve("pid");
    String script = "sh -c 'echo $$ >" + pid + "; exec sleep 600'\n" + "true\n".repeat(100_000);

    assertThatThrownBy(() -> new Shell(Duration.ofSeconds(3)).run(script))
        .hasMessage("the kernel's network tools did not end within 3 s");

    Path command = Path.of("/proc", Files.readString(pid).strip(), "exe");
    await().until(() -> !Files.exists(command));
  }

  @Test
  void bothOutputsAreReturned() throws InterruptedException {
    assertThat(new Shell().run("echo a; echo b >&2")).isEqualTo(new Shell.Output("a\n", "b"));
  }
}
