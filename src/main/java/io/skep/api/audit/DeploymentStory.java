package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.ImageStep;
import io.skep.model.DeploymentId;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.deploy.ImageSteps;
import io.skep.orchestrator.deploy.Progress;
import io.skep.state.CanaryProgress;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds to the explanation of a deployment what no event says: what it waits for now. */
final class DeploymentStory {
  private static final int MOST_NAMED = 8;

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
        Stream.concat(
                ImageSteps.open(deployment).stream()
                    .map(step -> step.words() + ": on its way" + nodes(view, step)),
                busy.stream().map(each -> each.step().name() + ": " + each.detail()))
            .collect(Collectors.joining("; ")));
    for (Progress each : busy) {
      if (CanaryProgress.of(view, each.step().id()).filter(CanaryProgress::isReady).isPresent()) {
        story.withArrayProperty("next").add("skep promote " + each.step().name());
      }
    }
  }

  private static String nodes(SwarmView view, ImageStep step) {
    return step.nodes().stream()
        .limit(MOST_NAMED)
        .map(new DisplayNames(view)::node)
        .collect(Collectors.joining(", ", step.nodes().isEmpty() ? "" : " to ", ""));
  }
}
