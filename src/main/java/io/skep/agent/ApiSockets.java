package io.skep.agent;

import io.skep.model.Principal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The daemon's API, as far as an agent needs it to give tasks sockets of their own. */
public interface ApiSockets {
  /** Returns the sockets that this host has now. */
  HostSockets host();

  /** Blocks until the API answers, so that its own sockets can be mounted. */
  void awaitServing() throws InterruptedException;

  /**
   * Serves the API at a path, to clients that all count as this task. Does nothing if it is served
   * there already.
   *
   * @param role limits their rights; null for all rights
   */
  void open(Path socket, Principal task, @Nullable String role) throws IOException;

  /** Puts these sockets in place of their predecessors in running containers, in the background. */
  void remount(Set<Path> sockets);

  /** Stops serving at a path; does nothing if it is not served. */
  void close(Path socket);
}
