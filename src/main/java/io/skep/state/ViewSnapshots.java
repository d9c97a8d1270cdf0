package io.skep.state;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Keeps snapshots of the view (the swarm's state), so that an earlier view can be restored by
 * replaying only a few events. Most queries are about the recent past, so older snapshots are
 * spaced further apart.
 *
 * <p>A snapshot shares all unchanged data with the current view. In the worst case nothing is
 * shared, so both the number of snapshots and the tasks in them are limited. The {@link
 * ViewArchive} on disk has more views, including those from before this process started.
 * Thread-safe.
 *
 * <p>The horizon is the log index before which history retention has removed events. If the horizon
 * {@code isAhead} of a view, that view may lack objects, and is never stored.
 */
final class ViewSnapshots {
  private record Snapshot(Instant time, SwarmView view) {}

  private static final int MAX_CACHED_VIEWS = 4;

  /** Reading a view from disk takes about as long as replaying this many events. */
  private static final long DISK_READ_COST_EVENTS = 2_000;

  private final List<Snapshot> snapshots = new ArrayList<>();
  private final Deque<SwarmView> cachedViews = new ArrayDeque<>();
  private final ViewArchive archive;
  private final int maxSnapshots;
  private final long maxTasks;
  private final long intervalEvents;
  private long nextSnapshotIndex;
  private Instant latestEventTime;

  ViewSnapshots(ViewArchive archive, long intervalEvents, int maxSnapshots, long maxTasks) {
    this.archive = archive;
    this.latestEventTime = archive.latestEventTime();
    this.intervalEvents = intervalEvents;
    this.nextSnapshotIndex = intervalEvents;
    this.maxSnapshots = maxSnapshots;
    this.maxTasks = maxTasks;
  }

  /** Takes a snapshot of the view after these events, if it is far enough from the last one. */
  synchronized void offer(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      Instant time = event.recorded().meta().time();
      latestEventTime = time.isAfter(latestEventTime) ? time : latestEventTime;
    }
    if (view.horizon().isAhead()) {
      return;
    }
    archive.offer(view, latestEventTime);
    if (view.index() < nextSnapshotIndex) {
      return;
    }
    snapshots.removeIf(snapshot -> snapshot.view().index() < view.horizon().index());
    snapshots.add(new Snapshot(latestEventTime, view));
    while (snapshots.size() > maxSnapshots || totalTasks() > maxTasks) {
      snapshots.remove(evictionCandidate(view.index()));
    }
    nextSnapshotIndex = view.index() + intervalEvents;
  }

  private long totalTasks() {
    return snapshots.stream().mapToLong(snapshot -> snapshot.view().tasks().size()).sum();
  }

  /** Returns the position of the snapshot whose removal leaves the smallest gap for its age. */
  private int evictionCandidate(long currentIndex) {
    return IntStream.range(1, snapshots.size() - 1)
        .boxed()
        .min(
            Comparator.comparingDouble(
                position ->
                    (double) (index(position + 1) - index(position - 1))
                        / (currentIndex - index(position))))
        .orElse(0);
  }

  private long index(int position) {
    return snapshots.get(position).view().index();
  }

  synchronized void cache(SwarmView view) {
    if (view.horizon().isAhead()) {
      return;
    }
    cachedViews.removeIf(other -> other.index() == view.index());
    cachedViews.addFirst(view);
    if (cachedViews.size() > MAX_CACHED_VIEWS) {
      cachedViews.removeLast();
    }
  }

  /** Returns the newest snapshot or cached view up to this index, or else the empty view. */
  SwarmView before(long index) {
    return orNewerFromDisk(inMemory(index), index, Instant.MAX);
  }

  /** Returns the newest snapshot without events after this index or this time. */
  SwarmView before(long index, Instant time) {
    return orNewerFromDisk(inMemory(index, time), index, time);
  }

  private SwarmView orNewerFromDisk(SwarmView inMemory, long index, Instant time) {
    long storedIndex = archive.indexBefore(index, time);
    SwarmView read =
        storedIndex > inMemory.index() + DISK_READ_COST_EVENTS
            ? archive.read(storedIndex)
            : SwarmView.empty();
    return read.index() > inMemory.index() ? read : inMemory;
  }

  private synchronized SwarmView inMemory(long index) {
    return Stream.concat(cachedViews.stream(), Stream.of(inMemory(index, Instant.MAX)))
        .filter(view -> view.index() <= index)
        .max(Comparator.comparingLong(SwarmView::index))
        .orElse(SwarmView.empty());
  }

  private synchronized SwarmView inMemory(long index, Instant time) {
    for (Snapshot snapshot : snapshots.reversed()) {
      if (snapshot.view().index() <= index && !snapshot.time().isAfter(time)) {
        return snapshot.view();
      }
    }
    return SwarmView.empty();
  }

  synchronized int size() {
    return snapshots.size();
  }
}
