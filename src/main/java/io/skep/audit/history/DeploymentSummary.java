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
  public static String purpose(DeploymentSpec spec) {
    return spec.stack()
        + notes(spec).stream().map(note -> ", " + note).collect(Collectors.joining());
  }

  private static List<String> notes(DeploymentSpec spec) {
    DeploymentId undone = spec.undoes();
    Operation operation = spec.operation();
    return Stream.of(
            operation == null ? "" : "to " + operation.word(),
            spec.message().isEmpty() ? "" : '"' + spec.message() + '"',
            spec.commit().isEmpty() ? "" : "commit " + spec.commit(),
            undone == null ? "" : "to undo " + DisplayNames.brief(undone.value()))
        .filter(note -> !note.isEmpty())
        .toList();
  }

  static EventSummary of(String by, SwarmView after, String id, DeploymentEvent event) {
    String subject =
        "deployment %s (%s)"
            .formatted(
                after.shared().nameOf(EntityKind.DEPLOYMENT, id).orElse(""),
                DisplayNames.brief(id));
    return switch (event) {
      case DeploymentStarted it -> new EventSummary(by, subject, "started", started(it));
      case StepFinished it
          when it.problem() == null && it.object().startsWith(ContainerStep.KIND) ->
          new EventSummary(by, subject, "", it.object() + outcome(after, id, it));
      case StepFinished it ->
          new EventSummary(
              by,
              subject,
              "",
              it.object()
                  + (it.problem() != null
                      ? " is given up: " + it.problem()
                      : it.back() ? " is rolled back" : " is done"));
      case DeploymentFailed it -> new EventSummary(by, subject, "", "failed: " + it.reason());
      case DeploymentAbandoned _ -> new EventSummary(by, subject, "stopped", "without a rollback");
      case DeploymentEnded it ->
          new EventSummary(by, subject, "", "ended: " + it.outcome().word().replace('_', ' '));
    };
  }

  private static String outcome(SwarmView after, String id, StepFinished step) {
    return after
        .shared()
        .deployments()
        .get(new DeploymentId(id))
        .map(it -> it.changes().stops().isEmpty() == step.back() ? " is stopped" : " is as before")
        .orElse(" is done");
  }

  private static String started(DeploymentStarted started) {
    return Stream.of(
            notes(started.spec()).stream(),
            started.changes().volumes().stream().map(each -> "create " + each.object().words()),
            started.changes().stops().stream().map(each -> "stop " + each.words()),
            started.changes().services().stream()
                .filter(ServiceStep::changes)
                .map(step -> step.action().word() + " " + step.name()),
            started.changes().starts().stream().map(each -> "start " + each.words()))
        .flatMap(part -> part)
        .collect(Collectors.joining(", "));
  }

  /** Names the deployment that has caused an event; empty if none has. */
  static String behind(Meta meta) {
    return DeploymentCause.of(meta.cause())
        .map(cause -> "deployment " + DisplayNames.brief(cause.id().value()))
        .orElse("");
  }
}
