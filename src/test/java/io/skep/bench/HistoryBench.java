package io.skep.bench;

import com.typesafe.config.ConfigFactory;
import io.skep.audit.history.CauseChain;
import io.skep.audit.history.CauseReport;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.HistoryReader;
import io.skep.journal.EventLog;
import io.skep.journal.SwarmJournal;
import io.skep.journal.raft.LongLog;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.state.LiveView;
import io.skep.state.checkpoint.ViewCheckpoints;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Measures a long log in the Raft journal: how long a manager takes until its view is complete, and
 * how long it takes to restore the view of a random moment, and to say why a task is where it is.
 * Arguments: a directory, which is kept for the next run, and the number of events.
 */
public final class HistoryBench {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final int QUESTIONS = 200;
  private static final int PAGE = 1_000;

  private HistoryBench() {}

  /** Runs it. */
  public static void main(String[] args) throws IOException {
    Path dir = Path.of(args[0]);
    long events = Long.parseLong(args[1]);
    if (!Files.exists(dir)) {
      long begun = System.nanoTime();
      LongLog.append(dir, new CrashLoops(), events);
      OUT.printf("%,d events written in %,d ms%n", events, millis(begun));
    }
    start(dir);
    start(dir);
    System.exit(0);
  }

  private static void start(Path dir) throws IOException {
    long opened = System.nanoTime();
    try (SwarmJournal journal = LongLog.open(dir);
        ViewCheckpoints checkpoints =
            ViewCheckpoints.open(
                dir.resolve("views"),
                journal.log(),
                journal.cipher(),
                ViewCheckpoints.Limits.of(ConfigFactory.load().getConfig("skep.checkpoints")),
                () -> true)) {
      long begun = System.nanoTime();
      LiveView view = new LiveView(checkpoints);
      long from = view.current().index();
      HistoryReader reader = new HistoryReader(journal.log());
      EventLog.Subscription feed =
          journal.log().subscribe(from, stored -> view.feed(reader.read(stored)));
      view.whenReached(journal.log().lastIndex()).toCompletableFuture().join();
      OUT.printf(
          "start: journal open after %,d ms, view complete %,d ms later; from event %,d to %,d%n",
          (begun - opened) / 1_000_000, millis(begun), from, view.current().index());
      moments(journal, view);
      reasons(journal, view);
      feed.close();
    }
  }

  private static void moments(SwarmJournal journal, LiveView view) {
    EventHistory history = new EventHistory(journal.log());
    Random random = new Random(1);
    measure(
        "a random moment",
        () ->
            view.at(
                random.nextLong(1, journal.log().lastIndex()),
                after -> history.eventsAfter(after, PAGE)));
  }

  /** Why is a task here? */
  private static void reasons(SwarmJournal journal, LiveView view) {
    EventHistory history = new EventHistory(journal.log());
    CauseChain chains = new CauseChain(history);
    Iterator<TaskId> tasks = view.current().tasks().keySet().iterator();
    measure(
        "why is a task here",
        () ->
            CauseReport.of(
                view.current(),
                chains.chain(view.current(), "task", tasks.next().value()),
                index -> history.viewBefore(view, index),
                SecretMasking.ON));
  }

  private static void measure(String what, Supplier<?> question) {
    long[] taken = new long[QUESTIONS];
    for (int i = 0; i < QUESTIONS; i++) {
      long begun = System.nanoTime();
      var _ = question.get();
      taken[i] = System.nanoTime() - begun;
    }
    Arrays.sort(taken);
    OUT.printf(
        "%s: median %,d ms, 99th percentile %,d ms, longest %,d ms%n",
        what,
        taken[QUESTIONS / 2] / 1_000_000,
        taken[QUESTIONS * 99 / 100] / 1_000_000,
        taken[QUESTIONS - 1] / 1_000_000);
  }

  private static long millis(long begun) {
    return (System.nanoTime() - begun) / 1_000_000;
  }
}
