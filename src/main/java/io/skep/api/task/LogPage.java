package io.skep.api.task;

import io.skep.api.http.ApiException;
import io.skep.model.TaskId;
import io.skep.protocol.LogLine;
import io.skep.protocol.LogOptions;
import io.skep.protocol.TaskLogs;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of the merged logs of several tasks: the newest lines before a cursor.
 *
 * <p>Docker Engine applies {@code tail} before it filters by time. So ever longer tails are
 * requested from each task, until one has enough matching lines or covers the whole log.
 */
final class LogPage {
  private static final int TAIL_GROWTH_FACTOR = 8;
  private static final int PARALLEL_READS = 8;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

  /** A position in the merged log. The client has {@code seen} lines of this time; 0 means all. */
  record Cursor(Instant time, int seen) {
    static final Cursor END = new Cursor(Instant.MAX, 0);

    static Cursor parse(String text) {
      Matcher parts = Pattern.compile("([^~]+)(?:~([0-9]{1,5}))?").matcher(text);
      try {
        if (parts.matches()) {
          return new Cursor(
              OffsetDateTime.parse(parts.group(1)).toInstant(),
              parts.group(2) == null ? 0 : Integer.parseInt(parts.group(2)));
        }
      } catch (DateTimeParseException wrong) {
        throw invalidCursor(text);
      }
      throw invalidCursor(text);
    }

    private static ApiException invalidCursor(String text) {
      return new ApiException(
          400, "before: " + text + " (expected: the time of a line, or \"older\" of an answer)");
    }

    boolean includes(Instant line) {
      return line.isBefore(time) || (seen > 0 && line.equals(time));
    }

    @Override
    public String toString() {
      return seen == 0 ? time.toString() : time + "~" + seen;
    }
  }

  /** A page, the cursor of the next older one (or null), and why logs could not be read in full. */
  record Lines(
      List<NewestLines.Line> lines, @Nullable Cursor olderCursor, Map<TaskId, String> readErrors) {}

  private final TaskLogs logs;
  private final Cursor before;
  private final String search;
  private final long linesNeeded;
  private final long deadline = System.nanoTime() + READ_TIMEOUT.toNanos();
  private final NewestLines merged; // drops the oldest lines beyond linesNeeded
  private final Map<TaskId, String> readErrors = new ConcurrentSkipListMap<>();

  LogPage(TaskLogs logs, Cursor before, String search, long limit) {
    this.logs = logs;
    this.before = before;
    this.search = search.toLowerCase(Locale.ROOT);
    this.linesNeeded = limit + before.seen();
    this.merged = new NewestLines(linesNeeded);
  }

  /** Reads the page, blocking; call once. {@code requireClient} throws if the client is gone. */
  Lines read(Collection<TaskId> tasks, Runnable requireClient) {
    try (ExecutorService readers =
        Executors.newFixedThreadPool(PARALLEL_READS, Thread.ofVirtual().factory())) {
      for (TaskId task : tasks) {
        readers.execute(() -> readTask(task, requireClient));
      }
    }
    List<NewestLines.Line> lines = new ArrayList<>(merged.oldestFirst());
    Instant oldest = lines.isEmpty() ? before.time() : lines.getFirst().time();
    int sameTimeCount = (int) lines.stream().filter(line -> line.time().equals(oldest)).count();
    // Drop the lines at the cursor's time that the client already has.
    for (int i = 0;
        i < before.seen() && !lines.isEmpty() && lines.getLast().time().equals(before.time());
        i++) {
      lines.removeLast();
    }
    Cursor older =
        merged
            .lastDropped()
            .map(
                next ->
                    new Cursor(
                        oldest, next.time().equals(oldest) && !lines.isEmpty() ? sameTimeCount : 0))
            .orElse(null);
    return new Lines(lines, older, readErrors);
  }

  private void readTask(TaskId task, Runnable requireClient) {
    try {
      for (long tailLines = linesNeeded + 1; ; tailLines *= TAIL_GROWTH_FACTOR) {
        requireClient.run();
        Tail tailRead = new Tail(task);
        tailRead.await(tailLines);
        if (tailRead.count.get() < tailLines || tailRead.matches.lastDropped().isPresent()) {
          merged.addAll(tailRead.matches);
          return;
        }
      }
    } catch (TimeoutException late) {
      readErrors.put(task, "its log was not read within " + READ_TIMEOUT.toSeconds() + " s");
    } catch (ExecutionException failed) {
      readErrors.put(
          task, String.valueOf(Objects.requireNonNullElse(failed.getCause(), failed).getMessage()));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } catch (ApiException clientGone) {
      readErrors.put(task, clientGone.message());
    }
  }

  /** One request for the tail of a task's log, which collects the matching lines. */
  private final class Tail implements TaskLogs.Sink {
    private final TaskId task;
    private final NewestLines matches = new NewestLines(linesNeeded);
    private final AtomicLong count = new AtomicLong();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    Tail(TaskId task) {
      this.task = task;
    }

    void await(long tailLines) throws InterruptedException, ExecutionException, TimeoutException {
      AutoCloseable reader =
          logs.open(task, new LogOptions(true, true, false, null, null, tailLines), this);
      try {
        var _ = ended.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      } finally {
        LogDownload.close(reader);
      }
    }

    @Override
    public void line(LogLine line) {
      long number = count.incrementAndGet();
      if (before.includes(line.time())) {
        String text = LogDownload.text(line);
        if (search.isEmpty() || text.toLowerCase(Locale.ROOT).contains(search)) {
          matches.add(new NewestLines.Line(line.time(), task, number, line.stream(), text));
        }
      }
    }

    @Override
    public void end(@Nullable String error) {
      if (error == null) {
        ended.complete(true);
      } else {
        ended.completeExceptionally(new IOException(error));
      }
    }
  }
}
