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

/** Adds to a {@code skep why} answer why a deployment failed or what it waits for. */
record DeploymentStory(Inquiry inquiry) {
  private static final int MOST_NAMED = 8;

  Story of(Story events, DeploymentId id) {
    SwarmView view = inquiry.view();
    Deployment deployment = view.shared().deployments().get(id).orElse(null);
    if (deployment == null) {
      return events;
    }
    List<Progress> busy =
        Progress.of(view, id, deployment, inquiry.now(), inquiry.limits()).stream()
            .filter(Progress::isBusy)
            .toList();
    String reason =
        Stream.of(
                Stream.ofNullable(deployment.failure())
                    .map(DeploymentEvent.DeploymentFailed::reason),
                deployment.finished().stream()
                    .filter(step -> deployment.spec().operation() != null && step.problem() != null)
                    .map(step -> step.object() + ": " + step.problem()),
                ImageSteps.open(deployment).stream()
                    .map(step -> step.words() + ": on its way" + nodes(step)),
                busy.stream().map(each -> each.step().name() + ": " + each.detail()))
            .flatMap(part -> part)
            .collect(Collectors.joining("; "));
    return events
        .saying(deployment.state().word().replace('_', ' '), reason)
        .advising(next(id, deployment, busy));
  }

  private List<String> next(DeploymentId id, Deployment deployment, List<Progress> busy) {
    if (deployment.state() == DeploymentState.SUCCEEDED) {
      return List.of();
    }
    String show = "skep deployment show " + DisplayNames.brief(id.value());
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
        busy.stream()
            .filter(
                each ->
                    CanaryProgress.of(inquiry.view(), each.step().id())
                        .filter(CanaryProgress::isReady)
                        .isPresent())
            .map(each -> "skep promote " + each.step().name())
            .toList();
    return promotions.isEmpty() ? List.of(watch(id)) : promotions;
  }

  static String watch(DeploymentId id) {
    return "skep deployment watch " + DisplayNames.brief(id.value());
  }

  private String nodes(ImageStep step) {
    return step.nodes().stream()
        .limit(MOST_NAMED)
        .map(new DisplayNames(inquiry.view())::node)
        .collect(Collectors.joining(", ", step.nodes().isEmpty() ? "" : " to ", ""));
  }
}
