package io.skep.journal.raft;

import io.skep.entity.task.TaskEvent;
import io.skep.journal.EventSerializer;
import io.skep.journal.PayloadCodec;
import io.skep.journal.PayloadKey;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Writes long logs for benchmarks, as fast as the journal can. */
public final class LongLog {
  private static final int UNDER_WAY = 5_000;

  private LongLog() {}

  /** Opens a log in a directory, and waits until it can be written. */
  public static RaftJournal open(Path dir) throws IOException {
    RaftJournal journal =
        RaftJournal.open(
            RaftJournalConfig.standalone(dir, "m1", RaftJournalConfig.Limits.DEFAULT), new Codec());
    journal.caughtUp().join();
    return journal;
  }

  /** Opens the log of a stopped daemon that is the only manager of its swarm. */
  public static RaftJournal open(Path dir, String node, PayloadKey key) throws IOException {
    RaftJournal journal =
        RaftJournal.open(
            RaftJournalConfig.standalone(dir, node, RaftJournalConfig.Limits.DEFAULT).withKey(key),
            new Codec());
    journal.caughtUp().join();
    return journal;
  }

  /** Appends the events that a writer passes on to an entity, and waits until all are committed. */
  public static void append(
      RaftJournal journal, String entity, Consumer<Consumer<Recorded<?>>> writer) {
    AtomicLong last = new AtomicLong(journal.head(entity).highestSequenceNr());
    Semaphore free = new Semaphore(UNDER_WAY);
    writer.accept(
        event -> {
          free.acquireUninterruptibly();
          var _ =
              write(journal, entity, last.incrementAndGet(), event)
                  .whenComplete((done, failure) -> free.release());
        });
    free.acquireUninterruptibly(UNDER_WAY);
  }

  /**
   * Appends events to the log in a directory.
   *
   * @param count how many events
   */
  public static void append(Path dir, Iterator<LoggedEvent> events, long count) throws IOException {
    try (RaftJournal journal = open(dir)) {
      append(journal, events, count, UNDER_WAY);
    }
  }

  /**
   * Appends events to an open log that has none of their objects yet.
   *
   * @param underWay how many events wait for their commit at once
   */
  public static void append(
      RaftJournal journal, Iterator<LoggedEvent> events, long count, int underWay) {
    append(journal, events, count, underWay, new HashMap<>());
  }

  /**
   * The same for a log that has some of the objects.
   *
   * @param numbers the last sequence number of each of these, which is kept up to date
   */
  public static void append(
      RaftJournal journal,
      Iterator<LoggedEvent> events,
      long count,
      int underWay,
      Map<String, Long> numbers) {
    Semaphore free = new Semaphore(underWay);
    for (long written = 0; written < count; written++) {
      LoggedEvent event = events.next();
      String entity = event.persistenceId();
      long number = numbers.merge(entity, 1L, Long::sum);
      if (event.recorded().event() instanceof TaskEvent.TaskRemoved) {
        numbers.remove(entity);
      }
      long time = event.recorded().meta().time().toEpochMilli();
      EventBody body =
          new EventBody(time, "", journal.encryptEvent(event.recorded(), entity, number));
      free.acquireUninterruptibly();
      var _ =
          journal
              .write(new Operation.WriteEvents(entity, number, "writer", List.of(body)))
              .whenComplete((done, failure) -> free.release());
    }
    free.acquireUninterruptibly(underWay);
  }

  /** Appends one event, and waits until it is committed. */
  public static void append(RaftJournal journal, String entity, Recorded<?> event) {
    write(journal, entity, journal.head(entity).highestSequenceNr() + 1, event).join();
  }

  private static CompletableFuture<?> write(
      RaftJournal journal, String entity, long number, Recorded<?> event) {
    EventBody body =
        new EventBody(
            event.meta().time().toEpochMilli(), "", journal.encryptEvent(event, entity, number));
    return journal.write(new Operation.WriteEvents(entity, number, "writer", List.of(body)));
  }

  /** Serializes events as the daemon does. */
  public static final class Codec implements PayloadCodec {
    private final EventSerializer serializer = new EventSerializer();

    @Override
    public Encoded encode(Object payload) {
      return new Encoded(
          serializer.identifier(), serializer.manifest(payload), serializer.toBinary(payload));
    }

    @Override
    public Object decode(Encoded encoded) {
      try {
        return serializer.fromBinary(encoded.bytes(), encoded.manifest());
      } catch (NotSerializableException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
