package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.model.EntityKind;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/** The networks, secrets and configs that an earlier spec names, and that were removed since. */
final class GoneObjects {
  private GoneObjects() {}

  /** Returns them; a network has its id for a name. */
  static List<SharedObject> of(SwarmView view, ServiceSpec spec) {
    List<SharedObject> gone = new ArrayList<>();
    Function<EntityKind, BinaryOperator<String>> look =
        kind ->
            (id, name) -> {
              if (view.isGone(kind.persistenceId(id))) {
                gone.add(new SharedObject(kind, id, name));
              }
              return id;
            };
    var _ = spec.withPayloadIds(look.apply(EntityKind.SECRET), look.apply(EntityKind.CONFIG));
    Endpoints.networks(spec).stream()
        .map(each -> String.valueOf(each.target()))
        .filter(target -> Endpoints.idOf(target, view.shared()) == null)
        .forEach(target -> gone.add(new SharedObject(EntityKind.NETWORK, target, target)));
    return gone;
  }
}
