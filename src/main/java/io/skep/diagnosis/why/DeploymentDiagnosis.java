package io.skep.diagnosis.why;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.ImageStep;
import io.skep.model.DeploymentId;
import io.skep.orchestrator.deploy.ImageSteps;
import io.skep.orchestrator.deploy.Progress;
import io.skep.state.CanaryProgress;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds to a {@code skep why} answer why a deployment failed or what it waits for. A deployment has
 * one step for each object that it changes; an image step copies an image to nodes. Canaries are an
 * update's first tasks, and {@code skep promote} continues the update after them.
 */
record DeploymentDiagnosis(WhyContext context) {
  private static final int MAX_NAMES = 8;

  // A deployment with an "operation" only stops, starts or restarts services, and has no files.
  Diagnosis of(Diagnosis base, DeploymentId id) {
    SwarmView view = context.view();
    Deployment deployment = view.shared().deployments().get(id).orElse(null);
    if (deployment == null) {
      return base;
    }
    List<Progress> awaitedServices =
        Progress.of(view, id, deployment, context.now(), context.limits()).stream()
            .filter(Progress::awaitsOwnTasks)
            .toList();
    String reason =
        Stream.of(
                Stream.ofNullable(deployment.failure())
                    .map(DeploymentEvent.DeploymentFailed::reason),
                deployment.finished().stream()
                    .filter(step -> deployment.spec().operation() != null && step.problem() != null)
                    .map(step -> step.object() + ": " + step.problem()),
                ImageSteps.pending(deployment).stream()
                    .map(step -> step.stepName() + ": on its way" + nodeList(step)),
                awaitedServices.stream().map(each -> each.step().name() + ": " + each.detail()))
            .flatMap(part -> part)
            .collect(Collectors.joining("; "));
    return base.withSummary(deployment.state().apiName().replace('_', ' '), reason)
        .withCommands(nextCommands(id, deployment, awaitedServices));
  }

  private List<String> nextCommands(
      DeploymentId id, Deployment deployment, List<Progress> awaitedServices) {
    if (deployment.state() == DeploymentState.SUCCEEDED) {
      return List.of();
    }
    String show = "skep deployment show " + DisplayNames.shortId(id.value());
    if (deployment.state().hasEnded() && deployment.spec().operation() != null) {
      return List.of(show);
    }
    if (deployment.state().hasEnded()) {
      return List.of(
          show,
          "skep deploy "
              + ShellWords.quoted(deployment.spec().stack())
              + "  # with its files and options, once the cause is fixed");
    }
    List<String> promotions =
        awaitedServices.stream()
            .filter(
                each ->
                    CanaryProgress.of(context.view(), each.step().id())
                        .filter(CanaryProgress::isReady)
                        .isPresent())
            .map(each -> "skep promote " + each.step().name())
            .toList();
    return promotions.isEmpty() ? List.of(watchCommand(id)) : promotions;
  }

  static String watchCommand(DeploymentId id) {
    return "skep deployment watch " + DisplayNames.shortId(id.value());
  }

  private String nodeList(ImageStep step) {
    return step.nodes().stream()
        .limit(MAX_NAMES)
        .map(new DisplayNames(context.view())::node)
        .collect(Collectors.joining(", ", step.nodes().isEmpty() ? "" : " to ", ""));
  }
}
