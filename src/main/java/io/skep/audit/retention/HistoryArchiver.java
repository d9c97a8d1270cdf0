package io.skep.audit.retention;

import io.skep.audit.archive.ArchiveWriter;
import io.skep.audit.archive.Piece;
import io.skep.audit.eventtree.EventTree;
import io.skep.audit.eventtree.Export;
import io.skep.audit.eventtree.SignedTree;
import io.skep.audit.history.ArchiveRecord;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventTimes;
import io.skep.entity.CommandResult;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.retention.StateRecorded;
import io.skep.journal.EventLog;
import io.skep.journal.LogStart;
import io.skep.journal.StoredEvent;
import io.skep.journal.SwarmJournal;
import io.skep.model.Meta;
import io.skep.state.ArchivedState;
import io.skep.state.DestroyedKeys;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.checkpoint.ViewFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the oldest events to the archive, one piece (a file with a range of events) at a time.
 * Writes the piece and reads it back, records the swarm's state (the view) as of the piece's last
 * event, and only then removes the events from the log. After a crash in between, the next leader
 * rewrites the piece or finishes the removal. A view's horizon says up to where history has been
 * archived or erased. Blocks, and is used by one thread of the leader.
 */
public final class HistoryArchiver {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryArchiver.class);
  private static final int PAGE_SIZE = 1_000;
  private static final int REMOVAL_BATCH_SIZE = 2_000;
  private static final Duration HASHING_TIMEOUT = Duration.ofMinutes(1);

  private final SwarmJournal journal;
  private final EventLog log;
  private final LiveView view;
  private final EventHistory history;
  private final RetentionSettings settings;
  private final LocalContext local;
  private final BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder;
  private final InstantSource clock;
  private final Throttle throttle;

  /** How many archived events are still in the log. */
  private long retainedCount;

  /** The last piece written and verified, so that a retry reuses it instead of adding one. */
  private @Nullable Piece lastWritten;

  /**
   * The Merkle tree over the events, and the data directory, which must not contain the archive. An
   * audit trail counts as a subscriber at an unknown position in the log.
   */
  public record LocalContext(
      CompletionStage<EventTree> tree, Path dataDir, boolean hasAuditTrail) {}

  public HistoryArchiver(
      SwarmJournal journal,
      LiveView view,
      RetentionSettings settings,
      LocalContext local,
      BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder,
      InstantSource clock,
      Throttle throttle) {
    this.journal = journal;
    this.log = journal.log();
    this.view = view;
    this.history = new EventHistory(log);
    this.settings = settings;
    this.local = local;
    this.recorder = recorder;
    this.clock = clock;
    this.throttle = throttle;
  }

  /** Removes the archived events from the log, except the few that existing objects still need. */
  public void finishRemoval() {
    long index = view.current().horizon().archived();
    if (index == 0) {
      return;
    }
    ArchiveRecord record = ArchiveRecord.read(log, index);
    KeptEvents rule =
        new KeptEvents(
            record.state().view(),
            clock.instant(),
            settings.idempotencyTtl(),
            KeptEvents.RECENT_PER_OBJECT);
    LogStart start = new LogStart(index, record.archived().time().toEpochMilli());
    if (log.lastArchivedIndex() < index) {
      journal.removeArchived(start, List.of()).toCompletableFuture().join();
    }
    inBatches(log.retainedEvents(), part -> part.forEach(rule::add));
    Set<Long> retained = rule.indexes();
    inBatches(
        log.retainedEvents().map(StoredEvent::index).filter(each -> !retained.contains(each)),
        part -> journal.removeArchived(start, part).toCompletableFuture().join());
    retainedCount = retained.size();
  }

  private <T> void inBatches(Stream<T> all, Consumer<List<T>> work) {
    long startNanos = System.nanoTime();
    for (Iterator<List<T>> batches =
            all.gather(Gatherers.windowFixed(REMOVAL_BATCH_SIZE)).iterator();
        batches.hasNext();
        startNanos = System.nanoTime()) {
      work.accept(batches.next());
      throttle.pause(startNanos);
    }
  }

  /**
   * Archives the next piece if one is due, and returns whether it did. Throws if this manager
   * cannot use the archive, even if no piece is due.
   */
  public boolean archiveNextPiece(ArchiveWriter archive) throws IOException {
    SwarmView current = view.current();
    long from = log.lastArchivedIndex();
    Optional<ArchiveRecord> previous =
        from == 0 ? Optional.empty() : Optional.of(ArchiveRecord.read(log, from));
    String owner = owner(current);
    requireOutsideDataDir(archive.directory());
    archive.claimDirectory(
        owner, previous.filter(it -> it.archived().owner().equals(owner)).isPresent());
    Piece piece = lastWritten;
    long last =
        piece != null && piece.firstIndex() == from + 1
            ? piece.lastIndex()
            : dueIndex(current, from);
    if (last <= from) {
      return false;
    }
    SignedTree tree = signedTree().at(last);
    Instant time = log.get(last).orElseThrow().writtenAt();
    List<StateRecorded> stateParts = ArchiveRecord.parts(verifiedState(tree, last, previous));
    piece = Piece.of(from + 1, last, time, tree.root());
    if (!piece.equals(lastWritten) || !Files.exists(archive.directory().resolve(piece.name()))) {
      write(archive, piece, tree);
      lastWritten = piece;
    }
    stateParts.forEach(this::record);
    record(
        new HistoryArchived(
            last, time, piece.name(), owner, stateParts.size(), tree.verifierKey().toString()));
    finishRemoval();
    LOG.info("moved {} to the archive in {}", piece, archive.directory());
    return true;
  }

  /**
   * Returns the archive's owner ID. A swarm restored as a separate copy gets its own ID, so that it
   * cannot write into the original's archive.
   */
  private static String owner(SwarmView current) {
    Versioned<Cluster> cluster = Objects.requireNonNull(current.cluster());
    return cluster.value().id() + (current.forkIndex() == 0 ? "" : "-" + current.forkIndex());
  }

  private void requireOutsideDataDir(Path directory) throws IOException {
    if (Files.exists(directory)
        && directory.toRealPath().startsWith(local.dataDir().toRealPath())) {
      throw new IOException(
          directory + " is in the data directory (expected: a place that outlasts this manager)");
    }
  }

  /** Returns the next piece's last index by the size or age limit; {@code from} if none is due. */
  private long dueIndex(SwarmView current, long from) {
    Instant time = clock.instant();
    long objectCount =
        (long) current.tasks().size() + current.services().size() + current.nodes().size();
    NextPiece next =
        new NextPiece(
            from,
            current.index(),
            Math.max(retainedCount, objectCount),
            current.horizon().index(),
            lastAllowedIndex(current, time));
    return Math.max(
        settings
            .archiveThreshold()
            .map(limit -> next.endBySize(journal.storedBytes().orElse(0), limit))
            .orElse(from),
        settings
            .age()
            .map(
                age ->
                    next.endByAge(
                        lastIndexAt(time.minus(age), current),
                        // 10% over the age limit
                        lastIndexAt(time.minus(age).minus(age.dividedBy(10)), current) > from))
            .orElse(from));
  }

  /**
   * Returns the last index that may be archived. Events wait until all subscribers have read them,
   * but no longer than idempotency keys are remembered.
   */
  private long lastAllowedIndex(SwarmView current, Instant time) {
    long lastRead =
        local.hasAuditTrail()
            ? 0
            : current.shared().subscriptions().values().stream()
                .mapToLong(each -> each.value().progress().cursor())
                .min()
                .orElse(current.index());
    return lastRead == current.index()
        ? lastRead
        : Math.max(lastRead, lastIndexAt(time.minus(settings.idempotencyTtl()), current));
  }

  private long lastIndexAt(Instant time, SwarmView current) {
    return EventTimes.lastIndexAt(after -> history.eventsAfter(after, 1), current.index(), time);
  }

  private SignedTree signedTree() {
    try {
      return local.tree().toCompletableFuture().join().awaitSigned(HASHING_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("this manager is stopping");
    }
  }

  /** Returns the state at event {@code last}, checked to survive a serialization round trip. */
  private ArchivedState verifiedState(SignedTree tree, long last, Optional<ArchiveRecord> previous)
      throws IOException {
    SwarmView pastView =
        view.at(last, after -> throttle.runThenPause(() -> history.eventsAfter(after, PAGE_SIZE)));
    // isAhead: the view was computed from events whose content was erased.
    if (pastView.index() != last || pastView.horizon().isAhead()) {
      throw new CancellationException("the state after event " + last + " is not known yet");
    }
    Set<String> destroyedKeys =
        new LinkedHashSet<>(previous.map(it -> it.state().destroyedKeys()).orElse(List.of()));
    history.forEach(
        log.lastArchivedIndex(),
        last,
        event -> DestroyedKeys.canDestroyKey(event.persistenceId()),
        event -> DestroyedKeys.removedObjects(event).forEach(destroyedKeys::add));
    ArchivedState state =
        new ArchivedState(
            pastView,
            Base64.getEncoder().encodeToString(tree.hashesToExtend()),
            List.copyOf(destroyedKeys));
    if (!ViewFormat.fromGzip(new ByteArrayInputStream(ViewFormat.toGzip(state))).equals(state)) {
      throw new IOException(
          "the state after event " + last + " would not be read as it is; report this");
    }
    return state;
  }

  private void write(ArchiveWriter archive, Piece piece, SignedTree tree) throws IOException {
    Export export = tree.export();
    AtomicLong startNanos = new AtomicLong();
    archive.write(
        piece,
        () -> {
          Optional<byte[]> next = throttle.runThenPause(export::next);
          startNanos.set(System.nanoTime());
          return next;
        },
        tree.root(),
        (_, _) -> {
          throttle.pause(startNanos.get());
          startNanos.set(System.nanoTime());
        });
  }

  private void record(HistoryEvent event) {
    HistoryRetention.record(recorder, event, clock.instant());
  }
}
