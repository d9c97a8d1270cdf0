package io.skep.agent.host;

import io.skep.model.Principal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets the agent serve the Skep daemon's API on Unix sockets, each mounted into one task. */
public interface ApiSockets {
  /** Returns the current paths of the Docker Engine's and Skep's sockets on this host. */
  HostSockets hostSockets();

  /** Blocks until the API is being served, so that the daemon's own sockets can be mounted. */
  void awaitServing() throws InterruptedException;

  /**
   * Serves the API at a path, unless it is served already. All clients there count as the given
   * task, with the permissions of {@code role}, or all permissions if that is null.
   */
  void open(Path socket, Principal task, @Nullable String role) throws IOException;

  /** Mounts reopened sockets over the stale ones in running containers, in the background. */
  void remount(Set<Path> sockets);

  /** Stops serving at a path; does nothing if it is not served. */
  void close(Path socket);
}
