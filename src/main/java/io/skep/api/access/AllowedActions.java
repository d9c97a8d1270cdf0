package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.ReferenceResolver;
import io.skep.access.RequiredActions;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.http.ApiException;
import io.skep.model.Immutable;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Lists what a client may do to a service, so that the dashboard can hide other actions. */
public final class AllowedActions {
  private AllowedActions() {}

  /** Returns a subset of scale, update, logs, exec and history, given the swarm's state. */
  public static List<String> of(SwarmView view, ServiceSpec spec, Rights rights) {
    Map<String, String> labels = Immutable.sortedOrEmpty(spec.labels());
    Predicate<Verb> may = verb -> rights.allows(new Action(verb, Kind.SERVICE, labels));
    ReferenceResolver references = new ViewReferences(view, rights);
    TaskSpec task = spec.taskTemplate();
    List<String> allowed = new ArrayList<>();
    if (may.test(Verb.UPDATE)) {
      allowed.add("scale");
      if (allowsAll(rights, () -> RequiredActions.toDeploy(null, spec, references))) {
        allowed.add("update");
      }
    }
    if (may.test(Verb.LOGS)) {
      allowed.add("logs");
    }
    if (task != null
        && may.test(Verb.EXEC)
        // false: not a privileged exec
        && allowsAll(rights, () -> RequiredActions.toExec(spec, task, labels, false, references))) {
      allowed.add("exec");
    }
    // Whoever may read a service may read its history.
    allowed.add("history");
    return allowed;
  }

  private static boolean allowsAll(Rights rights, Supplier<List<Action>> requiredActions) {
    try {
      return requiredActions.get().stream().allMatch(rights::allows);
    } catch (ApiException missingReference) {
      return false;
    }
  }
}
