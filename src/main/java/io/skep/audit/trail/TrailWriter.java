package io.skep.audit.trail;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import io.skep.audit.history.EventHistory;
import io.skep.audit.trail.TrailTables.Progress;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.StoredEvent;
import io.skep.journal.cassandra.CassandraSessions;
import io.skep.model.EmptiedEvent;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the event log to the audit trail's Cassandra tables, a page at a time, until it is
 * interrupted. After a failure it reconnects and continues after the last complete page. A view is
 * the swarm's state after one event; the live view follows the newest.
 */
final class TrailWriter implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(TrailWriter.class);
  private static final int PAGE_SIZE = 64;
  private static final long INITIAL_BACKOFF_MILLIS = 1_000;
  private static final int MAX_BACKOFF_DOUBLINGS = 6;

  private final AuditTrailConfig config;
  private final EventLog log;
  private final EventHistory history;
  private final LiveView live;
  private final InstantSource clock;
  private final Consumer<Optional<String>> onBlocked; // gets why writing fails; empty if it works
  private RowTtl rowTtl;
  private String lastFailure = "";
  private int failures;
  private boolean writing;

  /** Tables, and the index of the last event that they had when this writer connected. */
  private record Target(TrailTables tables, long lastIndex) {}

  TrailWriter(
      AuditTrailConfig config,
      EventLog log,
      LiveView live,
      InstantSource clock,
      Consumer<Optional<String>> onBlocked) {
    this.onBlocked = onBlocked;
    this.config = config;
    this.log = log;
    this.history = new EventHistory(log);
    this.live = live;
    this.clock = clock;
    this.rowTtl = RowTtl.of(config.ttl());
  }

  @Override
  public void run() {
    try {
      while (writeUntilFailure()) {
        Thread.sleep(INITIAL_BACKOFF_MILLIS << Math.min(failures - 1, MAX_BACKOFF_DOUBLINGS));
      }
    } catch (InterruptedException | CancellationException interrupted) {
      LOG.debug("this manager no longer writes the audit trail");
    }
  }

  /** Connects, and writes until something fails. Returns whether a retry may succeed. */
  private boolean writeUntilFailure() throws InterruptedException {
    try (CqlSession session = connect()) {
      if (config.cassandra().createSchema()) {
        TrailSchema.create(session, config);
      }
      List<Target> targets = new ArrayList<>();
      for (TrailTables tables : tables(session)) {
        Optional<Progress> before = tables.readProgress();
        if (before.isPresent() && !isOfThisLog(before.get())) {
          String why =
              "keyspace "
                  + config.cassandra().keyspace()
                  + " has that of another swarm (expected: one of its own: another name in"
                  + " skep.trail.keyspace, or the old keyspace dropped)";
          LOG.error("the audit trail is not written: {}", why);
          onBlocked.accept(Optional.of("the trail is not written: " + why));
          return false;
        }
        targets.add(new Target(tables, before.map(Progress::index).orElse(0L)));
      }
      onBlocked.accept(Optional.empty());
      tailLog(targets);
    } catch (IOException
        | DriverException
        | ExecutionException
        | JournalUnavailableException failure) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      onFailure(failure);
    }
    return true;
  }

  /** Prepares the tables. Old keyspaces have only the "wide" ones, with unbounded partitions. */
  private List<TrailTables> tables(CqlSession session) {
    String keyspace = config.cassandra().keyspace();
    if (!config.wideTables()) {
      return List.of(TrailTables.bounded(session, keyspace));
    }
    TrailTables wide = TrailTables.unbounded(session, keyspace);
    try {
      return List.of(wide, TrailTables.bounded(session, keyspace));
    } catch (QueryValidationException missing) {
      LOG.warn(
          "the audit trail is written only to tables whose partitions have no limit ({}): run"
              + " trail.cql again",
          missing.getMessage());
      return List.of(wide);
    }
  }

  private CqlSession connect() throws IOException, InterruptedException, ExecutionException {
    CompletionStage<CqlSession> opened = CassandraSessions.open(config.cassandra());
    try {
      return await(opened);
    } catch (InterruptedException interrupted) {
      var _ = opened.thenAccept(CqlSession::closeAsync);
      throw interrupted;
    }
  }

  /**
   * Whether the tables were written from this swarm's log. If this swarm was restored as a separate
   * copy, progress up to the index at which it forked belongs to the original swarm's trail.
   */
  private boolean isOfThisLog(Progress progress) {
    return progress.index() > live.current().forkIndex()
        && log.get(progress.index())
            .map(event -> event.writtenAt().equals(progress.writtenAt()))
            .orElse(progress.index() <= log.lastArchivedIndex());
  }

  private void tailLog(List<Target> targets) throws InterruptedException, ExecutionException {
    long after = targets.stream().mapToLong(Target::lastIndex).min().orElseThrow();
    RequestFinder requests = new RequestFinder(history);
    SwarmView view = history.viewBefore(live, after + 1);
    while (true) {
      await(live.whenReached(view.index() + 1));
      if (Thread.interrupted()) { // Waiting for a completed future ignores an interrupt.
        throw new InterruptedException();
      }
      long startNanos = System.nanoTime();
      List<LoggedEvent> page = history.eventsAfter(view.index(), PAGE_SIZE);
      view = writePage(targets, requests, view, page);
      onSuccess(view.index());
      SwarmView newest = live.current();
      if (newest.index() == view.index()) {
        view = newest; // Share the live view, so that only one copy is in memory.
      } else if (page.size() == PAGE_SIZE) {
        // Leaves at least half of the time to the leader's other work.
        TimeUnit.NANOSECONDS.sleep(System.nanoTime() - startNanos);
      }
    }
  }

  /** Writes a page of events and returns the view after the last one. */
  private SwarmView writePage(
      List<Target> targets, RequestFinder requests, SwarmView before, List<LoggedEvent> page)
      throws InterruptedException, ExecutionException {
    List<CompletableFuture<?>> written = new ArrayList<>();
    SwarmView view = before;
    for (LoggedEvent event : page) {
      String request = requests.find(event); // the ID of the API request that caused it
      Instant time = event.recorded().meta().time();
      Instant now = clock.instant();
      // An emptied event is one whose content was deleted as too old.
      if (!rowTtl.isExpired(time, now) && !(event.recorded().event() instanceof EmptiedEvent)) {
        TrailRow row = TrailRow.of(view, event, request);
        OptionalInt ttl = rowTtl.seconds(time, now);
        tablesLacking(targets, event.index()).stream()
            .flatMap(tables -> tables.write(row, ttl))
            .map(CompletionStage::toCompletableFuture)
            .forEach(written::add);
      }
      view = view.apply(event);
    }
    await(CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)));
    StoredEvent last = log.get(view.index()).orElse(null); // null if it is in the archive
    if (last != null && last.index() > live.current().forkIndex()) {
      for (TrailTables tables : tablesLacking(targets, last.index())) {
        await(tables.storeProgress(new Progress(last.index(), last.writtenAt())));
      }
    }
    return view;
  }

  private static List<TrailTables> tablesLacking(List<Target> targets, long index) {
    return targets.stream().filter(each -> each.lastIndex() < index).map(Target::tables).toList();
  }

  private void onFailure(Exception failure) {
    writing = false;
    failures++;
    String reason = CassandraSessions.rootMessage(failure);
    onBlocked.accept(Optional.of(config.cassandra().description() + ": " + reason));
    if (RowTtl.isExpiryTooLate(reason) && rowTtl.maxExpiry().equals(Instant.MAX)) {
      rowTtl = new RowTtl(config.ttl(), RowTtl.DEFAULT_MAX_EXPIRY);
      LOG.warn(
          "{} cannot expire rows after January 2038, so the audit trail keeps such rows without"
              + " a limit (expected: a shorter skep.trail.ttl, or storage_compatibility_mode: NONE"
              + " in cassandra.yaml)",
          config.cassandra().description());
    } else if (!reason.equals(lastFailure)) {
      lastFailure = reason;
      LOG.warn(
          "the audit trail in {} is not written for now: {}",
          config.cassandra().description(),
          reason);
    }
  }

  private void onSuccess(long index) {
    if (!writing) {
      writing = true;
      failures = 0;
      lastFailure = "";
      LOG.info(
          "writes the audit trail to keyspace {}, now up to event {}",
          config.cassandra().keyspace(),
          index);
    }
  }

  private static <T> T await(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException {
    return stage.toCompletableFuture().get();
  }
}
