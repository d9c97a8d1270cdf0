package io.skep.agent.volume;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the containers in this host's Docker Engine that mount a cluster (CSI) volume. */
record VolumeUsers(Engine engine) {
  /** The default stop grace period, because the service's own is not known here. */
  private static final Duration STOP_GRACE_PERIOD = Duration.ofSeconds(10);

  /**
   * Returns a refusal if a container prevents the volume from being unmounted. Considers only the
   * containers of the tasks that {@code isAffected} selects.
   *
   * <p>Removes containers that were never started, because the engine may still process a start
   * request that seemed lost. If this host has rejoined under a new node ID, also stops the
   * containers of the old node that held the volume, because nothing else would.
   */
  Optional<AgentAnswer> checkRelease(
      AgentQuestion.UnmountVolume request, NodeId self, Predicate<TaskId> isAffected) {
    AgentAnswer refusal = null;
    for (ContainerView container : containersUsing(request.volume().id(), isAffected)) {
      String node = container.labels().getOrDefault(TaskLabels.NODE_ID, "");
      if (!container.wasStarted()) {
        engine.remove(container.id());
      } else if (node.equals(self.value())) {
        refusal = new AgentAnswer.Unable("a container still uses the volume");
      } else if (node.equals(request.holder().value())) { // The node that had the volume.
        engine.stop(container.id(), STOP_GRACE_PERIOD);
      } else {
        refusal =
            // The result of the unmount, with this error.
            new AgentAnswer.VolumeWork(
                "container %s of an earlier node of this host still uses it; stop that container"
                    .formatted(container.name()));
      }
    }
    return Optional.ofNullable(refusal);
  }

  private List<ContainerView> containersUsing(VolumeId volume, Predicate<TaskId> isAffected) {
    return engine.list(Collections.singletonMap(TaskLabels.CLUSTER_VOLUMES, null)).stream()
        .filter(
            each ->
                each.labels().getOrDefault(TaskLabels.CLUSTER_VOLUMES, "").contains(volume.value()))
        .filter(
            each ->
                isAffected.test(new TaskId(each.labels().getOrDefault(TaskLabels.TASK_ID, "none"))))
        .flatMap(each -> engine.inspect(each.id()).stream())
        .filter(each -> !each.wasStarted() || each.phase() == ContainerView.Phase.RUNNING)
        .toList();
  }
}
