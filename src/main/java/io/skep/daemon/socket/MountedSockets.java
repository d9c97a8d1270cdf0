package io.skep.daemon.socket;

import io.skep.agent.ApiSockets;
import io.skep.agent.HostSockets;
import io.skep.api.access.Identities;
import io.skep.api.http.ApiServer;
import io.skep.api.http.ClientSocket;
import io.skep.api.http.ListenAddress;
import io.skep.api.proxy.EngineProxy;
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
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the API at the sockets of tasks, for as long as the daemon runs. Thread-safe. */
public final class MountedSockets implements ApiSockets, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MountedSockets.class);

  private final @Nullable Path engine;
  private final List<Path> own;
  private final Identities identities;
  private final Remounts remounts;
  private final Map<Path, ClientSocket> sockets = new TreeMap<>();
  private final CompletableFuture<ApiServer> server = new CompletableFuture<>();

  /** Creates it for a daemon whose API will listen on these addresses. */
  public MountedSockets(List<ListenAddress> hosts, EngineProxy engine, Identities identities) {
    this.engine = file(engine.client().address()).orElse(null);
    this.own = hosts.stream().flatMap(host -> file(host).stream()).toList();
    this.identities = identities;
    this.remounts = new Remounts(engine);
  }

  private static Optional<Path> file(ListenAddress address) {
    return address instanceof ListenAddress.Unix(Path path)
        ? Optional.of(path.toAbsolutePath())
        : Optional.empty();
  }

  /** Starts to answer tasks, and renews the mounts of this server's own sockets. */
  public void serveBy(ApiServer started) {
    server.complete(started);
    remounts.start(Set.copyOf(own), Remounts.OnFailure.WARN);
  }

  @Override
  public HostSockets host() {
    return new HostSockets(
        engine,
        own,
        Files.exists(HostSockets.USUAL)
            && !Files.isSymbolicLink(HostSockets.USUAL)
            && !Files.isDirectory(HostSockets.USUAL));
  }

  @Override
  public void awaitServing() throws InterruptedException {
    try {
      server.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the API did not start", e);
    }
  }

  @Override
  public synchronized void open(Path path, Principal task, @Nullable String role)
      throws IOException {
    if (sockets.containsKey(path)) {
      return;
    }
    ClientSocket socket = new ClientSocket(path, task);
    sockets.put(path, socket);
    identities.admit(task, role);
    var _ = server.thenAccept(socket::serveBy);
    if (role != null) {
      // The role is the limit. On the host, the directory keeps others out.
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
    } else if (engine != null) {
      copyAccess(engine, path);
    }
  }

  /** Lets in those users of a container who could use the engine's socket. */
  private static void copyAccess(Path from, Path to) {
    try {
      for (String attribute : List.of("posix:permissions", "unix:gid", "unix:uid")) {
        Files.setAttribute(to, attribute, Files.getAttribute(from, attribute));
      }
    } catch (IOException engineStoppedOrNotRoot) {
      LOG.debug("{} keeps its default owner", to, engineStoppedOrNotRoot);
    }
  }

  @Override
  public void remount(Set<Path> paths) {
    remounts.start(paths, Remounts.OnFailure.REPLACE_TASK);
  }

  @Override
  public synchronized void close(Path path) {
    ClientSocket socket = sockets.remove(path);
    if (socket != null) {
      identities.dismiss(socket.client());
      socket.close();
    }
  }

  @Override
  public synchronized void close() {
    remounts.close();
    sockets.values().forEach(ClientSocket::close);
  }
}
