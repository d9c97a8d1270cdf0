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
 * Buffers the events that the dispatcher has not processed yet. Events accumulate while the
 * dispatcher is busy or waiting, so that a node gets one message for all of them. Thread-safe.
 */
final class Backlog implements ViewListener {
  /** How many events that concern no node may accumulate before the dispatcher is woken. */
  private static final int MOST_QUIET = 512;

  private final Runnable call;
  private List<LoggedEvent> events = new ArrayList<>();
  private @Nullable SwarmView view;
  private boolean hadNetworks = true;
  private boolean called;

  /** Events, and the view after the last of them. */
  record Part(SwarmView view, List<LoggedEvent> events) {}

  /**
   * Creates an empty backlog.
   *
   * @param call runs when there are events to take, and then not again until {@link #take}
   */
  Backlog(Runnable call) {
    this.call = call;
  }

  @Override
  public synchronized void changed(SwarmView next, List<LoggedEvent> more) {
    view = next;
    events.addAll(more);
    boolean hasNetworks = NetworkFeed.isNeeded(next);
    boolean isQuiet =
        !hasNetworks
            && !hadNetworks
            && events.size() < MOST_QUIET
            && more.stream().allMatch(event -> isOfIdleService(next, event));
    hadNetworks = hasNetworks;
    if (!called && !isQuiet) {
      called = true;
      call.run();
    }
  }

  private static boolean isOfIdleService(SwarmView view, LoggedEvent event) {
    return event.kind() == EntityKind.SERVICE && view.tasksOf(new ServiceId(event.id())).isEmpty();
  }

  /** Removes and returns all buffered events; empty if there are none. */
  synchronized Optional<Part> take() {
    Optional<Part> all = Optional.ofNullable(view).map(last -> new Part(last, events));
    events = new ArrayList<>();
    view = null;
    called = false;
    return all;
  }
}
