package io.skep.api.undo;

import io.skep.audit.undo.UndoPlan;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.orchestrator.deploy.draft.SecondWriterCheck;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether an undo would make a service write to the storage of another running service, by
 * the same rule as for deployments ({@link SecondWriterCheck}).
 */
final class UndoWriterCheck {
  private UndoWriterCheck() {}

  /** Adds conflicts and notes to the plan. The view has only the services the client may read. */
  static UndoPlan withSecondWriters(UndoPlan plan, SwarmView readable) {
    List<String> conflicts = new ArrayList<>(plan.conflicts());
    List<String> notes = new ArrayList<>(plan.notes());
    List<ServiceStep> steps =
        plan.steps().stream()
            .filter(step -> step.kind() == EntityKind.SERVICE)
            .map(step -> toServiceStep(step, readable))
            .toList();
    new SecondWriterCheck(steps, notes, conflicts).check(readable, ""); // no stack name
    return new UndoPlan(plan.steps(), conflicts, notes);
  }

  /** Converts to a deployment's step, without the logins, revisions and dependencies. */
  private static ServiceStep toServiceStep(UndoPlan.Step step, SwarmView view) {
    ServiceId id = new ServiceId(step.id());
    return new ServiceStep(
        id,
        step.name(),
        ServiceStep.Action.valueOf(step.action().name()),
        view.service(id).map(it -> new Version(it.value().spec(), null, 0)).orElse(null),
        step.spec() instanceof ServiceSpec spec ? new Version(spec, null, 0) : null,
        List.of(),
        null);
  }
}
