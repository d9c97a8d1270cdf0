package io.skep.agent.memory;

import io.skep.agent.engine.ContainerView.Phase;
import io.skep.model.spec.NodeNetwork;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** The networks that an in-memory engine has created for tasks. Guarded by the engine's lock. */
final class MemoryNetworks {
  private final Set<String> ids = new HashSet<>();

  void create(Collection<NodeNetwork> networks) {
    networks.forEach(each -> ids.add(each.id()));
  }

  /** Removes the unneeded networks that are not in use; returns whether all unneeded are gone. */
  boolean retainOnly(Set<String> neededIds, Collection<MemoryContainer> containers) {
    ids.removeIf(
        id -> !neededIds.contains(id) && containers.stream().noneMatch(it -> usesNetwork(it, id)));
    return neededIds.containsAll(ids);
  }

  private static boolean usesNetwork(MemoryContainer container, String network) {
    return container.phase != Phase.ENDED
        && container.request.nodeNetworks().stream().anyMatch(each -> each.id().equals(network));
  }

  Set<String> ids() {
    return Set.copyOf(ids);
  }
}
