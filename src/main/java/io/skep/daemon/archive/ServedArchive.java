package io.skep.daemon.archive;

import io.skep.api.http.ApiServer;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RequestFilter;
import io.skep.api.proxy.EngineProxy;
import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.audit.history.ArchiveRecord;
import io.skep.audit.history.EventHistory;
import io.skep.audit.proof.VerificationException;
import io.skep.backup.ArchivedLog;
import io.skep.cli.client.ArchiveServer;
import io.skep.cli.client.CommandFailed;
import io.skep.daemon.settings.Settings;
import io.skep.external.files.Directories;
import io.skep.journal.EventLog;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.raft.StoreFailedException;
import io.skep.state.LiveView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Serves the read-only API for one piece (one file) of the event archive at a time, as of a given
 * moment: an event's index or a time. Works in a temporary directory, which it deletes afterwards.
 */
public final class ServedArchive implements ArchiveServer {
  private static final int BATCH_SIZE = 1_000;

  private final ActorSystem<Void> actors =
      ActorSystem.create(Behaviors.empty(), "skep", Settings.load(null).all());
  private final ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
  private final Path tempDir;
  private @Nullable ArchivedLog log;
  private @Nullable ApiServer server;

  /** Called by the service loader. */
  public ServedArchive() throws IOException {
    tempDir = Files.createTempDirectory("skep");
    Runtime.getRuntime().addShutdownHook(new Thread(this::deleteTempDir));
  }

  @Override
  public Served serve(Archive archive, Piece piece, String moment) {
    Path socket = tempDir.resolve("s");
    try {
      stop();
      Directories.delete(tempDir.resolve("piece"));
      ArchivedLog opened = ArchivedLog.open(archive, piece, moment, tempDir.resolve("piece"));
      log = opened;
      EngineProxy engine = EngineProxy.at(new ListenAddress.Unix(tempDir.resolve("none")));
      server =
          ApiServer.start(
              actors,
              List.of(new ListenAddress.Unix(socket)),
              ArchiveApi.of(opened, buildView(opened), engine, readers),
              new ArchiveApi.NoEngine(),
              RequestFilter.NONE);
      return new Served(socket, opened.lastIndex());
    } catch (VerificationException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()));
    } catch (IOException
        | EventUnreadableException
        | JournalUnavailableException
        | StoreFailedException e) {
      throw new CommandFailed(piece + " cannot be read: " + e.getMessage());
    }
  }

  /** Builds the swarm's state from the snapshot that begins the piece, if any, and its events. */
  private static LiveView buildView(EventLog log) {
    LiveView view = new LiveView();
    EventHistory history = new EventHistory(log);
    if (log.lastArchivedIndex() > 0) {
      view.feed(List.of(ArchiveRecord.read(log, log.lastArchivedIndex()).placeholder()));
    }
    while (view.current().index() < log.lastIndex()) {
      view.feed(history.eventsAfter(view.current().index(), BATCH_SIZE));
    }
    return view;
  }

  private void stop() {
    Optional.ofNullable(server).ifPresent(ApiServer::close);
    Optional.ofNullable(log).ifPresent(ArchivedLog::close);
    server = null;
    log = null;
  }

  private void deleteTempDir() {
    try {
      Directories.delete(tempDir);
    } catch (IOException _) {
      // Leftovers are harmless: only this user can enter the directory, and the key that encrypts
      // them is not stored.
    }
  }

  @Override
  public void close() {
    stop();
    readers.shutdownNow();
    actors.terminate();
    deleteTempDir();
  }
}
