package io.skep.agent.container;

import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.FormerNodes;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.protocol.AssignedTask;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds running containers that a task must wait for, so that its volumes have a single writer, and
 * stops the containers that former nodes have left on this host. Thread-safe.
 *
 * <p>A former node has no Skep daemon on this host, and is known to have belonged to this swarm:
 * either a restored backup lists it, or one of its containers has the ID of one of the swarm's
 * services. Matching names are no proof. Its containers are stopped but not removed, because their
 * files may be newer than the backup.
 */
public final class EarlierContainers {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierContainers.class);

  private final NodeId node;
  private final Engine engine;
  private final EngineCalls calls;
  private final Duration callTimeout;
  private final Predicate<String> hasLiveDaemon;

  /** The tasks that the managers want to run here, by ID. */
  private final Map<String, AssignedTask> desiredTasks = new ConcurrentHashMap<>();

  /** The last error from stopping a task's container. */
  private final Map<String, String> stopErrorByTask = new ConcurrentHashMap<>();

  private final Set<String> stopping = ConcurrentHashMap.newKeySet();
  private final Set<String> formerNodes = ConcurrentHashMap.newKeySet();
  private volatile FormerNodes fromBackup = FormerNodes.NONE;

  public EarlierContainers(
      NodeId node,
      Engine engine,
      EngineCalls calls,
      Duration callTimeout,
      Predicate<String> hasLiveDaemon) {
    this.node = node;
    this.engine = engine;
    this.calls = calls;
    this.callTimeout = callTimeout;
    this.hasLiveDaemon = hasLiveDaemon;
  }

  public void setRestoredNodes(FormerNodes former) {
    fromBackup = former;
  }

  public void onAssigned(AssignedTask task) {
    if (!task.desired().isWanted()) {
      desiredTasks.remove(task.id().value());
    } else {
      desiredTasks.put(task.id().value(), task);
    }
  }

  public void recordStopError(TaskId task, String error) {
    stopErrorByTask.put(task.value(), error);
  }

  public void forget(TaskId task) {
    desiredTasks.remove(task.value());
    stopErrorByTask.remove(task.value());
  }

  /** Returns why the task's container must not start yet; empty if it may. Blocks. */
  public Optional<String> waitReason(AssignedTask task) {
    if (!SingleWriterRule.appliesTo(task)) {
      return Optional.empty();
    }
    List<ContainerSummary> containers = listTaskContainers();
    return new SingleWriterRule(desiredTasks::containsKey, stopLeftovers(containers))
        .findBlocker(task, containers)
        .filter(_ -> engine.inspect(task.name()).filter(ContainerView::wasStarted).isEmpty())
        .map(
            found -> {
              String error = stopErrorByTask.get(found.container().label(TaskLabels.TASK_ID));
              return found.message() + (error == null ? "" : ": " + error);
            });
  }

  /** Starts to stop the containers of former nodes, and returns the IDs of those nodes. Blocks. */
  public Set<String> stopLeftovers() {
    return stopLeftovers(listTaskContainers());
  }

  /** Lists task containers. Checks the name too, because docker commit copies labels to images. */
  private List<ContainerSummary> listTaskContainers() {
    return engine.list(Collections.singletonMap(TaskLabels.TASK_ID, null)).stream()
        .filter(each -> each.name().equals(each.label(TaskLabels.TASK_NAME)))
        .toList();
  }

  private Set<String> stopLeftovers(List<ContainerSummary> containers) {
    List<ContainerSummary> others =
        containers.stream().filter(each -> !nodeIdOf(each).equals(node.value())).toList();
    if (others.isEmpty()) {
      return Set.of();
    }
    Map<String, Duration> gracePeriods = gracePeriods();
    Set<String> former =
        others.stream()
            .filter(
                each ->
                    fromBackup.nodes().contains(nodeIdOf(each))
                        || formerNodes.contains(nodeIdOf(each))
                        || gracePeriods.containsKey(each.label(TaskLabels.SERVICE_ID)))
            .map(EarlierContainers::nodeIdOf)
            .distinct()
            .filter(hasLiveDaemon.negate())
            .collect(Collectors.toSet());
    formerNodes.addAll(former);
    SingleWriterRule rule = new SingleWriterRule(desiredTasks::containsKey, former);
    for (ContainerSummary each : others) {
      if (each.running() && rule.isLeftOver(each) && stopping.add(each.id())) {
        Duration grace =
            gracePeriods.getOrDefault(
                each.label(TaskLabels.SERVICE_ID), TaskWork.DEFAULT_STOP_GRACE);
        var _ = calls.runSlowCall(grace.plus(callTimeout), () -> stop(each, grace));
      }
    }
    return former;
  }

  /** Returns the stop grace period of each service known to belong to this swarm, by service ID. */
  private Map<String, Duration> gracePeriods() {
    Map<String, Duration> gracePeriods = new HashMap<>();
    fromBackup
        .services()
        .forEach(
            (id, nanos) ->
                gracePeriods.put(
                    id, nanos == 0 ? TaskWork.DEFAULT_STOP_GRACE : Duration.ofNanos(nanos)));
    desiredTasks.values().stream()
        .filter(task -> !OneOffNames.isOneOff(task.serviceId()))
        .forEach(
            task -> gracePeriods.put(task.serviceId().value(), TaskWork.stopGracePeriod(task)));
    return gracePeriods;
  }

  private boolean stop(ContainerSummary container, Duration grace) {
    String task = container.label(TaskLabels.TASK_ID);
    String name = container.label(TaskLabels.TASK_NAME);
    try {
      engine.stop(container.id(), grace);
      stopErrorByTask.remove(task);
      LOG.info(
          "stopped container {}, which node {} has left on this host", name, nodeIdOf(container));
      return true;
    } catch (EngineException e) {
      if (stopErrorByTask.put(task, e.message()) == null) {
        LOG.warn("cannot stop container {} of node {}: {}", name, nodeIdOf(container), e.message());
      }
      return false;
    } finally {
      stopping.remove(container.id());
    }
  }

  private static String nodeIdOf(ContainerSummary container) {
    return container.label(TaskLabels.NODE_ID);
  }
}
