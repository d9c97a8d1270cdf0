package io.skep.migration;

import java.util.List;
import java.util.Set;

/** How much of a swarm an import copies. */
public sealed interface ImportScope {

  /**
   * The old swarm goes on, so only what can run in both swarms is copied unasked.
   *
   * @param named the services to copy; empty for the usual ones
   * @param detached the cluster volumes that the user knows to be attached to no node
   */
  record HostByHost(Set<String> named, Set<String> detached) implements ImportScope {}

  /**
   * The old swarm has stopped all its tasks.
   *
   * @param sharedPaths the mount points of file systems that all hosts are taken to share
   */
  record WholeSwarm(List<String> sharedPaths) implements ImportScope {}
}
