package io.skep.api.task;

import io.skep.model.TaskId;
import io.skep.protocol.LogLine;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the newest log lines, up to a maximum count and total size. The kept lines have no gaps:
 * once a line is dropped, all older lines are rejected too.
 */
final class NewestLines {
  private static final long MAX_CHARACTERS = 4 << 20;

  /** A task's log line; {@code number} orders the task's lines that have the same time. */
  record Line(Instant time, TaskId task, long number, LogLine.Stream stream, String text) {}

  private static final Comparator<Line> ORDER =
      Comparator.comparing(Line::time).thenComparing(Line::task).thenComparingLong(Line::number);

  private final long maxLines;
  private final TreeSet<Line> lines = new TreeSet<>(ORDER);
  private long characters;
  private @Nullable Line newestDropped;

  NewestLines(long maxLines) {
    this.maxLines = maxLines;
  }

  synchronized void add(Line line) {
    if (newestDropped == null || ORDER.compare(line, newestDropped) > 0) {
      lines.add(line);
      characters += line.text().length();
      while (lines.size() > maxLines || (characters > MAX_CHARACTERS && lines.size() > 1)) {
        dropUpTo(lines.first());
      }
    }
  }

  /** Adds the lines of another instance, which must not change any more. */
  synchronized void addAll(NewestLines other) {
    other.lastDropped().ifPresent(this::dropUpTo);
    other.oldestFirst().forEach(this::add);
  }

  private void dropUpTo(Line line) {
    if (newestDropped == null || ORDER.compare(line, newestDropped) > 0) {
      newestDropped = line;
      Set<Line> older = lines.headSet(line, true);
      characters -= older.stream().mapToLong(each -> each.text().length()).sum();
      older.clear();
    }
  }

  synchronized Optional<Line> lastDropped() {
    return Optional.ofNullable(newestDropped);
  }

  synchronized List<Line> oldestFirst() {
    return List.copyOf(lines);
  }
}
