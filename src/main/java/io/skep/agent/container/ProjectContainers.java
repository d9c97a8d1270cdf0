package io.skep.agent.container;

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
public final class ProjectContainers {
  private static final int MAX_TRACKED_CONTAINERS = 2_000;

  private final Engine engine;
  private final Set<String> inProgress = ConcurrentHashMap.newKeySet();

  /** By container, the version of the last applied request: the log index of its causing event. */
  private final Map<String, Long> appliedVersions = new LinkedHashMap<>();

  public ProjectContainers(Engine engine) {
    this.engine = engine;
  }

  /** Applies a request unless a newer one was applied. Handles one at a time per container. */
  public AgentAnswer change(ChangeContainer request) {
    if (!inProgress.add(request.container())) {
      return new AgentAnswer.Unable("the container is stopping or starting");
    }
    try {
      if (appliedVersion(request.container()) < request.version()) {
        apply(request);
        recordApplied(request);
      }
      // ContainerChanged carries an error, empty on success. Unable is for temporary causes.
      return request.awaitsHealth()
              && engine.inspect(request.container()).stream()
                  .anyMatch(
                      it ->
                          it.phase() == ContainerView.Phase.RUNNING
                              && it.health() == ContainerView.Health.STARTING)
          ? new AgentAnswer.Unable("its health check has no result yet")
          : new AgentAnswer.ContainerChanged("");
    } catch (EngineException e) {
      return e.isTemporary()
          ? new AgentAnswer.Unable(e.message())
          : new AgentAnswer.ContainerChanged(e.message());
    } finally {
      inProgress.remove(request.container());
    }
  }

  private void apply(ChangeContainer request) {
    String id = request.container();
    if (engine.inspect(id).isEmpty() && !request.start()) {
      return;
    }
    if (request.stop()) {
      engine.stopWithConfiguredGrace(id);
    }
    engine.setRestartPolicy(id, request.restart());
    if (request.start()) {
      engine.start(id);
    }
  }

  private synchronized long appliedVersion(String container) {
    return appliedVersions.getOrDefault(container, 0L);
  }

  private synchronized void recordApplied(ChangeContainer request) {
    appliedVersions.put(request.container(), request.version());
    if (appliedVersions.size() > MAX_TRACKED_CONTAINERS) {
      appliedVersions.remove(appliedVersions.keySet().iterator().next());
    }
  }
}
