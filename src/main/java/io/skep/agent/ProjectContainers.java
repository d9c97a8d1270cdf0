package io.skep.agent;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion.ChangeContainer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stops the containers of a Docker Compose project when a deployment replaces them with services,
 * and starts them again, as the leader requests. Thread-safe; blocks.
 */
final class ProjectContainers {
  private static final int MOST_REMEMBERED = 2_000;

  private final Engine engine;
  private final Set<String> busy = ConcurrentHashMap.newKeySet();

  /** The version of the last request that was applied, by container. */
  private final Map<String, Long> obeyed = new LinkedHashMap<>();

  ProjectContainers(Engine engine) {
    this.engine = engine;
  }

  /** Applies a request unless a newer one was applied. Handles one at a time per container. */
  AgentAnswer change(ChangeContainer order) {
    if (!busy.add(order.container())) {
      return new AgentAnswer.Unable("the container is stopping or starting");
    }
    try {
      if (last(order.container()) < order.version()) {
        carryOut(order);
        remember(order);
      }
      return order.awaitsHealth()
              && engine.inspect(order.container()).stream()
                  .anyMatch(
                      it ->
                          it.phase() == ContainerView.Phase.RUNNING
                              && it.health() == ContainerView.Health.STARTING)
          ? new AgentAnswer.Unable("its health check has no result yet")
          : new AgentAnswer.ContainerChanged("");
    } catch (EngineException e) {
      return e.isTemporary()
          ? new AgentAnswer.Unable(e.words())
          : new AgentAnswer.ContainerChanged(e.words());
    } finally {
      busy.remove(order.container());
    }
  }

  private void carryOut(ChangeContainer order) {
    String id = order.container();
    if (engine.inspect(id).isEmpty() && !order.start()) {
      return;
    }
    if (order.stop()) {
      engine.stopInItsOwnTime(id);
    }
    engine.setRestartPolicy(id, order.restart());
    if (order.start()) {
      engine.start(id);
    }
  }

  private synchronized long last(String container) {
    return obeyed.getOrDefault(container, 0L);
  }

  private synchronized void remember(ChangeContainer order) {
    obeyed.put(order.container(), order.version());
    if (obeyed.size() > MOST_REMEMBERED) {
      obeyed.remove(obeyed.keySet().iterator().next());
    }
  }
}
