package io.skep.testdata;

import io.skep.audit.history.ArchiveRecord;
import io.skep.audit.retention.KeptEvents;
import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.retention.HistoryEvent;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.EventLog;
import io.skep.journal.EventSerializer;
import io.skep.journal.LogStart;
import io.skep.journal.PayloadCipher;
import io.skep.journal.StoredEvent;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.raft.LongLog;
import io.skep.journal.raft.RaftEventTarget;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.ArchivedState;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A log as the archive leaves it, in a real store, with the record of its state at its end. */
public final class ShortenedLog implements AutoCloseable {
  private static final EventSerializer FORM = new EventSerializer();
  private static final PayloadCipher CIPHER = new AesGcmCipher(new byte[32]);

  private final RaftEventTarget store;
  private final EventLog log;

  /**
   * Stores what is left of a log.
   *
   * @param archived the last event that is in the archive
   * @param latest how many events an object keeps besides its first
   */
  public ShortenedLog(List<LoggedEvent> events, int archived, int latest, Path folder)
      throws IOException {
    SwarmView then = SwarmView.empty().applyAll(events.subList(0, archived));
    Instant time = events.get(archived - 1).recorded().meta().time();
    List<HistoryEvent> record =
        new ArrayList<>(ArchiveRecord.parts(new ArchivedState(then, "", List.of())));
    record.add(new HistoryArchived(archived, time, "piece", "swarm", record.size(), null));
    List<LoggedEvent> all = new ArrayList<>(events);
    Meta last = events.getLast().recorded().meta();
    Meta meta =
        new Meta(last.time(), Principal.system("retention"), Cause.command("r", "retention"))
            .withTime(last.time(), last.clockOffset());
    record.forEach(
        each ->
            all.add(
                new LoggedEvent(
                    all.size() + 1L,
                    ArchiveRecord.persistenceId(archived),
                    new Recorded<>(meta, each))));

    Map<String, Long> numbers = new HashMap<>();
    KeptEvents rule = new KeptEvents(then, time, Duration.ZERO, latest);
    List<CopiedEvent> copies = new ArrayList<>();
    for (LoggedEvent event : all) {
      long number = numbers.merge(event.persistenceId(), 1L, Long::sum);
      Instant written = event.recorded().meta().time();
      String manifest = FORM.manifest(event.recorded());
      byte[] bytes = FORM.toBinary(event.recorded());
      copies.add(
          CopiedEvent.encrypted(
              event.index(),
              1,
              written.toEpochMilli(),
              event.persistenceId(),
              number,
              "w",
              FORM.identifier(),
              manifest,
              bytes,
              CIPHER));
      if (event.index() <= archived) {
        rule.add(
            new StoredEvent(
                event.index(),
                1,
                written,
                event.persistenceId(),
                number,
                0,
                manifest,
                () -> bytes,
                _ -> event.recorded()));
      }
    }
    Set<Long> kept = rule.indexes();
    store = RaftEventTarget.create(folder, "m1", "127.0.0.1:1");
    store.startAt(new LogStart(archived, time.toEpochMilli()));
    store.add(
        copies.stream()
            .filter(each -> each.index() > archived || kept.contains(each.index()))
            .toList());
    log = store.log(CIPHER, new LongLog.Codec());
  }

  public EventLog log() {
    return log;
  }

  @Override
  public void close() {
    store.close();
  }
}
