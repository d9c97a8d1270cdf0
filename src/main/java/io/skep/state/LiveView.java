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
 * The current view of this manager, which follows the log. One thread feeds it; reading is
 * thread-safe.
 *
 * <p>Listeners are called on the feeding thread, in order. The futures of {@link #reached} complete
 * on other threads, so that their callbacks do not delay the log.
 */
public final class LiveView {
  /** The least distance between two snapshots, in events; applying that many takes some 20 ms. */
  private static final long MILESTONE = 1_000;

  private static final int MILESTONES = 64;

  /** The maximum number of tasks in all snapshots: some 100 MB if they have nothing in common. */
  private static final long TASKS = 100_000;

  /** On which thread a future of {@link #reached} completes. */
  public enum Waking {
    IN_A_POOL,
    /** On the feeding thread, which saves a hand-over. What depends on it must not block. */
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

  /** Creates a view before the first event, without an archive. */
  public LiveView() {
    this(ViewArchive.NONE);
  }

  /** Creates a view that starts with the newest one of the archive. May read from disk. */
  public LiveView(ViewArchive archive) {
    this.current = archive.newest();
    this.managers = new ManagerNodes(current);
    this.past = new ViewSnapshots(archive, MILESTONE, MILESTONES, TASKS);
  }

  /** Returns the managers, sorted by id; at least as new as those in {@link #current}. */
  public Map<NodeId, ManagerStatus> managers() {
    return managers.all();
  }

  /** Returns the latest view. */
  public SwarmView current() {
    return current;
  }

  /**
   * Returns the newest available view without events after this index or this time. If there is
   * none, returns the empty view, to which the whole log must be applied.
   */
  public SwarmView before(long index, Instant time) {
    return past.before(index, time);
  }

  /**
   * Returns the view right after the event with this index, restored from the nearest earlier one.
   * May read from disk. The last few are kept, as clients often ask several questions about one
   * moment.
   *
   * @param index from 0, at most that of the current view
   * @param history returns some of the events after an index, in order; none if there are no more
   */
  public SwarmView at(long index, LongFunction<List<LoggedEvent>> history) {
    return at(index, SwarmView.empty(), history);
  }

  /**
   * The same, starting from a view that the caller has unless a later one is kept. Views from
   * before the horizon are never kept, so each would be restored from the first event on.
   *
   * @param known a view up to the index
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
   * Returns a future view that contains the event with this index; completed at once if there is
   * one. Listeners may or may not have been called by then. Fails with {@link
   * CancellationException} if {@link #end} is called before.
   */
  public CompletionStage<SwarmView> reached(long index) {
    return reached(index, Waking.IN_A_POOL);
  }

  /** The same with a choice of the thread. */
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

  /**
   * Adds a listener, which is called for all events after the returned view.
   *
   * @return the view that the listener starts from
   */
  public synchronized SwarmView listen(ViewListener listener) {
    listeners.add(listener);
    return current;
  }

  /** Removes a listener; a call in progress continues. */
  public synchronized void unlisten(ViewListener listener) {
    listeners.remove(listener);
  }

  /** Stops the view, as this node has left the swarm or stops. Pending futures fail. */
  public void end() {
    List<Waiter> left;
    synchronized (this) {
      ended = true;
      left = List.copyOf(waiters);
      waiters.clear();
    }
    left.forEach(waiter -> waiter.promise().completeExceptionally(noMore()));
  }

  /** Whether {@link #end} was called. */
  public synchronized boolean hasEnded() {
    return ended;
  }

  private static CancellationException noMore() {
    return new CancellationException("this node no longer follows the swarm");
  }
}
