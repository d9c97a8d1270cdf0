package io.skep.journal.raft;

import io.skep.journal.LogStart;
import io.skep.journal.TermOpened;
import java.util.List;

/** A change to the event store, replicated as part of a Raft log entry. */
sealed interface Operation {

  String persistenceId();

  /**
   * Writes events of one entity atomically, starting one above its highest sequence number. {@code
   * writer} identifies the writer's instance, so that a retried write is recognized.
   */
  record WriteEvents(
      String persistenceId, long firstSequenceNr, String writer, List<EventBody> events)
      implements Operation {
    long lastSequenceNr() {
      return firstSequenceNr + events.size() - 1;
    }
  }

  /**
   * Skips the sequence numbers of events that were rejected before they reached the log. Without
   * this, the next write of the entity would be refused because of the gap.
   */
  record SkipSequenceNrs(String persistenceId, long firstSequenceNr, long lastSequenceNr)
      implements Operation {}

  /** Hides an entity's events up to a sequence number from recovery. They stay in the log. */
  record DeleteEvents(String persistenceId, long toSequenceNr) implements Operation {}

  /**
   * Replaces the payloads of an entity's events with their digests. Also hides the events from the
   * entity's recovery, and deletes its snapshots, up to {@code toSequenceNr} (0 for none).
   */
  record EmptyEvents(String persistenceId, long toSequenceNr, List<Digest> events)
      implements Operation {}

  /** An event's payload digest. The entry carries it, as the state machine cannot decrypt. */
  record Digest(long index, byte[] sha256) {}

  /** Moves the log's start forward, and deletes the listed events (ascending) up to there. */
  record RemoveEvents(LogStart start, List<Long> indexes) implements Operation {
    @Override
    public String persistenceId() {
      return LogStart.PLACEHOLDER_ID;
    }
  }

  /** Saves a snapshot. It replaces one with the same sequence number. */
  record SaveSnapshot(String persistenceId, long sequenceNr, long writtenAt, PayloadBody payload)
      implements Operation {}

  /** Deletes the snapshots within all four bounds, which are inclusive. */
  record DeleteSnapshots(
      String persistenceId,
      long minSequenceNr,
      long maxSequenceNr,
      long minWrittenAt,
      long maxWrittenAt)
      implements Operation {}

  /** Starts a leader's term; later writes of earlier terms are rejected. The time is epoch ms. */
  record OpenTerm(long term, String node, long writtenAt) implements Operation {
    @Override
    public String persistenceId() {
      return TermOpened.PERSISTENCE_ID;
    }
  }
}
