package io.skep.backup;

import io.skep.audit.history.ArchiveRecord;
import io.skep.audit.history.EventTimes;
import io.skep.audit.history.HistoryReader;
import io.skep.audit.history.LoggedEvents;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.retention.HistoryEvent;
import io.skep.journal.EmptiedPayload;
import io.skep.journal.EventSerializer;
import io.skep.journal.Pages;
import io.skep.journal.PayloadCipher;
import io.skep.journal.StoredEvent;
import io.skep.journal.TermOpened;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import io.skep.model.Meta;
import io.skep.node.StartupException;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The state of a swarm as of a past event, rebuilt by replaying its log. Old events may have moved
 * to an archive, which leaves a snapshot of the state in the log, or been "emptied" by retention,
 * which leaves only a digest. {@code sealed()} is an event's stored, usually encrypted payload.
 *
 * @param sequenceNumbers the last sequence number of each entity that still exists
 * @param snapshotEvents the events with that snapshot, if they follow {@code lastEvent} and so must
 *     be written again; otherwise empty
 */
record PastSwarm(
    CopiedEvent lastEvent,
    SwarmView view,
    Map<String, Long> sequenceNumbers,
    List<HistoryEvent> snapshotEvents) {
  private static final EventSerializer SERIALIZER = new EventSerializer();

  /**
   * Returns the index of the last event up to a moment, which is an event's index or a time. Throws
   * {@link StartupException} if the moment is not in the log.
   */
  static long indexOf(String moment, EventSource events, PayloadCipher cipher) {
    long index =
        moment.matches("[0-9]{1,18}")
            ? Long.parseLong(moment)
            : EventTimes.lastIndexAt(
                after ->
                    events.readAfter(after).stream()
                        .limit(1)
                        .map(e -> toLoggedEvent(e, cipher))
                        .toList(),
                events.lastIndex(),
                Instant.parse(moment));
    if (index < 1 || index > events.lastIndex()) {
      throw new StartupException(
          "--at: "
              + moment
              + " (expected: a moment in the log, which has events 1 to "
              + events.lastIndex()
              + ")");
    }
    return index;
  }

  /**
   * Replays the events up to an index, starting from the archive's snapshot if there is one. Throws
   * {@link StartupException} if there was no swarm then, or the event is in the archive.
   */
  static PastSwarm at(long index, EventSource events, PayloadCipher cipher) {
    long archived = events.start().index();
    if (archived > 0 && index <= archived) {
      throw new StartupException(
          "--at: event %d is in the archive (expected: %d or later, or a piece of the archive in --export)"
              .formatted(index, archived + 1));
    }
    Optional<ArchiveRecord> snapshot =
        archived == 0
            ? Optional.empty()
            : Optional.of(
                ArchiveRecord.findIn(
                    eventsOf(ArchiveRecord.persistenceId(archived), Long.MAX_VALUE, events, cipher),
                    archived));
    SwarmView view = snapshot.map(it -> it.state().view()).orElseGet(SwarmView::empty);
    HistoryReader reader =
        new HistoryReader(entity -> retentionEvents(entity, index, events, cipher));
    Map<String, Long> sequenceNumbers = new HashMap<>();
    CopiedEvent last = null;
    for (long read = 0; read < index; read = Objects.requireNonNull(last).index()) {
      List<CopiedEvent> next =
          events.readAfter(read).stream().takeWhile(event -> event.index() <= index).toList();
      if (next.isEmpty()) {
        throw new CopyFailedException("event " + (read + 1) + " is missing");
      }
      for (CopiedEvent event : next) {
        if (event.index() > archived) {
          view = view.applyAll(reader.read(List.of(toStoredEvent(event, cipher))));
        }
        sequenceNumbers.put(event.persistenceId(), event.sequenceNr());
        if (event.index() > archived && view.isGone(event.persistenceId())) {
          sequenceNumbers.remove(event.persistenceId());
        }
        last = event;
      }
    }
    if (last == null || view.cluster() == null) {
      throw new StartupException("--at: there was no swarm at event " + index);
    }
    List<HistoryEvent> snapshotEvents =
        snapshot
            .filter(it -> it.events().getLast().index() > index)
            .map(ArchiveRecord::payloads)
            .orElse(List.of());
    return new PastSwarm(last, view, sequenceNumbers, snapshotEvents);
  }

  Cluster cluster() {
    Versioned<Cluster> cluster = view.cluster();
    if (cluster == null) {
      throw new IllegalStateException("there was no swarm at event " + lastEvent.index());
    }
    return cluster.value();
  }

  /**
   * Returns the events in which retention saved the state that the emptied events had built. Throws
   * {@link StartupException} if there are none up to the index, as the state is then unknown.
   */
  private static List<StoredEvent> retentionEvents(
      String entity, long index, EventSource events, PayloadCipher cipher) {
    List<StoredEvent> found = eventsOf(entity, index, events, cipher);
    if (found.isEmpty()) {
      throw new StartupException(
          "--at: the swarm after event "
              + index
              + " is not known any more, as the retention has removed history since; see \"skep"
              + " retention\"");
    }
    return found;
  }

  private static List<StoredEvent> eventsOf(
      String entity, long until, EventSource events, PayloadCipher cipher) {
    return Pages.stream(() -> events.readAfter(0), last -> events.readAfter(last.index()))
        .takeWhile(event -> event.index() <= until)
        .filter(event -> event.persistenceId().equals(entity))
        .map(event -> toStoredEvent(event, cipher))
        .toList();
  }

  private static LoggedEvent toLoggedEvent(CopiedEvent event, PayloadCipher cipher) {
    return LoggedEvents.of(toStoredEvent(event, cipher));
  }

  private static StoredEvent toStoredEvent(CopiedEvent event, PayloadCipher cipher) {
    Instant time = Instant.ofEpochMilli(event.writtenAt());
    Optional<byte[]> prunedDigest =
        event.opensTerm() ? Optional.empty() : EmptiedPayload.digestIn(event.sealed());
    StoredEvent stored =
        StoredEvent.of(
            event.index(),
            event.term(),
            time,
            event.persistenceId(),
            event.sequenceNr(),
            prunedDigest.isPresent() ? "" : payload(event, cipher));
    return prunedDigest.map(stored::emptied).orElse(stored);
  }

  private static Object payload(CopiedEvent event, PayloadCipher cipher) {
    if (event.opensTerm()) { // the marker of a new Raft term is not encrypted
      return TermOpened.read(event.sealed());
    }
    try {
      return SERIALIZER.fromBinary(event.payload(cipher), event.manifest());
    } catch (NotSerializableException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds the sum of the leaders' clock jumps so far to a new event's metadata; null means 0. */
  Meta withClockOffset(Meta meta) {
    long offset = view().clockOffset();
    return meta.withTime(meta.time(), offset == 0 ? null : offset);
  }
}
