package io.skep.migration;

import java.util.List;
import java.util.Set;

/** How much of a Docker Swarm an import into Skep copies. */
public sealed interface ImportScope {

  /**
   * The old swarm keeps running, so by default only services that can run in both are copied.
   *
   * @param named the services to copy; empty for the default selection
   * @param detachedVolumes the cluster volumes that the user declares to be attached to no node
   */
  record HostByHost(Set<String> named, Set<String> detachedVolumes) implements ImportScope {}

  /** The old swarm has stopped all tasks. The paths are mounts assumed to be on shared storage. */
  record WholeSwarm(List<String> sharedPaths) implements ImportScope {}
}
