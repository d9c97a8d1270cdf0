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
 * This manager's current view (immutable state) of the swarm, updated as events are committed to
 * the log. One thread feeds it; reading is thread-safe.
 *
 * <p>Listeners are called on the feeding thread, in order. The futures of {@link #whenReached}
 * complete on other threads by default, so that their callbacks do not delay the log.
 */
public final class LiveView {
  /** The minimum number of events between snapshots; applying that many takes about 20 ms. */
  private static final long SNAPSHOT_INTERVAL_EVENTS = 1_000;

  private static final int MAX_SNAPSHOTS = 64;

  /** The limit on tasks in all snapshots together: about 100 MB if they share nothing. */
  private static final long MAX_SNAPSHOT_TASKS = 100_000;

  public enum CompletionThread {
    POOL,
    /** On the feeding thread, which saves a thread switch. Callbacks must not block. */
    VIEW_UPDATER
  }

  private record Waiter(
      long index, CompletionThread completionThread, CompletableFuture<SwarmView> promise) {}

  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
  private final List<ViewListener> listeners = new ArrayList<>();
  private final ViewSnapshots snapshots;
  private final ManagerNodes managers;
  private volatile SwarmView current;
  private boolean closed;

  public LiveView() {
    this(ViewArchive.NONE);
  }

  /** Starts from the newest stored view. May read from disk. */
  public LiveView(ViewArchive archive) {
    this.current = archive.newest();
    this.managers = new ManagerNodes(current);
    this.snapshots =
        new ViewSnapshots(archive, SNAPSHOT_INTERVAL_EVENTS, MAX_SNAPSHOTS, MAX_SNAPSHOT_TASKS);
  }

  /** Returns the managers, sorted by id; at least as new as those in {@link #current}. */
  public Map<NodeId, ManagerStatus> managers() {
    return managers.all();
  }

  public SwarmView current() {
    return current;
  }

  /** Returns the newest snapshot with no event after this index or time, else the empty view. */
  public SwarmView snapshotBefore(long index, Instant time) {
    return snapshots.before(index, time);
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
   * Like {@link #at(long, LongFunction)}, but starts from {@code base}, a view at or before the
   * index, unless a later one is cached. Views from the time whose events retention has erased are
   * incomplete and never cached, so each would otherwise be replayed from the first event.
   */
  public SwarmView at(long index, SwarmView base, LongFunction<List<LoggedEvent>> history) {
    SwarmView cached = snapshots.before(index);
    SwarmView view = cached.index() >= base.index() ? cached : base;
    while (view.index() < index) {
      List<LoggedEvent> next =
          history.apply(view.index()).stream().filter(event -> event.index() <= index).toList();
      if (next.isEmpty()) {
        break;
      }
      view = view.applyAll(next);
    }
    snapshots.cache(view);
    return view;
  }

  /** Applies the next events of the log, in order and without gaps. */
  public void feed(List<LoggedEvent> events) {
    if (events.isEmpty()) {
      return;
    }
    SwarmView next = current.applyAll(events);
    snapshots.offer(next, events);
    managers.update(next, events);
    List<ViewListener> listenersCopy;
    List<Waiter> due;
    synchronized (this) {
      current = next;
      listenersCopy = List.copyOf(listeners);
      due = removeDueWaiters(next.index());
    }
    for (Waiter waiter : due) {
      if (waiter.completionThread() == CompletionThread.VIEW_UPDATER) {
        waiter.promise().complete(next);
      } else {
        var _ = waiter.promise().completeAsync(() -> next);
      }
    }
    listenersCopy.forEach(listener -> listener.changed(next, events));
  }

  private List<Waiter> removeDueWaiters(long index) {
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
   * CancellationException} if {@link #close} is called first.
   */
  public CompletionStage<SwarmView> whenReached(long index) {
    return whenReached(index, CompletionThread.POOL);
  }

  public CompletionStage<SwarmView> whenReached(long index, CompletionThread completionThread) {
    SwarmView view = current;
    if (view.index() >= index) {
      return CompletableFuture.completedFuture(view);
    }
    synchronized (this) {
      if (current.index() >= index) {
        return CompletableFuture.completedFuture(current);
      }
      if (closed) {
        return CompletableFuture.failedFuture(closedException());
      }
      Waiter waiter = new Waiter(index, completionThread, new CompletableFuture<>());
      waiters.add(waiter);
      return waiter.promise();
    }
  }

  /** Adds a listener and returns the current view. The listener gets all later events. */
  public synchronized SwarmView addListener(ViewListener listener) {
    listeners.add(listener);
    return current;
  }

  /** Removes a listener; a call in progress continues. */
  public synchronized void removeListener(ViewListener listener) {
    listeners.remove(listener);
  }

  /** Closes the view when this node leaves the swarm or stops. Pending futures fail. */
  public void close() {
    List<Waiter> pending;
    synchronized (this) {
      closed = true;
      pending = List.copyOf(waiters);
      waiters.clear();
    }
    pending.forEach(waiter -> waiter.promise().completeExceptionally(closedException()));
  }

  public synchronized boolean isClosed() {
    return closed;
  }

  private static CancellationException closedException() {
    return new CancellationException("this node no longer follows the swarm");
  }
}
