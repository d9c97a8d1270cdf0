package io.skep.audit.history;

import io.skep.entity.deployment.ContainerStep;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.deployment.DeploymentEvent.DeploymentAbandoned;
import io.skep.entity.deployment.DeploymentEvent.DeploymentEnded;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.Operation;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Summarizes, for users, the events of deployments (changes of a whole stack). */
public final class DeploymentSummary {
  private DeploymentSummary() {}

  /** Returns the stack's name with the deployment's notes, such as {@code shop, commit 4f2a}. */
  public static String title(DeploymentSpec spec) {
    return spec.stack()
        + notes(spec).stream().map(note -> ", " + note).collect(Collectors.joining());
  }

  private static List<String> notes(DeploymentSpec spec) {
    DeploymentId undone = spec.undoes();
    Operation operation = spec.operation(); // set if there are no files, as for a restart
    return Stream.of(
            operation == null ? "" : "to " + operation.apiName(),
            spec.message().isEmpty() ? "" : '"' + spec.message() + '"',
            spec.commit().isEmpty() ? "" : "commit " + spec.commit(),
            undone == null ? "" : "to undo " + DisplayNames.shortId(undone.value()))
        .filter(note -> !note.isEmpty())
        .toList();
  }

  static EventSummary of(String actor, SwarmView viewAfter, String id, DeploymentEvent event) {
    String subject =
        "deployment %s (%s)"
            .formatted(
                viewAfter.shared().nameOf(EntityKind.DEPLOYMENT, id).orElse(""),
                DisplayNames.shortId(id));
    return switch (event) {
      case DeploymentStarted it -> new EventSummary(actor, subject, "started", startDetail(it));
      case StepFinished it
          when it.problem() == null && it.object().startsWith(ContainerStep.STEP_NAME_PREFIX) ->
          new EventSummary(
              actor, subject, "", it.object() + containerStepOutcome(viewAfter, id, it));
      case StepFinished it ->
          new EventSummary(
              actor,
              subject,
              "",
              it.object()
                  + (it.problem() != null
                      ? " is abandoned: " + it.problem()
                      : it.back() ? " is rolled back" : " is done"));
      case DeploymentFailed it -> new EventSummary(actor, subject, "", "failed: " + it.reason());
      case DeploymentAbandoned _ ->
          new EventSummary(actor, subject, "stopped", "without a rollback");
      case DeploymentEnded it ->
          new EventSummary(
              actor, subject, "", "ended: " + it.outcome().apiName().replace('_', ' '));
    };
  }

  /** Describes a step that stops or starts a Compose container which a service replaces. */
  private static String containerStepOutcome(SwarmView viewAfter, String id, StepFinished step) {
    return viewAfter
        .shared()
        .deployments()
        .get(new DeploymentId(id))
        // A deployment without stops starts containers; a rollback step (back) does the reverse.
        .map(it -> it.changes().stops().isEmpty() == step.back() ? " is stopped" : " is as before")
        .orElse(" is done");
  }

  private static String startDetail(DeploymentStarted started) {
    return Stream.of(
            notes(started.spec()).stream(),
            started.changes().volumes().stream()
                .map(each -> "create " + each.object().kindAndName()),
            started.changes().stops().stream().map(each -> "stop " + each.stepName()),
            started.changes().services().stream()
                .filter(ServiceStep::changesService)
                .map(step -> step.action().apiName() + " " + step.name()),
            started.changes().starts().stream().map(each -> "start " + each.stepName()))
        .flatMap(part -> part)
        .collect(Collectors.joining(", "));
  }

  /** Names the deployment that has caused an event; empty if none has. */
  static String causingDeployment(Meta meta) {
    return DeploymentCause.of(meta.cause())
        .map(cause -> "deployment " + DisplayNames.shortId(cause.id().value()))
        .orElse("");
  }
}
