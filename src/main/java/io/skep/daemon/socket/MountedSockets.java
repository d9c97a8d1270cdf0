package io.skep.daemon.socket;

import io.skep.agent.host.ApiSockets;
import io.skep.agent.host.HostSockets;
import io.skep.api.access.Identities;
import io.skep.api.http.ApiServer;
import io.skep.api.http.Handler;
import io.skep.api.http.ListenAddress;
import io.skep.api.proxy.EngineProxy;
import io.skep.model.Principal;
import io.skep.model.socket.SocketPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves Skep's API at the sockets that containers mount in place of the Docker Engine's socket,
 * both for tasks and for plain containers (those that are not tasks). A bind mount still refers to
 * the old file when a socket is re-created, so it must then be remounted. Thread-safe.
 */
public final class MountedSockets implements ApiSockets, AutoCloseable {
  private final @Nullable Path engine; // the engine's socket; null if it is reached by TCP
  private final List<Path> apiSockets;
  private final CompletableFuture<ApiServer> server = new CompletableFuture<>();
  private final ServedSockets served; // all open sockets
  private final LocalEngine localEngine; // watches for restarts of the engine
  private final Remounts remounts;
  private final PassedSockets plainSockets; // the sockets of plain containers
  private final PlainContainers plainContainers;

  public MountedSockets(
      List<ListenAddress> hosts,
      EngineProxy engine,
      Identities identities,
      IntSupplier defaultsVersion) { // the release whose default behavior the swarm uses
    this.engine = socketPath(engine.client().address()).orElse(null);
    this.apiSockets =
        Stream.concat(
                hosts.stream().flatMap(host -> socketPath(host).stream()),
                ActivatedSocket.paths().stream())
            .toList();
    this.served = new ServedSockets(this.engine, identities, server);
    this.localEngine = new LocalEngine(engine.client(), this::engineRestarted);
    this.remounts = new Remounts(localEngine, this.engine);
    this.plainSockets = new PassedSockets(served, localEngine);
    this.plainContainers =
        new PlainContainers(this::hostSockets, served, plainSockets, defaultsVersion);
  }

  private static Optional<Path> socketPath(ListenAddress address) {
    return address instanceof ListenAddress.Unix(Path path)
        ? Optional.of(path.toAbsolutePath())
        : Optional.empty();
  }

  /** Reopens the sockets of plain containers, in the background, so that they can be started. */
  public void resume() {
    plainSockets.resume(remounts);
    remountDefaultPath();
  }

  /**
   * Renews the mounts of Docker's default socket path if Skep has taken that path over, because a
   * starting engine mounts its own socket into containers before that socket is moved aside.
   */
  private void remountDefaultPath() {
    Path moved = Path.of(SocketPaths.RELOCATED_ENGINE);
    if (Files.exists(moved)) {
      remounts.start(Set.of(HostSockets.DEFAULT_SOCKET, moved), Remounts.OnFailure.WARN);
    }
  }

  /** Starts to serve containers, and renews the mounts of the daemon's own API sockets. */
  public void serveWith(ApiServer started) {
    server.complete(started);
    remounts.start(Set.copyOf(apiSockets), Remounts.OnFailure.WARN);
    if (ActivatedSocket.isActivated()) { // systemd holds Docker's default socket for Skep
      localEngine.startWatching();
    }
  }

  /** Wraps the create handler, so that a container gets a socket with its creator's rights. */
  public Handler wrapCreate(Handler handler) {
    return request -> plainContainers.handleCreate(request, handler);
  }

  /** Wraps an inspect or list handler, so that it shows the mount sources that the creator gave. */
  public Handler wrapInspect(Handler handler) {
    return request -> handler.handle(request).thenApply(plainContainers::restoreSources);
  }

  /** The socket paths that lead to the engine and not to this daemon. */
  public List<String> enginePaths() {
    return Stream.concat(Stream.ofNullable(engine), Stream.of(HostSockets.DEFAULT_SOCKET))
        .map(Path::toString)
        .filter(
            path -> apiSockets.stream().noneMatch(api -> SocketPaths.same(path, api.toString())))
        .toList();
  }

  /** Remounts, because the engine's new socket hides ours where a task mounts its directory. */
  private void engineRestarted() {
    remount(served.paths());
    remountDefaultPath();
  }

  @Override
  public HostSockets hostSockets() {
    return new HostSockets(
        engine,
        apiSockets,
        Files.exists(HostSockets.DEFAULT_SOCKET)
            && !Files.isSymbolicLink(HostSockets.DEFAULT_SOCKET)
            && !Files.isDirectory(HostSockets.DEFAULT_SOCKET));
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
  public void open(Path path, Principal task, @Nullable String role) throws IOException {
    served.open(path, new SocketOwner(task, role, ""));
    localEngine.startWatching();
  }

  @Override
  public void remount(Set<Path> paths) {
    remounts.start(paths, Remounts.OnFailure.REPLACE_TASK);
  }

  @Override
  public void close(Path path) {
    served.close(path);
    plainSockets.closeUnused();
  }

  @Override
  public void close() {
    localEngine.close();
    served.close();
  }
}
