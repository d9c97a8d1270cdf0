package io.skep.orchestrator.deploy.draft;

import io.skep.audit.undo.References;
import io.skep.entity.deployment.StackChanges.NewNetwork;
import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.model.EntityKind;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Repairs a service's earlier spec that refers to removed networks, secrets or configs, by
 * substituting the current object of the same name. A network is re-created if there is none.
 */
final class ReferenceRepair {
  private final SwarmView view;
  private final PlanningHistory history;
  private final Supplier<String> newIds;
  private final Map<String, NewNetwork> networksToCreate = new LinkedHashMap<>();

  ReferenceRepair(SwarmView view, PlanningHistory history, Supplier<String> newIds) {
    this.view = view;
    this.history = history;
    this.newIds = newIds;
  }

  List<NewNetwork> networksToCreate() {
    return List.copyOf(networksToCreate.values());
  }

  /** Returns the repaired spec. Reports each object without a replacement to {@code missing}. */
  ServiceSpec repair(ServiceSpec spec, Consumer<String> missing) {
    return References.allExist(view, spec)
        ? spec
        : new References()
            .mapIds(
                spec,
                (kind, id, name) -> {
                  Optional<String> next = successorId(kind, id, name);
                  if (next.isEmpty()) {
                    missing.accept(kind + " " + name);
                  }
                  return next.orElse(id);
                });
  }

  private Optional<String> successorId(EntityKind kind, String id, String name) {
    if (!References.isGone(view, kind, id)) {
      return Optional.of(id);
    }
    return kind == EntityKind.NETWORK
        ? history.network(id).map(this::findOrCreateNetwork)
        : view.shared().named(kind, name);
  }

  private String findOrCreateNetwork(NetworkSpec spec) {
    String name = String.valueOf(spec.name());
    return view.shared()
        .named(EntityKind.NETWORK, name)
        .orElseGet(
            () ->
                networksToCreate
                    .computeIfAbsent(
                        name,
                        _ ->
                            new NewNetwork(
                                new SharedObject(EntityKind.NETWORK, newIds.get(), name), spec))
                    .object()
                    .id());
  }
}
