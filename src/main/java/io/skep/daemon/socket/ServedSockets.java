package io.skep.daemon.socket;

import io.skep.api.access.Identities;
import io.skep.api.http.ApiPeer;
import io.skep.api.http.ApiServer;
import io.skep.api.http.ClientSocket;
import io.skep.model.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open API sockets of containers. Requests on such a socket run as a task, or as the client
 * that created the container. Thread-safe.
 */
final class ServedSockets implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServedSockets.class);

  private record Served(ClientSocket socket, Holder holder) {}

  private final @Nullable Path engine;
  private final Identities identities;
  private final CompletableFuture<ApiServer> server;
  private final Map<Path, Served> served = new TreeMap<>();

  ServedSockets(@Nullable Path engine, Identities identities, CompletableFuture<ApiServer> server) {
    this.engine = engine;
    this.identities = identities;
    this.server = server;
  }

  /** Does nothing if the path is served already. */
  synchronized void open(Path path, Holder holder) throws IOException {
    if (served.containsKey(path)) {
      return;
    }
    ClientSocket socket =
        new ClientSocket(path, ApiPeer.container(holder.client(), holder.credential()));
    served.put(path, new Served(socket, holder));
    if (holder.client().isTask()) {
      identities.admit(holder.client(), holder.role());
    }
    var _ = server.thenAccept(socket::serveBy);
    if (holder.role() != null) {
      // Open to all users, because the role limits them. On the host, the directory is private.
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
    } else if (engine != null) {
      copyAccess(engine, path);
    }
  }

  /** Copies the engine socket's mode and owner, so that the same users have access. */
  private static void copyAccess(Path from, Path to) {
    try {
      for (String attribute : List.of("posix:permissions", "unix:gid", "unix:uid")) {
        Files.setAttribute(to, attribute, Files.getAttribute(from, attribute));
      }
    } catch (IOException engineStoppedOrNotRoot) {
      LOG.debug("{} keeps its default owner", to, engineStoppedOrNotRoot);
    }
  }

  synchronized Set<Path> paths() {
    return Set.copyOf(served.keySet());
  }

  synchronized Set<Path> pathsOf(Principal client) {
    return served.entrySet().stream()
        .filter(each -> each.getValue().holder().client().equals(client))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  synchronized Optional<Holder> holder(Principal client) {
    return served.values().stream()
        .map(Served::holder)
        .filter(holder -> holder.client().equals(client))
        .findAny();
  }

  /** Closes a socket. Closing the last socket of a task revokes the task's rights. */
  synchronized void close(Path path) {
    Served gone = served.remove(path);
    if (gone != null) {
      if (holder(gone.holder().client()).isEmpty()) {
        identities.dismiss(gone.holder().client());
      }
      gone.socket().close();
    }
  }

  @Override
  public synchronized void close() {
    served.values().forEach(each -> each.socket().close());
  }
}
