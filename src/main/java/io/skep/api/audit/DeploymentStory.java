package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.entity.deployment.Deployment;
import io.skep.model.DeploymentId;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.deploy.Progress;
import io.skep.state.CanaryProgress;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** Adds to the explanation of a deployment what no event says: what it waits for now. */
final class DeploymentStory {
  private DeploymentStory() {}

  static void addTo(ObjectNode story, SwarmView view, DeploymentId id, Instant now, Limits limits) {
    Deployment deployment = view.shared().deployments().get(id).orElse(null);
    if (deployment == null) {
      return;
    }
    story.put("state", deployment.state().word().replace('_', ' '));
    List<Progress> busy =
        Progress.of(view, id, deployment, now, limits).stream().filter(Progress::isBusy).toList();
    story.put(
        "reason",
        busy.stream()
            .map(each -> each.step().name() + ": " + each.detail())
            .collect(Collectors.joining("; ")));
    for (Progress each : busy) {
      if (CanaryProgress.of(view, each.step().id()).filter(CanaryProgress::isReady).isPresent()) {
        story.withArrayProperty("next").add("skep promote " + each.step().name());
      }
    }
  }
}
