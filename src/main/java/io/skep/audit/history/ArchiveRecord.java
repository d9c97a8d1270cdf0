package io.skep.audit.history;

import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.retention.StateRecorded;
import io.skep.journal.EventLog;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import io.skep.model.EventPlace;
import io.skep.model.Meta;
import io.skep.model.Recorded;
import io.skep.state.ArchivedState;
import io.skep.state.LoggedEvent;
import io.skep.state.checkpoint.ViewFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of the swarm's state that is written to the event log when old events move to the
 * archive. It is stored as a series of events of one entity, named after the last archived index.
 * The {@code events} are the snapshot's chunks ("parts"), followed by the event {@code archived}.
 */
public record ArchiveRecord(HistoryArchived archived, List<StoredEvent> events) {
  /** The snapshot bytes per event, limited so that the event fits into a Raft entry. */
  private static final int PART_BYTES = 192 << 10;

  public static String persistenceId(long lastArchived) {
    return EntityKind.HISTORY.persistenceId(Long.toString(lastArchived));
  }

  /** Reads the record for the events up to an index. Throws like {@link #findIn}. */
  public static ArchiveRecord read(EventLog log, long index) {
    return findIn(log.readEntity(persistenceId(index)), index);
  }

  /**
   * Finds the last complete record among the events of its entity. Throws {@link
   * JournalUnavailableException} if there is none, as when more events have been archived since.
   */
  public static ArchiveRecord findIn(List<StoredEvent> events, long index) {
    for (int last = events.size() - 1; last >= 0; last--) {
      if (LoggedEvents.of(events.get(last)).recorded().event() instanceof HistoryArchived found
          && found.parts() <= last) {
        return new ArchiveRecord(found, events.subList(last - found.parts(), last + 1));
      }
    }
    throw new JournalUnavailableException(
        JournalUnavailableException.Reason.DATABASE,
        "the log has no record of the state after event " + index + ", where its archive ends");
  }

  /** Splits a snapshot into events, not including the final {@link HistoryArchived}. */
  public static List<StateRecorded> parts(ArchivedState state) throws IOException {
    byte[] bytes = ViewFormat.toGzip(state);
    List<StateRecorded> parts = new ArrayList<>();
    for (int at = 0; at < bytes.length; at += PART_BYTES) {
      byte[] part = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + PART_BYTES));
      parts.add(new StateRecorded(state.view().index(), Base64.getEncoder().encodeToString(part)));
    }
    return parts;
  }

  /** Returns the payloads of the events, with which the record can be written again. */
  public List<HistoryEvent> payloads() {
    return events.stream()
        .map(each -> (HistoryEvent) LoggedEvents.of(each).recorded().event())
        .toList();
  }

  /** Reassembles the snapshot, which takes time proportional to the swarm's size. */
  public ArchivedState state() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (HistoryEvent each : payloads()) {
      if (each instanceof StateRecorded recorded) {
        bytes.writeBytes(Base64.getDecoder().decode(recorded.part()));
      }
    }
    try {
      return ViewFormat.fromGzip(new ByteArrayInputStream(bytes.toByteArray()));
    } catch (IOException e) {
      throw new EventUnreadableException(
          "the state after event " + archived.index() + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Returns one event that stands in for all archived ones, and loads the snapshot lazily. */
  public LoggedEvent placeholder() {
    Meta meta = LoggedEvents.of(events.getLast()).recorded().meta();
    AtomicReference<@Nullable ArchivedState> cached = new AtomicReference<>();
    return new LoggedEvent(
        archived.index(),
        persistenceId(archived.index()),
        new Recorded<>(meta.withTime(archived.time(), meta.clockOffset()), archived),
        null,
        EventPlace.LIVE, // not in the archived range
        () ->
            Objects.requireNonNull(cached.updateAndGet(known -> known == null ? state() : known)));
  }
}
