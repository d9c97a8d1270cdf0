package io.skep.backup;

import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import io.skep.audit.history.EventTimes;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.proof.VerificationException;
import io.skep.entity.subscription.Subscription;
import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.EventSerializer;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.PayloadCodec;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A read-only event log loaded from one file ({@link Piece}) of the archive of old events. Hides
 * the events after a chosen moment, so that it shows the log as a manager had it then.
 */
public final class ArchivedLog implements EventLog, AutoCloseable {
  private static final EventSerializer SERIALIZER = new EventSerializer();

  private final TemporaryJournal journal;
  private final EventLog fullLog;
  private final long lastVisibleIndex;

  private ArchivedLog(TemporaryJournal journal, EventLog fullLog, long lastVisibleIndex) {
    this.journal = journal;
    this.fullLog = fullLog;
    this.lastVisibleIndex = lastVisibleIndex;
  }

  /**
   * Verifies an archive file and loads its events into a temporary journal.
   *
   * @param moment the index of an event in the file, or an RFC 3339 time
   * @param workDir a directory that does not exist, and that the caller deletes afterwards
   * @throws VerificationException if the file is missing or damaged; the message names the file
   */
  public static ArchivedLog open(Archive archive, Piece piece, String moment, Path workDir)
      throws IOException, VerificationException {
    ExportedSwarm swarm =
        ExportedSwarm.of(ExportedSwarm.ExportFile.of(archive, piece), new SecureRandom());
    TemporaryJournal journal = swarm.read(workDir);
    EventLog fullLog = journal.target().log(swarm.cipher(), new DecodeOnlyCodec());
    long lastVisibleIndex =
        moment.matches("[0-9]{1,18}")
            ? Long.parseLong(moment)
            : EventTimes.lastIndexAt(
                after -> fullLog.read(after, 1).stream().map(LoggedEvents::of).toList(),
                piece.lastIndex(),
                Instant.parse(moment));
    return new ArchivedLog(
        journal, fullLog, Math.clamp(lastVisibleIndex, piece.firstIndex() - 1, piece.lastIndex()));
  }

  @Override
  public long lastIndex() {
    return lastVisibleIndex;
  }

  @Override
  public long lastArchivedIndex() {
    return fullLog.lastArchivedIndex();
  }

  @Override
  public boolean isPartlyArchived(String persistenceId) {
    return fullLog.isPartlyArchived(persistenceId);
  }

  @Override
  public List<StoredEvent> read(long afterIndex, int limit) {
    return fullLog.read(afterIndex, limit).stream()
        .filter(event -> event.index() <= lastVisibleIndex)
        .toList();
  }

  @Override
  public Optional<StoredEvent> get(long index) {
    return fullLog.get(index).filter(_ -> index <= lastVisibleIndex);
  }

  @Override
  public List<StoredEvent> readEntity(String persistenceId) {
    return streamEntity(persistenceId).toList();
  }

  @Override
  public Stream<StoredEvent> streamEntity(String persistenceId) {
    return streamEntity(persistenceId, 1, Long.MAX_VALUE);
  }

  /** Never hides the events of history retention, because they are about earlier events. */
  @Override
  public Stream<StoredEvent> streamEntity(String persistenceId, long from, long to) {
    boolean isRetentionEntity = EntityKind.of(persistenceId) == EntityKind.HISTORY;
    return fullLog
        .streamEntity(persistenceId, from, to)
        .takeWhile(event -> isRetentionEntity || event.index() <= lastVisibleIndex);
  }

  @Override
  public Subscription subscribe(long afterIndex, EventListener listener) {
    throw new UnsupportedOperationException("an archive gets no new events");
  }

  @Override
  public void close() {
    journal.close();
  }

  /** Decodes Skep's events without an actor system. */
  private static final class DecodeOnlyCodec implements PayloadCodec {
    @Override
    public Encoded encode(Object payload) {
      throw new UnsupportedOperationException("an archive gets no new events");
    }

    @Override
    public Object decode(Encoded encoded) {
      try {
        return SERIALIZER.fromBinary(encoded.bytes(), encoded.manifest());
      } catch (NotSerializableException e) {
        throw new EventUnreadableException(
            "the archive has an event of a later release: " + encoded.manifest(), e);
      }
    }
  }
}
