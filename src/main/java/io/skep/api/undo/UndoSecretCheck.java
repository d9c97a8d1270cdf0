package io.skep.api.undo;

import io.skep.access.RequiredActions;
import io.skep.access.Rights;
import io.skep.audit.undo.UndoPlan;
import io.skep.model.spec.PayloadSpec;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the client may carry out the undo steps for secrets that have a driver. Re-creating
 * or relabelling such a secret needs {@code privileged:secret}, though removing it did not.
 */
final class UndoSecretCheck {
  private UndoSecretCheck() {}

  /** Adds a conflict for each forbidden step, so that the client runs no part of the plan. */
  static UndoPlan withConflicts(UndoPlan plan, Rights rights) {
    List<String> conflicts = new ArrayList<>(plan.conflicts());
    for (UndoPlan.Step step : plan.steps()) {
      if (step.spec() instanceof PayloadSpec spec
          && !RequiredActions.toChangeSecret(null, spec).stream().allMatch(rights::allows)) {
        conflicts.add("secret " + step.name() + " has a driver, and you lack privileged:secret");
      }
    }
    return new UndoPlan(plan.steps(), conflicts, plan.notes());
  }
}
