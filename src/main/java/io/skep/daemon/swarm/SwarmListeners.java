package io.skep.daemon.swarm;

import io.skep.api.gate.ActiveSwarm;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Listeners that are notified of each swarm that this daemon becomes a manager of. */
final class SwarmListeners {
  private final List<Consumer<ActiveSwarm>> listeners = new CopyOnWriteArrayList<>();

  void add(Consumer<ActiveSwarm> listener) {
    listeners.add(listener);
  }

  void remove(Consumer<ActiveSwarm> listener) {
    listeners.remove(listener);
  }

  void notifyIfManager(SwarmNode node) {
    node.activeSwarm().ifPresent(swarm -> listeners.forEach(each -> each.accept(swarm)));
  }
}
