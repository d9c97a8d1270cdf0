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
 * Keeps snapshots of the view, so that an earlier view can be restored by applying only a few
 * events. Most questions are about the recent past, so their distance grows with their age.
 *
 * <p>A snapshot shares all unchanged data with the current view. In the worst case nothing is
 * shared, so there are limits both for the number of snapshots and for the tasks in them. An
 * archive has views from before the start of this process, and more of them. Thread-safe.
 */
final class ViewSnapshots {
  private record Kept(Instant time, SwarmView view) {}

  /** How many views are kept because somebody asked for them. */
  private static final int MOST_RESTORED = 4;

  /**
   * How much later a view in the archive must be than one in memory, in events. Reading it takes
   * about as long as applying that many.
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

  /**
   * Creates it without snapshots in memory.
   *
   * @param distance the number of events between the newest snapshots
   * @param mostViews the maximum number of snapshots
   * @param mostTasks the maximum number of tasks in all snapshots
   */
  ViewSnapshots(ViewArchive archive, long distance, int mostViews, long mostTasks) {
    this.archive = archive;
    this.latest = archive.latest();
    this.distance = distance;
    this.next = distance;
    this.mostViews = mostViews;
    this.mostTasks = mostTasks;
  }

  /** Keeps the view after these events, if it is far enough from the last snapshot. */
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

  /** Returns the place of the snapshot that leaves the smallest gap for its age. */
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

  /** Keeps a view that was restored, in place of the one that was kept for the longest time. */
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

  /**
   * Returns the newest snapshot or restored view up to this index; the empty view if there is none.
   */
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
