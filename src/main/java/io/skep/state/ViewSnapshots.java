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
 */
final class ViewSnapshots {
  private record Kept(Instant time, SwarmView view) {}

  /** How many views that were restored for queries are cached. */
  private static final int MOST_RESTORED = 4;

  /**
   * A view is read from disk only if it is this many events newer than the best one in memory.
   * Reading it takes about as long as replaying that many events.
   */
  private static final long WORTH_READING = 2_000;

  private final List<Kept> kept = new ArrayList<>();
  private final Deque<SwarmView> restored = new ArrayDeque<>();
  private final ViewArchive archive;
  private final int mostViews;
  private final long mostTasks;
  private final long distance;
  private long next;
  private Instant latest;

  ViewSnapshots(ViewArchive archive, long distance, int mostViews, long mostTasks) {
    this.archive = archive;
    this.latest = archive.latest();
    this.distance = distance;
    this.next = distance;
    this.mostViews = mostViews;
    this.mostTasks = mostTasks;
  }

  /** Takes a snapshot of the view after these events, if it is far enough from the last one. */
  synchronized void passed(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      Instant time = event.recorded().meta().time();
      latest = time.isAfter(latest) ? time : latest;
    }
    if (view.horizon().isAhead()) {
      return;
    }
    archive.passed(view, latest);
    if (view.index() < next) {
      return;
    }
    kept.removeIf(one -> one.view().index() < view.horizon().index());
    kept.add(new Kept(latest, view));
    while (kept.size() > mostViews || tasks() > mostTasks) {
      kept.remove(leastNeeded(view.index()));
    }
    next = view.index() + distance;
  }

  private long tasks() {
    return kept.stream().mapToLong(one -> one.view().tasks().size()).sum();
  }

  /** Returns the position of the snapshot whose removal leaves the smallest gap for its age. */
  private int leastNeeded(long now) {
    return IntStream.range(1, kept.size() - 1)
        .boxed()
        .min(
            Comparator.comparingDouble(
                at -> (double) (index(at + 1) - index(at - 1)) / (now - index(at))))
        .orElse(0);
  }

  private long index(int at) {
    return kept.get(at).view().index();
  }

  /** Caches a restored view, and evicts the oldest entry if the cache is full. */
  synchronized void restored(SwarmView view) {
    if (view.horizon().isAhead()) {
      return;
    }
    restored.removeIf(other -> other.index() == view.index());
    restored.addFirst(view);
    if (restored.size() > MOST_RESTORED) {
      restored.removeLast();
    }
  }

  /** Returns the newest snapshot or cached view up to this index, or else the empty view. */
  SwarmView before(long index) {
    return orStored(inMemory(index), index, Instant.MAX);
  }

  /** Returns the newest snapshot without events after this index or this time. */
  SwarmView before(long index, Instant time) {
    return orStored(inMemory(index, time), index, time);
  }

  private SwarmView orStored(SwarmView known, long index, Instant time) {
    long stored = archive.before(index, time);
    SwarmView read =
        stored > known.index() + WORTH_READING ? archive.read(stored) : SwarmView.empty();
    return read.index() > known.index() ? read : known;
  }

  private synchronized SwarmView inMemory(long index) {
    return Stream.concat(restored.stream(), Stream.of(inMemory(index, Instant.MAX)))
        .filter(view -> view.index() <= index)
        .max(Comparator.comparingLong(SwarmView::index))
        .orElse(SwarmView.empty());
  }

  private synchronized SwarmView inMemory(long index, Instant time) {
    for (Kept one : kept.reversed()) {
      if (one.view().index() <= index && !one.time().isAfter(time)) {
        return one.view();
      }
    }
    return SwarmView.empty();
  }

  synchronized int size() {
    return kept.size();
  }
}
