package io.skep.bench;

import com.typesafe.config.ConfigFactory;
import io.skep.audit.eventtree.EventTree;
import io.skep.audit.history.HistoryReader;
import io.skep.audit.retention.HistoryArchiver;
import io.skep.audit.retention.RetentionSettings;
import io.skep.entity.CommandResult;
import io.skep.journal.EventLog;
import io.skep.journal.raft.LongLog;
import io.skep.journal.raft.RaftJournal;
import io.skep.model.Recorded;
import io.skep.node.JournalLocation;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmState;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.checkpoint.ViewCheckpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Gives a stopped manager a long past, and all that it would have derived from it meanwhile. */
final class AgedManager {
  private static final int BATCH = 100_000;

  private AgedManager() {}

  /**
   * Appends the events of crash loops, and returns how many the log then has.
   *
   * @param until the time in {@link System#nanoTime} after which no more are appended
   */
  static long age(Path data, RetentionSettings settings, long events, long until)
      throws IOException, InterruptedException {
    Path swarm = data.resolve("swarm");
    SwarmState state = SwarmState.read(swarm).orElseThrow();
    NodeKeys keys = NodeKeys.open(swarm);
    Path folder = JournalLocation.journalDir(swarm);
    try (RaftJournal journal = LongLog.open(folder, state.nodeId().value(), keys.journalKey());
        ViewCheckpoints checkpoints =
            ViewCheckpoints.open(
                folder.resolve("views"),
                journal.log(),
                journal.cipher(),
                ViewCheckpoints.Limits.of(ConfigFactory.load().getConfig("skep.checkpoints")),
                () -> true);
        EventTree tree =
            EventTree.open(
                journal.log(), swarm.resolve("tree"), keys.signer("skep/" + state.clusterId()))) {
      EventLog log = journal.log();
      LiveView view = new LiveView(checkpoints);
      HistoryReader reader = new HistoryReader(log);
      HistoryArchiver archiver =
          new HistoryArchiver(
              journal,
              view,
              settings,
              new HistoryArchiver.LocalContext(CompletableFuture.completedStage(tree), data, false),
              (event, meta) -> {
                LongLog.append(journal, "history|" + event.entityId(), new Recorded<>(meta, event));
                return view.whenReached(log.lastIndex())
                    .thenApply(_ -> new CommandResult.Done(true));
              },
              InstantSource.system(),
              _ -> {});
      Iterator<LoggedEvent> loops = new CrashLoops(_ -> Instant.now());
      loops.next(); // The swarm exists already.
      Map<String, Long> numbers = new HashMap<>();
      try (EventLog.Subscription _ =
          log.subscribe(view.current().index(), stored -> view.feed(reader.read(stored)))) {
        while (log.lastIndex() < events && System.nanoTime() - until < 0) {
          LongLog.append(journal, loops, Math.min(BATCH, events - log.lastIndex()), 5_000, numbers);
          view.whenReached(log.lastIndex()).toCompletableFuture().join();
          if (settings.archive().isPresent()) {
            archiver.archiveNextPiece(settings.archive().get());
          }
          Files.writeString(Path.of(data + ".events"), log.lastIndex() + "\n");
        }
        tree.awaitSigned(Duration.ofHours(1));
      }
      return log.lastIndex();
    }
  }
}
