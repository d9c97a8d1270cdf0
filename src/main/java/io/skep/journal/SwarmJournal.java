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
 * A swarm's event store: the event log, leadership and membership, on any storage. An entity is an
 * event-sourced object, such as a service; an index is a position in the log. Thread-safe.
 */
public interface SwarmJournal extends AutoCloseable {
  /** The journal's subdirectory of preallocated files, for {@link #releaseDiskReserve}. */
  String RESERVE_DIRECTORY = "reserve";

  EventLog log();

  /** Encrypts with the swarm's key, for data that is derived from the events. */
  PayloadCipher cipher();

  /** Whether this manager is the leader. Only the leader may write. */
  Leadership leadership();

  /** The managers and changes of their membership. */
  Managers managers();

  /** Why writes are currently refused; empty if they are accepted. */
  Optional<JournalUnavailableException> whyUnavailable();

  /**
   * Releases reserved disk space so that a journal with a full disk can accept a request that may
   * free space. Completes immediately if the disk is not full, and otherwise when the journal can
   * write again or the attempt has failed; never completes exceptionally.
   */
  default CompletionStage<Void> releaseDiskReserve() {
    return CompletableFuture.completedStage(null);
  }

  /**
   * How long the oldest pending write has been waiting. Zero if there is none, or if this journal
   * reports slow writes through {@link #whyUnavailable} instead.
   */
  default Duration oldestWriteAge() {
    return Duration.ZERO;
  }

  /**
   * Completes when all writes that were submitted before this call have a result. A journal may
   * hold writes while this manager is not the leader, and write them if it becomes the leader
   * again. A new leader must know these events before it makes decisions.
   */
  default CompletionStage<Void> awaitPendingWrites() {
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
  CompletionStage<OptionalLong> lastIndexIfLeader();

  /**
   * Tells another manager immediately about everything committed before this call, which it would
   * otherwise learn a few milliseconds later. Does nothing if this manager is not the leader.
   */
  default void notifyOfCommits(String manager) {}

  /**
   * Sets a consumer for the duration of each successful write in nanoseconds, from its submission
   * until it is committed. It runs on the thread that completes the writes, so it must be fast.
   */
  default void setLatencyListener(LongConsumer listener) {}

  /**
   * Removes the payloads of an entity's events up to an index, leaving their SHA-256. The events
   * stay in the log with their metadata, but the entity no longer replays them, so it must not need
   * them any more. Idempotent. Reads from disk, so actors must not call it.
   *
   * @return fails if this manager is not the leader, or if the journal is unavailable
   */
  CompletionStage<?> removePayloads(String persistenceId, long toIndex);

  /**
   * Like {@link #removePayloads}, but for individual events of a live entity, excluding its first
   * event. A replay skips these events and sees the others unchanged. {@link EventLog#streamEntity}
   * returns them without their payloads, or omits them if the log was copied from another journal.
   *
   * @param indexes of at most a few thousand events
   */
  CompletionStage<?> removePayloadsAt(String persistenceId, List<Long> indexes);

  default boolean canArchive() {
    return false;
  }

  /**
   * Moves the start of the log forward, and completely deletes the given events up to that start,
   * which have been copied to an archive. An entity whose last event is deleted is forgotten.
   *
   * @param indexes at most a few thousand, in order. The first call for a new start must pass none,
   *     so that readers expect missing events before there are any
   * @return fails if this manager is not the leader, or if the journal is unavailable
   */
  default CompletionStage<?> removeArchived(LogStart start, List<Long> indexes) {
    throw new UnsupportedOperationException("this journal has no archive");
  }

  /** The bytes of stored events, without removed payloads; empty if not stored on this manager. */
  default OptionalLong storedBytes() {
    return OptionalLong.empty();
  }

  /** Like {@link #storedBytes}, but without unflushed data, which removing payloads increases. */
  default OptionalLong flushedBytes() {
    return storedBytes();
  }

  /** Refuses new writes and fails the waiting ones. */
  @Override
  void close();

  /** Why the external database does not accept events; empty if it does or none is used. */
  default Optional<String> databaseProblem() {
    return whyUnavailable()
        .filter(
            why -> why.isPermanent() || why.reason() == JournalUnavailableException.Reason.DATABASE)
        .map(Throwable::getMessage);
  }

  /**
   * Writes the first events of an entity without starting its actor, if this journal supports that.
   * An actor that starts later recovers only after the write has finished.
   *
   * @param hasNoActor whether the entity has no actor; called once a new one would wait for the
   *     write
   * @return empty if nothing was written, for example because the entity already has events
   */
  default Optional<CompletionStage<?>> writeFirstEvents(
      String persistenceId, List<?> events, BooleanSupplier hasNoActor) {
    return Optional.empty();
  }
}
