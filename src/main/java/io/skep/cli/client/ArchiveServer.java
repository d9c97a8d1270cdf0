package io.skep.cli.client;

import io.skep.audit.archive.Archive;
import io.skep.audit.archive.Piece;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * Serves the read-only API from a piece (one file) of the event archive, on a socket that only this
 * user can reach. It is loaded with {@link ServiceLoader}, because it needs the daemon's code,
 * which the client-only package does not include.
 */
public interface ArchiveServer extends AutoCloseable {
  /** The socket that serves the state after the event with this index. */
  record Served(Path socket, long index) {
    /** Returns the endpoint for clients, without the user's TLS settings and token. */
    public Endpoint endpoint() {
      Map<String, String> environment = new HashMap<>(System.getenv());
      environment.keySet().removeIf(name -> name.matches("DOCKER_(TLS|CERT).*|SKEP_TOKEN.*"));
      return Endpoint.at("unix://" + socket, environment);
    }
  }

  /** Returns an idle server; throws {@link CommandFailed} in the client-only package. */
  static ArchiveServer load() {
    try {
      return ServiceLoader.load(ArchiveServer.class).findFirst().orElseThrow();
    } catch (ServiceConfigurationError | NoSuchElementException | LinkageError e) {
      throw new CommandFailed(
          "this package cannot read an archive (expected: the one for nodes, on any Linux host)");
    }
  }

  /**
   * Serves the swarm's state at a moment (an event index or an RFC 3339 time), replacing the state
   * served before. Throws {@link CommandFailed}, naming the piece, if it is missing or damaged.
   */
  Served serve(Archive archive, Piece piece, String moment);

  @Override
  void close();
}
