package io.skep.agent.memory;

import io.skep.agent.engine.ContainerView.Phase;
import io.skep.model.spec.NodeNetwork;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** The networks that an in-memory engine has created for tasks. Guarded by the engine's lock. */
final class MemoryNetworks {
  private final Set<String> ids = new HashSet<>();

  void make(Collection<NodeNetwork> wanted) {
    wanted.forEach(each -> ids.add(each.id()));
  }

  /** Removes the unneeded networks that are not in use; returns whether all unneeded are gone. */
  boolean keep(Set<String> wanted, Collection<MemoryContainer> containers) {
    ids.removeIf(id -> !wanted.contains(id) && containers.stream().noneMatch(it -> isIn(it, id)));
    return wanted.containsAll(ids);
  }

  private static boolean isIn(MemoryContainer container, String network) {
    return container.phase != Phase.ENDED
        && container.request.made().stream().anyMatch(each -> each.id().equals(network));
  }

  Set<String> ids() {
    return Set.copyOf(ids);
  }
}
