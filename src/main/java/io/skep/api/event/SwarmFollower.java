package io.skep.api.event;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.QueueOfferResult;
import org.jspecify.annotations.Nullable;

/**
 * Puts the logged events of the current swarm into a queue, for {@code docker events}. If the Skep
 * daemon joins another swarm, that swarm's whole log follows, and then its new events. The view is
 * the swarm's state, built from the log. An overflow ends the queue with an error.
 */
final class SwarmFollower {
  private final SwarmLifecycle lifecycle;
  private final BoundedSourceQueue<QueuedEvent> queue;
  private final Consumer<ActiveSwarm> swarmListener = this::switchTo;
  private @Nullable Subscription subscription;
  private boolean stopped;

  SwarmFollower(SwarmLifecycle lifecycle, BoundedSourceQueue<QueuedEvent> queue) {
    this.lifecycle = lifecycle;
    this.queue = queue;
  }

  /** A logged event, which is converted to an API event only when it is dequeued. */
  record QueuedEvent(ApiEventConverter converter, LoggedEvent logged) {
    Optional<SwarmEvent> event() {
      return converter.next(logged);
    }
  }

  /** The swarm at the start; events after this index go into the queue. */
  record Start(ActiveSwarm swarm, long index) {}

  private record Subscription(LiveView view, ViewListener listener) {}

  /** Starts to follow the current swarm; empty if there is none. */
  synchronized Optional<Start> start() {
    lifecycle.addListener(swarmListener);
    return lifecycle
        .activeSwarm()
        .map(swarm -> new Start(swarm, follow(swarm, ApiEventConverter::new).index()));
  }

  /** Queues the new swarm's log, which is short, under the lock, so that newer events follow it. */
  private synchronized void switchTo(ActiveSwarm swarm) {
    if (stopped || (subscription != null && subscription.view().equals(swarm.view()))) {
      return;
    }
    unfollow();
    ApiEventConverter converter = new ApiEventConverter(SwarmView.empty());
    SwarmView start = follow(swarm, ignored -> converter);
    LoggedSwarmEvents.readLog(swarm, 0, start.index()).forEach(event -> offer(converter, event));
  }

  private SwarmView follow(ActiveSwarm swarm, Function<SwarmView, ApiEventConverter> newConverter) {
    QueueingListener listener = new QueueingListener();
    SwarmView start = swarm.view().addListener(listener);
    listener.converter = newConverter.apply(start);
    subscription = new Subscription(swarm.view(), listener);
    return start;
  }

  /** Queues new events. Takes the follower's lock, so that the converter is set beforehand. */
  private final class QueueingListener implements ViewListener {
    private @Nullable ApiEventConverter converter;

    @Override
    public void changed(SwarmView view, List<LoggedEvent> events) {
      synchronized (SwarmFollower.this) {
        ApiEventConverter current = converter;
        if (current != null && !stopped) {
          events.forEach(event -> offer(current, event));
        }
      }
    }
  }

  private void offer(ApiEventConverter converter, LoggedEvent event) {
    if (Objects.equals(
        queue.offer(new QueuedEvent(converter, event)), QueueOfferResult.dropped())) {
      queue.fail(
          new IllegalStateException(
              "the client is more than " + LoggedSwarmEvents.QUEUE_CAPACITY + " events behind"));
    }
  }

  synchronized void stop() {
    stopped = true;
    lifecycle.removeListener(swarmListener);
    unfollow();
  }

  private void unfollow() {
    if (subscription != null) {
      subscription.view().removeListener(subscription.listener());
      subscription = null;
    }
  }
}
