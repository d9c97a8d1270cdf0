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
 * Answers the API's reads from a piece of the archive, on a socket that only this user can reach.
 * It needs the daemon's code, so it is found as a service.
 */
public interface ArchiveServer extends AutoCloseable {
  /**
   * What is served.
   *
   * @param index the last event of the swarm as it is shown
   */
  record Served(Path socket, long index) {
    /** Returns its address for clients. */
    public Endpoint endpoint() {
      Map<String, String> environment = new HashMap<>(System.getenv());
      environment.keySet().removeIf(name -> name.matches("DOCKER_(TLS|CERT).*|SKEP_TOKEN.*"));
      return Endpoint.at("unix://" + socket, environment);
    }
  }

  /** Returns a server that serves nothing yet. */
  static ArchiveServer load() {
    try {
      return ServiceLoader.load(ArchiveServer.class).findFirst().orElseThrow();
    } catch (ServiceConfigurationError | NoSuchElementException | LinkageError e) {
      throw new CommandFailed(
          "this package cannot read an archive (expected: the one for nodes, on any Linux host)");
    }
  }

  /**
   * Serves the swarm as it was at a moment, in place of what was served before.
   *
   * @param moment the index of an event in the piece, or a time in the form of RFC 3339
   * @throws CommandFailed with the name of the piece, if it is missing or damaged
   */
  Served serve(Archive archive, Piece piece, String moment);

  @Override
  void close();
}
