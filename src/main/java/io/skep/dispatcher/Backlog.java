package io.skep.dispatcher;

import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the events that the dispatcher (which sends nodes their tasks) has not processed yet, so
 * that a node gets one message for all that arrive while the dispatcher is busy. Thread-safe.
 */
final class Backlog implements ViewListener {
  /** How many events that concern no node may accumulate before the dispatcher is woken. */
  private static final int MAX_DEFERRED_EVENTS = 512;

  private final Runnable wakeUp;
  private List<LoggedEvent> events = new ArrayList<>();
  private @Nullable SwarmView view;
  private boolean hadNetworks = true;
  private boolean wakeUpSent;

  /** Events, and the swarm's state after the last of them. */
  record Batch(SwarmView view, List<LoggedEvent> events) {}

  /**
   * {@code wakeUp} runs when there are events to take, and then not again until {@link #takeAll}.
   */
  Backlog(Runnable wakeUp) {
    this.wakeUp = wakeUp;
  }

  @Override
  public synchronized void changed(SwarmView next, List<LoggedEvent> newEvents) {
    view = next;
    events.addAll(newEvents);
    boolean hasNetworks = NetworkFeed.isNeeded(next); // whether nodes need network state
    boolean canDefer =
        !hasNetworks
            && !hadNetworks
            && events.size() < MAX_DEFERRED_EVENTS
            && newEvents.stream().allMatch(event -> isOfServiceWithoutTasks(next, event));
    hadNetworks = hasNetworks;
    if (!wakeUpSent && !canDefer) {
      wakeUpSent = true;
      wakeUp.run();
    }
  }

  private static boolean isOfServiceWithoutTasks(SwarmView view, LoggedEvent event) {
    return event.kind() == EntityKind.SERVICE && view.tasksOf(new ServiceId(event.id())).isEmpty();
  }

  synchronized Optional<Batch> takeAll() {
    Optional<Batch> all = Optional.ofNullable(view).map(last -> new Batch(last, events));
    events = new ArrayList<>();
    view = null;
    wakeUpSent = false;
    return all;
  }
}
