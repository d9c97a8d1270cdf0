package io.skep.api.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.model.TaskId;
import io.skep.protocol.LogLine;
import io.skep.protocol.LogOptions;
import io.skep.protocol.TaskLogs;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogPageTest {
  private static final TaskId A = new TaskId("a");
  private static final TaskId B = new TaskId("b");
  private static final TaskId LOST = new TaskId("lost");
  private static final int LINES = 100;

  /** Two tasks with 100 lines each, of which every seven have the same time. */
  private static AutoCloseable open(TaskId task, LogOptions options, TaskLogs.Sink sink) {
    for (long i = Math.max(0, LINES - options.tail()); i < LINES && !task.equals(LOST); i++) {
      byte[] text = (task + " Line " + i + ".\n").getBytes(StandardCharsets.UTF_8);
      sink.line(new LogLine(LogLine.Stream.STDOUT, Instant.ofEpochSecond(i / 7), text));
    }
    sink.end(task.equals(LOST) ? "its node is down" : null);
    return () -> {};
  }

  private static LogPage.Lines read(LogPage.Cursor before, String search, int limit) {
    return new LogPage(LogPageTest::open, before, search, limit)
        .read(List.of(A, B, LOST), () -> {});
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 14, 50, 200})
  void pagesHaveEachLineOnceAlsoWhereTimesAreEqual(int limit) {
    List<String> all = new ArrayList<>();
    LogPage.Cursor before = LogPage.Cursor.END;
    while (before != null) {
      LogPage.Lines page = read(before, "", limit);
      assertThat(page.lines()).hasSizeBetween(1, limit);
      all.addAll(0, page.lines().stream().map(NewestLines.Line::text).toList());
      before =
          page.olderCursor() == null ? null : LogPage.Cursor.parse(page.olderCursor().toString());
    }
    assertThat(all)
        .hasSize(2 * LINES)
        .isEqualTo(
            read(LogPage.Cursor.END, "", 999).lines().stream()
                .map(NewestLines.Line::text)
                .toList());
  }

  /** The page searched only the 200 lines that it had, and missed the first error. */
  @Test
  void aSearchReachesTheFirstLine() {
    LogPage.Lines page = read(LogPage.Cursor.END, "A LINE 0.", 2);
    assertThat(page.lines()).extracting(NewestLines.Line::text).containsExactly("a Line 0.");
    assertThat(page.olderCursor()).isNull();
    assertThat(page.readErrors()).isEqualTo(Map.of(LOST, "its node is down"));
  }

  @Test
  void aWrongCursorIsRefused() {
    assertThatThrownBy(() -> LogPage.Cursor.parse("yesterday"))
        .hasMessageContaining("before: yesterday (expected");
  }
}
