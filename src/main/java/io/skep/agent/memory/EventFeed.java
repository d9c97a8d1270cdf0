package io.skep.agent.memory;

import io.skep.agent.engine.EngineEvent;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineWatcher;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingQueue;

/** Queues an in-memory engine's events for each watcher. An empty element disconnects it. */
final class EventFeed {
  private final Set<LinkedBlockingQueue<Optional<EngineEvent>>> watchers =
      new CopyOnWriteArraySet<>();

  void publish(EngineEvent event) {
    watchers.forEach(queue -> queue.add(Optional.of(event)));
  }

  void disconnectAll() {
    watchers.forEach(queue -> queue.add(Optional.empty()));
  }

  LinkedBlockingQueue<Optional<EngineEvent>> subscribe() {
    LinkedBlockingQueue<Optional<EngineEvent>> events = new LinkedBlockingQueue<>();
    watchers.add(events);
    return events;
  }

  /** Passes events to the watcher until the connection breaks, and then throws. */
  void deliver(LinkedBlockingQueue<Optional<EngineEvent>> events, EngineWatcher watcher) {
    try {
      watcher.connected();
      Optional<EngineEvent> event = events.take();
      while (event.isPresent()) {
        watcher.event(event.get());
        event = events.take();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      watchers.remove(events);
    }
    throw EngineException.unavailable("the events end");
  }
}
