package io.skep.daemon.swarm;

import io.skep.agent.host.ApiSockets;
import io.skep.agent.image.NodeImages;
import io.skep.api.http.ForwardedApi;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.diagnosis.conditions.BackupWatch;
import io.skep.external.registry.NodeLogins;
import io.skep.leader.Duties;
import io.skep.model.spec.node.NodeRole;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The components of the Skep daemon that a {@link SwarmNode} uses, and that outlive it.
 *
 * @param directory the swarm's data directory
 * @param leaderDependencies the daemon's services for the leader's control loops
 * @param logins this node's own registry credentials
 * @param onCertRenewed receives the role in this node's certificate after each renewal
 */
record NodeDependencies(
    DaemonOptions options,
    Path directory,
    InstantSource clock,
    ForwardedApi api, // serves the requests that other managers forward
    Duties.DaemonContext leaderDependencies,
    @Nullable ApiSockets sockets, // serves the API on sockets that are mounted into tasks
    NodeImages images, // tracks image use, for the cleanup of old images
    NodeLogins logins,
    BackupWatch backups, // detects when this host's backups stop succeeding
    Consumer<NodeRole> onCertRenewed) {

  /** The directory in which {@code skep migrate} keeps its data for a return to Docker Swarm. */
  Path migrationDirectory() {
    return directory.resolveSibling("migration");
  }
}
