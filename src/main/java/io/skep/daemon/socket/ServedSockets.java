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
 * The open Unix sockets through which containers use the API. Requests run as the socket's owner: a
 * task, or the client that created the container. A task without a role has all rights.
 * Thread-safe.
 */
final class ServedSockets implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServedSockets.class);

  private record OpenSocket(ClientSocket socket, SocketOwner owner) {}

  private final @Nullable Path engineSocket;
  private final Identities identities;
  private final CompletableFuture<ApiServer> server;
  private final Map<Path, OpenSocket> sockets = new TreeMap<>();

  ServedSockets(
      @Nullable Path engineSocket, Identities identities, CompletableFuture<ApiServer> server) {
    this.engineSocket = engineSocket;
    this.identities = identities;
    this.server = server;
  }

  /** Does nothing if the path is served already. */
  synchronized void open(Path path, SocketOwner owner) throws IOException {
    if (sockets.containsKey(path)) {
      return;
    }
    ClientSocket socket =
        new ClientSocket(path, ApiPeer.container(owner.client(), owner.credential()));
    sockets.put(path, new OpenSocket(socket, owner));
    if (owner.client().isTask()) {
      identities.grantTaskRole(owner.client(), owner.role());
    }
    var _ = server.thenAccept(socket::serveWith);
    if (owner.role() != null) {
      // Any user may connect, as the role limits requests. On the host, the directory is private.
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
    } else if (engineSocket != null) {
      copyAccess(engineSocket, path);
    }
  }

  /** Copies the mode and owner of Docker's socket, so that the same users have access. */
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
    return Set.copyOf(sockets.keySet());
  }

  synchronized Set<Path> pathsOf(Principal client) {
    return sockets.entrySet().stream()
        .filter(each -> each.getValue().owner().client().equals(client))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  synchronized Optional<SocketOwner> ownerOf(Principal client) {
    return sockets.values().stream()
        .map(OpenSocket::owner)
        .filter(owner -> owner.client().equals(client))
        .findAny();
  }

  /** Closes a socket. Closing the last socket of a task revokes the task's rights. */
  synchronized void close(Path path) {
    OpenSocket removed = sockets.remove(path);
    if (removed != null) {
      if (ownerOf(removed.owner().client()).isEmpty()) {
        identities.revokeTaskRole(removed.owner().client());
      }
      removed.socket().close();
    }
  }

  @Override
  public synchronized void close() {
    sockets.values().forEach(each -> each.socket().close());
  }
}
