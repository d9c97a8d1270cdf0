package io.skep.journal;

import io.skep.raft.Leadership;
import io.skep.raft.Managers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * The journal of a swarm, independent of where the events are stored.
 *
 * <p>Thread-safe.
 */
public interface SwarmJournal extends AutoCloseable {
  /** The folder in a journal's directory whose files only hold space, see {@link #makeRoom}. */
  String RESERVE = "reserve";

  /** All events, in order. */
  EventLog log();

  /** Encrypts with the swarm's key, for data that is derived from the events. */
  PayloadCipher cipher();

  /** Whether this manager is the leader. Only the leader may write. */
  Leadership leadership();

  /** The managers and changes of their membership. */
  Managers managers();

  /** Why writes are refused at present; empty if they are accepted. */
  Optional<JournalUnavailableException> unavailable();

  /**
   * Lets a journal with a full disk write some more, from its reserve, for a request that may free
   * space. Completes at once if the disk is not full, and otherwise when the journal can write or
   * has given up; never fails.
   */
  default CompletionStage<Void> makeRoom() {
    return CompletableFuture.completedStage(null);
  }

  /**
   * How long the oldest write has been waiting for its result. Zero if none does, or if the journal
   * becomes {@link #unavailable} when writes wait too long.
   */
  default Duration longestWait() {
    return Duration.ZERO;
  }

  /**
   * Completes when all writes that were submitted before this call have a result. A journal may
   * hold writes while this manager is not the leader, and write them if it becomes the leader
   * again. A new leader must know these events before it makes decisions.
   */
  default CompletionStage<Void> settled() {
    return CompletableFuture.completedStage(null);
  }

  /**
   * The index of the last event, if this manager is the leader. No event that was acknowledged by
   * any manager before this call has a higher index, and {@link #log()} contains all events up to
   * it. Each call asks the other managers to confirm the leadership, since a leader that was
   * disconnected or suspended may not know that it has been replaced.
   *
   * @return empty if this manager is not the leader, or if too few managers have confirmed it after
   *     two seconds; never fails
   */
  CompletionStage<OptionalLong> lengthIfLeading();

  /**
   * Informs another manager at once about everything that was committed before this call. Otherwise
   * it learns of it some milliseconds later. Has no effect if this manager is not the leader.
   */
  default void spread(String manager) {}

  /**
   * Sets a consumer for the duration of each successful write in nanoseconds, from its submission
   * until it is committed. It runs on the thread that completes the writes, so it must be fast.
   */
  default void measure(LongConsumer taken) {}

  /**
   * Removes the payloads of an entity's events up to an index, and leaves their SHA-256. The events
   * stay in the log with all else, but the entity itself no longer sees them, so it must not need
   * them any more. Has no effect on what was emptied before. Reads from disk, so actors must not
   * call it.
   *
   * @return fails if this manager is not the leader, or if the journal is unavailable
   */
  CompletionStage<?> empty(String persistenceId, long toIndex);

  /**
   * Like {@link #empty}, for single events of an entity that goes on, which must not be its first.
   * Its other events stay as they are, and a replay skips these. {@link EventLog#streamEntity}
   * returns them without their payloads, or leaves them out if the log is a copy.
   *
   * @param indexes of at most a few thousand events
   */
  CompletionStage<?> emptyEach(String persistenceId, List<Long> indexes);

  /** Whether this journal supports {@link #remove}. */
  default boolean canArchive() {
    return false;
  }

  /**
   * Moves the start of the log forward, and deletes events up to it without a trace. An entity that
   * loses its last event is forgotten.
   *
   * @param indexes at most a few thousand, in order. The first call for a start must name none, so
   *     that readers know of the gaps before there are any
   * @return fails if this manager is not the leader, or if the journal is unavailable
   */
  default CompletionStage<?> remove(LogStart start, List<Long> indexes) {
    throw new UnsupportedOperationException("this journal has no archive");
  }

  /**
   * The size of the stored events in bytes, without what the retention has removed; empty if the
   * events are not stored on this manager.
   */
  default OptionalLong bytes() {
    return OptionalLong.empty();
  }

  /** Returns {@link #bytes} without what is only in memory, which grows when events are emptied. */
  default OptionalLong flushedBytes() {
    return bytes();
  }

  /** Refuses new writes and fails the waiting ones. */
  @Override
  void close();

  /** Why the external database does not accept events; empty if it does or none is used. */
  default Optional<String> databaseTrouble() {
    return unavailable()
        .filter(
            why -> why.isForGood() || why.reason() == JournalUnavailableException.Reason.DATABASE)
        .map(Throwable::getMessage);
  }

  /**
   * Writes the first events of an entity without an actor, if this journal can. An actor that
   * starts later recovers only when the write has ended.
   *
   * @param hasNoActor is asked once later actors would wait
   * @return empty if nothing was written, such as when the entity has events
   */
  default Optional<CompletionStage<?>> begin(
      String persistenceId, List<?> events, BooleanSupplier hasNoActor) {
    return Optional.empty();
  }
}
