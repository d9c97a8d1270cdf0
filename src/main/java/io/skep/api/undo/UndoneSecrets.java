package io.skep.api.undo;

import io.skep.access.Needs;
import io.skep.access.Rights;
import io.skep.audit.undo.UndoPlan;
import io.skep.model.spec.PayloadSpec;
import java.util.ArrayList;
import java.util.List;

/** A client may remove a secret with a driver that it cannot create again, or label as before. */
final class UndoneSecrets {
  private UndoneSecrets() {}

  /** Returns the plan with a conflict for each such step, so that none of the others is done. */
  static UndoPlan checked(UndoPlan plan, Rights rights) {
    List<String> conflicts = new ArrayList<>(plan.conflicts());
    for (UndoPlan.Step step : plan.steps()) {
      if (step.spec() instanceof PayloadSpec spec
          && !Needs.toChangeSecret(null, spec).stream().allMatch(rights::allow)) {
        conflicts.add("secret " + step.name() + " has a driver, and you lack privileged:secret");
      }
    }
    return new UndoPlan(plan.steps(), conflicts, plan.notes());
  }
}
