package io.skep.backup;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.typesafe.config.Config;
import io.skep.audit.output.OutputStore;
import io.skep.external.files.Directories;
import io.skep.journal.LogStart;
import io.skep.journal.SwarmJournal;
import io.skep.journal.copy.EventSource;
import io.skep.node.JournalLocation;
import io.skep.node.NodeKeys;
import io.skep.state.Horizon;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes backups on a running manager. */
public record LiveBackup(
    StoredSwarm storedSwarm,
    Config config,
    LiveView liveView,
    SwarmJournal journal,
    OutputStore taskOutput) {

  /** A finished backup. Its file is already deleted; the caller must close the stream. */
  public record Result(long lastIndex, InputStream bytes) {}

  /**
   * Writes a backup; only one may be written at a time.
   *
   * @param abortCheck is called regularly, and throws to abort the backup
   * @throws IOException also if events were archived or pruned in the meantime; a retry may succeed
   */
  public Result write(List<RecipientStanzaWriter> recipients, Runnable abortCheck)
      throws IOException {
    // Read the keys first: removing a secret destroys its key, which the exported events need.
    NodeKeys.Shared keys = storedSwarm.keys().exportShared(JournalLocation.RAFT);
    SwarmView view = liveView.current();
    long last = journal.log().lastIndex();
    Path workDir = Files.createDirectories(JournalLocation.workDir(storedSwarm.swarmDir()));
    try (EventSource events = storedSwarm.events(config, workDir.resolve("source"))) {
      LogStart start = events.start();
      if (start.index() > view.horizon().archived()) { // the last archived event
        throw new IOException("history has moved to the archive meanwhile");
      }
      Path file = workDir.resolve("backup");
      Backup.write(
          file,
          recipients,
          new Backup.Header(
              view.storageFormat(),
              last,
              keys,
              taskOutput.export(),
              start.index() == 0 ? null : start),
          events,
          abortCheck);
      // The horizon is the event before which history is gone: archived (harmless) or pruned.
      Horizon horizon = liveView.current().horizon();
      if (horizon.index() != view.horizon().index() && !horizon.isOfArchive()) {
        throw new IOException("the retention has removed history meanwhile");
      }
      return new Result(last, Files.newInputStream(file));
    } finally {
      Directories.delete(workDir);
    }
  }
}
