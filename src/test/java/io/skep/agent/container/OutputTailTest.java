package io.skep.agent.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.TaskOutput;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutputTailTest {
  private final OutputTail tail = new OutputTail();

  private void write(boolean stderr, String text) {
    tail.accept(stderr, Instant.EPOCH, text.getBytes(UTF_8));
  }

  private TaskOutput output() {
    return new TaskOutput(tail.lines(), tail.isTruncated(), null, null);
  }

  private List<String> texts() {
    return output().lines().stream().map(TaskOutput.Line::text).toList();
  }

  @Test
  void piecesAreJoinedWithinTheirStream() {
    write(false, "one ");
    write(true, "error\r\n");
    write(false, "line\n");
    write(false, "\n");
    write(true, "no break");
    assertThat(texts()).containsExactly("one line", "error", "", "no break");
    assertThat(output().cut()).isFalse();
  }

  @Test
  void colorsAreDroppedAndOtherControlsReplaced() {
    write(false, "\033[1;31mred\033[0m\t\033[2J\r\0\u009b\n");
    tail.accept(false, Instant.EPOCH, new byte[] {(byte) 0xff, 'a', '\n'});
    assertThat(texts()).containsExactly("red\t\uFFFD[2J\uFFFD\uFFFD\uFFFD", "\uFFFDa");
  }

  @Test
  void theLastLinesAreKept() {
    for (int line = 1; line <= 500; line++) {
      write(false, line + "\n");
    }
    assertThat(texts()).hasSize(50).startsWith("451").endsWith("500");
    assertThat(output().cut()).isTrue();
  }

  @Test
  void hugeLinesKeepTheirBeginningAndFitTheBound() {
    for (int line = 0; line < 5; line++) {
      write(false, line + "😀".repeat(4000));
      write(false, "😀".repeat(4000) + "\n");
    }
    assertThat(texts()).containsExactly("3" + "😀".repeat(998) + "…", "4" + "😀".repeat(998) + "…");
    assertThat(output().cut()).isTrue();
    assertThat(output().lines())
        .allMatch(line -> line.equals(new TaskOutput.Line(line.time(), false, line.text())));
  }
}
