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
 * Writes the piece and reads it back, records the swarm's state at its last event, and only then
 * removes the events from the log. After a crash in between, the next leader rewrites the piece or
 * finishes the removal. Blocks, and is used by one thread of the leader.
 */
public final class HistoryArchiver {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryArchiver.class);
  private static final int PAGE = 1_000;
  private static final int REMOVED_TOGETHER = 2_000;
  private static final Duration HASHED = Duration.ofMinutes(1);

  private final SwarmJournal journal;
  private final EventLog log;
  private final LiveView view;
  private final EventHistory history;
  private final RetentionSettings settings;
  private final Local local;
  private final BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder;
  private final InstantSource clock;
  private final Pace pace;

  /** How many archived events are still in the log. */
  private long kept;

  /** The last piece written and verified, so that a retry reuses it instead of adding one. */
  private @Nullable Piece written;

  /**
   * The archiver's dependencies on this manager.
   *
   * @param tree the Merkle tree over the events
   * @param dataDir the data directory, which must not contain the archive
   * @param hasTrail whether the audit trail reads the log, like a subscriber at an unknown position
   */
  public record Local(CompletionStage<EventTree> tree, Path dataDir, boolean hasTrail) {}

  public HistoryArchiver(
      SwarmJournal journal,
      LiveView view,
      RetentionSettings settings,
      Local local,
      BiFunction<HistoryEvent, Meta, CompletionStage<CommandResult>> recorder,
      InstantSource clock,
      Pace pace) {
    this.journal = journal;
    this.log = journal.log();
    this.view = view;
    this.history = new EventHistory(log);
    this.settings = settings;
    this.local = local;
    this.recorder = recorder;
    this.clock = clock;
    this.pace = pace;
  }

  /** Removes the events recorded as archived, except those that {@link KeptEvents} retains. */
  public void finish() {
    long index = view.current().horizon().archived();
    if (index == 0) {
      return;
    }
    ArchiveRecord record = ArchiveRecord.in(log, index);
    KeptEvents rule =
        new KeptEvents(
            record.state().view(), clock.instant(), settings.keyMemory(), KeptEvents.LATEST);
    LogStart start = new LogStart(index, record.archived().time().toEpochMilli());
    if (log.archived() < index) {
      journal.remove(start, List.of()).toCompletableFuture().join();
    }
    inParts(log.kept(), part -> part.forEach(rule::add));
    Set<Long> staying = rule.indexes();
    inParts(
        log.kept().map(StoredEvent::index).filter(each -> !staying.contains(each)),
        part -> journal.remove(start, part).toCompletableFuture().join());
    kept = staying.size();
  }

  private <T> void inParts(Stream<T> all, Consumer<List<T>> work) {
    long begun = System.nanoTime();
    for (Iterator<List<T>> parts = all.gather(Gatherers.windowFixed(REMOVED_TOGETHER)).iterator();
        parts.hasNext();
        begun = System.nanoTime()) {
      work.accept(parts.next());
      pace.rest(begun);
    }
  }

  /**
   * Archives the next piece if one is due, and returns whether it did.
   *
   * @throws IOException if this manager cannot use the archive, even if no piece is due
   */
  public boolean advance(ArchiveWriter archive) throws IOException {
    SwarmView now = view.current();
    long from = log.archived();
    Optional<ArchiveRecord> before =
        from == 0 ? Optional.empty() : Optional.of(ArchiveRecord.in(log, from));
    String owner = owner(now);
    requireOutside(archive.directory());
    archive.claim(owner, before.filter(it -> it.archived().owner().equals(owner)).isPresent());
    Piece piece = written;
    long last = piece != null && piece.first() == from + 1 ? piece.last() : due(now, from);
    if (last <= from) {
      return false;
    }
    SignedTree tree = signed().at(last);
    Instant time = log.get(last).orElseThrow().writtenAt();
    List<StateRecorded> parts = ArchiveRecord.parts(state(tree, last, before));
    piece = Piece.of(from + 1, last, time, tree.root());
    if (!piece.equals(written) || !Files.exists(archive.directory().resolve(piece.name()))) {
      write(archive, piece, tree);
      written = piece;
    }
    parts.forEach(this::record);
    record(
        new HistoryArchived(last, time, piece.name(), owner, parts.size(), tree.key().toString()));
    finish();
    LOG.info("moved {} to the archive in {}", piece, archive.directory());
    return true;
  }

  /**
   * Returns the archive's owner ID. A swarm restored as a separate copy gets its own ID, so that it
   * cannot write into the original's archive.
   */
  private static String owner(SwarmView now) {
    Versioned<Cluster> cluster = Objects.requireNonNull(now.cluster());
    return cluster.value().id() + (now.separatedAfter() == 0 ? "" : "-" + now.separatedAfter());
  }

  private void requireOutside(Path directory) throws IOException {
    if (Files.exists(directory)
        && directory.toRealPath().startsWith(local.dataDir().toRealPath())) {
      throw new IOException(
          directory + " is in the data directory (expected: a place that outlasts this manager)");
    }
  }

  private long due(SwarmView now, long from) {
    Instant time = clock.instant();
    long objects = (long) now.tasks().size() + now.services().size() + now.nodes().size();
    NextPiece next =
        new NextPiece(
            from, now.index(), Math.max(kept, objects), now.horizon().index(), allowed(now, time));
    return Math.max(
        settings
            .liveBytes()
            .map(limit -> next.bySize(journal.bytes().orElse(0), limit))
            .orElse(from),
        settings
            .age()
            .map(
                age ->
                    next.byAge(
                        lastUntil(time.minus(age), now),
                        lastUntil(time.minus(age).minus(age.dividedBy(10)), now) > from))
            .orElse(from));
  }

  /**
   * Returns the last index that may be archived. Events wait until all subscribers have read them,
   * but no longer than idempotency keys are remembered.
   */
  private long allowed(SwarmView now, Instant time) {
    long read =
        local.hasTrail()
            ? 0
            : now.shared().subscriptions().values().stream()
                .mapToLong(each -> each.value().progress().cursor())
                .min()
                .orElse(now.index());
    return read == now.index()
        ? read
        : Math.max(read, lastUntil(time.minus(settings.keyMemory()), now));
  }

  private long lastUntil(Instant time, SwarmView now) {
    return EventTimes.lastUntil(after -> history.after(after, 1), now.index(), time);
  }

  private SignedTree signed() {
    try {
      return local.tree().toCompletableFuture().join().signed(HASHED);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("this manager is stopping");
    }
  }

  /** Returns the state at event {@code last}, checked to survive a serialization round trip. */
  private ArchivedState state(SignedTree tree, long last, Optional<ArchiveRecord> before)
      throws IOException {
    SwarmView then = view.at(last, after -> pace.rested(() -> history.after(after, PAGE)));
    if (then.index() != last || then.horizon().isAhead()) {
      throw new CancellationException("the state after event " + last + " is not known yet");
    }
    Set<String> destroyed =
        new LinkedHashSet<>(before.map(it -> it.state().destroyedKeys()).orElse(List.of()));
    history.forEach(
        log.archived(),
        last,
        event -> DestroyedKeys.concerns(event.persistenceId()),
        event -> DestroyedKeys.after(event).forEach(destroyed::add));
    ArchivedState state =
        new ArchivedState(
            then, Base64.getEncoder().encodeToString(tree.edge()), List.copyOf(destroyed));
    if (!ViewFormat.unpacked(new ByteArrayInputStream(ViewFormat.packed(state))).equals(state)) {
      throw new IOException(
          "the state after event " + last + " would not be read as it is; report this");
    }
    return state;
  }

  private void write(ArchiveWriter archive, Piece piece, SignedTree tree) throws IOException {
    Export export = tree.export();
    AtomicLong begun = new AtomicLong();
    archive.write(
        piece,
        () -> {
          Optional<byte[]> next = pace.rested(export::next);
          begun.set(System.nanoTime());
          return next;
        },
        tree.root(),
        (_, _) -> {
          pace.rest(begun.get());
          begun.set(System.nanoTime());
        });
  }

  private void record(HistoryEvent event) {
    HistoryRetention.record(recorder, event, clock.instant());
  }
}
