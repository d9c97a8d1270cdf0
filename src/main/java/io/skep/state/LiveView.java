package io.skep.state;

import io.skep.entity.node.ManagerStatus;
import io.skep.model.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * This manager's current view of the swarm, updated as events are committed to the log. One thread
 * feeds it; reading is thread-safe.
 *
 * <p>Listeners are called on the feeding thread, in order. The futures of {@link #reached} complete
 * on other threads by default, so that their callbacks do not delay the log.
 */
public final class LiveView {
  /** The minimum number of events between snapshots; applying that many takes about 20 ms. */
  private static final long MILESTONE = 1_000;

  private static final int MILESTONES = 64;

  /** The limit on tasks in all snapshots together: about 100 MB if they share nothing. */
  private static final long TASKS = 100_000;

  /** On which thread a future of {@link #reached} completes. */
  public enum Waking {
    IN_A_POOL,
    /** On the feeding thread, which saves a thread switch. Callbacks must not block. */
    AT_ONCE
  }

  private record Waiter(long index, Waking waking, CompletableFuture<SwarmView> promise) {}

  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
  private final List<ViewListener> listeners = new ArrayList<>();
  private final ViewSnapshots past;
  private final ManagerNodes managers;
  private volatile SwarmView current;
  private boolean ended;

  /** Creates an empty view that stores no checkpoints. */
  public LiveView() {
    this(ViewArchive.NONE);
  }

  /** Starts from the newest stored view. May read from disk. */
  public LiveView(ViewArchive archive) {
    this.current = archive.newest();
    this.managers = new ManagerNodes(current);
    this.past = new ViewSnapshots(archive, MILESTONE, MILESTONES, TASKS);
  }

  /** Returns the managers, sorted by id; at least as new as those in {@link #current}. */
  public Map<NodeId, ManagerStatus> managers() {
    return managers.all();
  }

  public SwarmView current() {
    return current;
  }

  /** Returns the newest snapshot with no event after this index or time, else the empty view. */
  public SwarmView before(long index, Instant time) {
    return past.before(index, time);
  }

  /**
   * Returns the view right after the event with this index, by replaying events onto the nearest
   * earlier snapshot. May read from disk. The last few results are cached, because clients often
   * send several queries about one moment.
   *
   * @param index from 0 to the index of the current view
   * @param history returns the next batch of events after an index; empty if there are no more
   */
  public SwarmView at(long index, LongFunction<List<LoggedEvent>> history) {
    return at(index, SwarmView.empty(), history);
  }

  /**
   * Like {@link #at(long, LongFunction)}, but starts from the caller's view unless a later one is
   * cached. Incomplete views from before the {@link Horizon} are never cached, so each would
   * otherwise be replayed from the first event.
   *
   * @param known a view at or before the index
   */
  public SwarmView at(long index, SwarmView known, LongFunction<List<LoggedEvent>> history) {
    SwarmView kept = past.before(index);
    SwarmView view = kept.index() >= known.index() ? kept : known;
    while (view.index() < index) {
      List<LoggedEvent> next =
          history.apply(view.index()).stream().filter(event -> event.index() <= index).toList();
      if (next.isEmpty()) {
        break;
      }
      view = view.applyAll(next);
    }
    past.restored(view);
    return view;
  }

  /** Applies the next events of the log, in order and without gaps. */
  public void feed(List<LoggedEvent> events) {
    if (events.isEmpty()) {
      return;
    }
    SwarmView next = current.applyAll(events);
    past.passed(next, events);
    managers.follow(next, events);
    List<ViewListener> told;
    List<Waiter> due;
    synchronized (this) {
      current = next;
      told = List.copyOf(listeners);
      due = due(next.index());
    }
    for (Waiter waiter : due) {
      if (waiter.waking() == Waking.AT_ONCE) {
        waiter.promise().complete(next);
      } else {
        var _ = waiter.promise().completeAsync(() -> next);
      }
    }
    told.forEach(listener -> listener.changed(next, events));
  }

  private List<Waiter> due(long index) {
    List<Waiter> due = new ArrayList<>();
    for (Waiter first = waiters.peek();
        first != null && first.index() <= index;
        first = waiters.peek()) {
      due.add(waiters.remove());
    }
    return due;
  }

  /**
   * Returns a future of a view that contains the event with this index; already completed if the
   * current view does. Listeners may or may not have been called by then. Fails with {@link
   * CancellationException} if {@link #end} is called first.
   */
  public CompletionStage<SwarmView> reached(long index) {
    return reached(index, Waking.IN_A_POOL);
  }

  /** Like {@link #reached(long)}, with a choice of the thread that completes the future. */
  public CompletionStage<SwarmView> reached(long index, Waking waking) {
    SwarmView seen = current;
    if (seen.index() >= index) {
      return CompletableFuture.completedFuture(seen);
    }
    synchronized (this) {
      if (current.index() >= index) {
        return CompletableFuture.completedFuture(current);
      }
      if (ended) {
        return CompletableFuture.failedFuture(noMore());
      }
      Waiter waiter = new Waiter(index, waking, new CompletableFuture<>());
      waiters.add(waiter);
      return waiter.promise();
    }
  }

  /** Adds a listener and returns the current view. The listener gets all later events. */
  public synchronized SwarmView listen(ViewListener listener) {
    listeners.add(listener);
    return current;
  }

  /** Removes a listener; a call in progress continues. */
  public synchronized void unlisten(ViewListener listener) {
    listeners.remove(listener);
  }

  /** Closes the view when this node leaves the swarm or stops. Pending futures fail. */
  public void end() {
    List<Waiter> left;
    synchronized (this) {
      ended = true;
      left = List.copyOf(waiters);
      waiters.clear();
    }
    left.forEach(waiter -> waiter.promise().completeExceptionally(noMore()));
  }

  public synchronized boolean hasEnded() {
    return ended;
  }

  private static CancellationException noMore() {
    return new CancellationException("this node no longer follows the swarm");
  }
}
