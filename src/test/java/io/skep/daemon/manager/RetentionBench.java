package io.skep.daemon.manager;

import io.skep.audit.history.HistoryReader;
import io.skep.audit.retention.HistoryRetention;
import io.skep.audit.retention.RetentionSettings;
import io.skep.bench.CrashLoops;
import io.skep.entity.CommandResult;
import io.skep.journal.EventLog;
import io.skep.journal.SwarmJournal;
import io.skep.journal.raft.LongLog;
import io.skep.journal.raft.RaftJournal;
import io.skep.model.Recorded;
import io.skep.state.LiveView;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Measures how much disk space the retention frees. Arguments: a new directory and the number of
 * events.
 */
public final class RetentionBench {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  private RetentionBench() {}

  /** Runs it. */
  public static void main(String[] args) throws IOException {
    Path dir = Path.of(args[0]);
    long events = Long.parseLong(args[1]);
    LongLog.append(dir, new CrashLoops(), events);
    say(dir, "written");
    Instant end = Instant.parse("2026-01-01T00:00:00Z").plusSeconds(3 * events);
    try (RaftJournal journal = LongLog.open(dir)) {
      LiveView view = new LiveView();
      HistoryReader reader = new HistoryReader(journal.log());
      EventLog.Subscription feed =
          journal.log().subscribe(0, stored -> view.feed(reader.read(stored)));
      view.whenReached(journal.log().lastIndex()).toCompletableFuture().join();
      OUT.printf("stored events: %,d bytes%n", journal.storedBytes().orElseThrow());
      long begun = System.nanoTime();
      HistoryRetention retention =
          new HistoryRetention(
              journal,
              view,
              new RetentionSettings(
                  Optional.of(Duration.ofHours(1)),
                  Optional.empty(),
                  Optional.empty(),
                  1,
                  Duration.ofHours(1)),
              (removed, meta) -> {
                LongLog.append(journal, "history|swarm", new Recorded<>(meta, removed));
                view.whenReached(journal.log().lastIndex()).toCompletableFuture().join();
                return CompletableFuture.completedFuture(new CommandResult.Done(true));
              },
              () -> end,
              rested -> {});
      while (retention.advance()) {
        OUT.printf(
            "%s, %,d bytes%n", view.current().horizon(), journal.storedBytes().orElseThrow());
      }
      OUT.printf("removed in %,d ms%n", (System.nanoTime() - begun) / 1_000_000);
      feed.close();
    }
    say(dir, "removed");
    LongLog.open(dir).close();
    say(dir, "opened again");
    System.exit(0);
  }

  /** Prints the size of the directory; files with several names count once. */
  private static void say(Path dir, String what) throws IOException {
    Set<Object> known = new HashSet<>();
    long bytes = 0;
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file :
          files
              .filter(Files::isRegularFile)
              .filter(each -> !each.getParent().endsWith(SwarmJournal.RESERVE_DIRECTORY))
              .toList()) {
        bytes += known.add(Files.getAttribute(file, "unix:ino")) ? Files.size(file) : 0;
      }
    }
    OUT.printf("%s: %,d bytes on disk%n", what, bytes);
  }
}
