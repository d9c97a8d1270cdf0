package io.skep.audit.output;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.protocol.TaskOutput;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The stored output of one service's failed tasks: the latest failures, and the one that began the
 * latest series of failures. Replicas converge through {@link #merge}, in any order.
 *
 * @param created the log index of the event that created the service
 * @param removedUntil a tombstone: failures up to this time are dropped, even if a replica has them
 * @param entries newest first
 */
public record KeptOutput(
    ServiceId service, long created, Instant removedUntil, List<Entry> entries) {
  /** How many of the latest failures are stored, in addition to the first of their series. */
  static final int MAX_LATEST = 9;

  /** A failure starts a new series if no failure with the same task spec is within this time. */
  private static final Duration SERIES_GAP = Duration.ofHours(1);

  /**
   * Newest first. Of duplicates, the longer output comes first, because a second leader may have
   * fetched a task's output again after its container was gone.
   */
  private static final Comparator<Entry> ORDER =
      Comparator.comparing(Entry::failure, Failure.NEWEST_FIRST)
          .thenComparingInt(entry -> -entry.output().lines().size())
          .thenComparing(entry -> !entry.first());

  /** The output of a failed task. {@code first} is true if it began a series of failures. */
  public record Entry(Failure failure, boolean first, TaskOutput output) {}

  /** Drops the entries that are removed, duplicated or over the limit. */
  public KeptOutput {
    List<Entry> kept = new ArrayList<>();
    Set<TaskId> seen = new HashSet<>();
    for (Entry entry : entries.stream().sorted(ORDER).toList()) {
      boolean fits =
          kept.size() < MAX_LATEST || (entry.first() && kept.stream().noneMatch(Entry::first));
      if (seen.add(entry.failure().task())
          && fits
          && entry.failure().time().isAfter(removedUntil)) {
        kept.add(entry);
      }
    }
    entries = List.copyOf(kept);
  }

  /** Returns an instance without entries; empty if the service does not exist in this state. */
  static Optional<KeptOutput> emptyFor(SwarmView view, ServiceId service) {
    return view.service(service)
        .map(found -> new KeptOutput(service, found.createdIndex(), Instant.EPOCH, List.of()));
  }

  KeptOutput merge(KeptOutput other) {
    return new KeptOutput(
            service,
            created,
            removedUntil,
            Stream.concat(entries.stream(), other.entries.stream()).toList())
        .withoutEntriesUntil(other.removedUntil);
  }

  KeptOutput withoutEntriesUntil(Instant time) {
    return time.isAfter(removedUntil) ? new KeptOutput(service, created, time, entries) : this;
  }

  /** Removes all entries, even future-dated ones from a leader whose clock is ahead. */
  KeptOutput cleared(Instant now) {
    return withoutEntriesUntil(now)
        .withoutEntriesUntil(entries.isEmpty() ? now : time(entries.getFirst()));
  }

  KeptOutput with(Failure failure, TaskOutput output) {
    boolean first =
        entries.stream()
            .filter(entry -> entry.failure().spec() == failure.spec()) // hashes of the task specs
            .noneMatch(
                entry ->
                    Duration.between(time(entry), failure.time()).abs().compareTo(SERIES_GAP) < 0);
    Entry added = new Entry(failure, first, output);
    return new KeptOutput(
        service, created, removedUntil, Stream.concat(entries.stream(), Stream.of(added)).toList());
  }

  /** Whether this failure's output is missing, and is recent enough to be stored. */
  boolean lacksOutputOf(Failure failure) {
    return failure.time().isAfter(removedUntil)
        && entries.stream()
            .noneMatch(
                entry ->
                    entry.failure().task().equals(failure.task())
                        && entry.failure().error().equals(failure.error()))
        && (entries.size() < MAX_LATEST
            || Failure.NEWEST_FIRST.compare(failure, entries.get(MAX_LATEST - 1).failure()) < 0);
  }

  Optional<Instant> oldest() {
    return entries.isEmpty() ? Optional.empty() : Optional.of(time(entries.getLast()));
  }

  private static Instant time(Entry entry) {
    return entry.failure().time();
  }
}
