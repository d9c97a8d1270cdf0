package io.skep.daemon.socket;

import io.skep.agent.ApiSockets;
import io.skep.agent.HostSockets;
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
 * Serves the API at the sockets that containers mount in place of Docker's socket, both for tasks
 * and for plain containers (those that are not tasks). Thread-safe.
 */
public final class MountedSockets implements ApiSockets, AutoCloseable {
  private final @Nullable Path engine;
  private final List<Path> own;
  private final CompletableFuture<ApiServer> server = new CompletableFuture<>();
  private final ServedSockets served;
  private final LocalEngine local;
  private final Remounts remounts;
  private final PassedSockets passed;
  private final PlainContainers plain;

  public MountedSockets(
      List<ListenAddress> hosts, EngineProxy engine, Identities identities, IntSupplier defaults) {
    this.engine = file(engine.client().address()).orElse(null);
    this.own =
        Stream.concat(
                hosts.stream().flatMap(host -> file(host).stream()), UsualSocket.paths().stream())
            .toList();
    this.served = new ServedSockets(this.engine, identities, server);
    this.local = new LocalEngine(engine.client(), this::engineRestarted);
    this.remounts = new Remounts(local, this.engine);
    this.passed = new PassedSockets(served, local);
    this.plain = new PlainContainers(this::host, served, passed, defaults);
  }

  private static Optional<Path> file(ListenAddress address) {
    return address instanceof ListenAddress.Unix(Path path)
        ? Optional.of(path.toAbsolutePath())
        : Optional.empty();
  }

  /** Reopens the sockets of plain containers, in the background, so that they can be started. */
  public void resume() {
    passed.resume(remounts);
    followUsualPath();
  }

  /**
   * Renews the mounts of Docker's default socket path if Skep has taken that path over, because a
   * starting engine mounts its own socket into containers before that socket is moved aside.
   */
  private void followUsualPath() {
    Path moved = Path.of(SocketPaths.MOVED);
    if (Files.exists(moved)) {
      remounts.start(Set.of(HostSockets.USUAL, moved), Remounts.OnFailure.WARN);
    }
  }

  /** Starts to serve containers, and renews the mounts of the daemon's own API sockets. */
  public void serveBy(ApiServer started) {
    server.complete(started);
    remounts.start(Set.copyOf(own), Remounts.OnFailure.WARN);
    if (UsualSocket.isHanded()) {
      local.watch();
    }
  }

  /** Wraps the create handler, so that a container gets a socket with its creator's rights. */
  public Handler passingOn(Handler creation) {
    return request -> plain.create(request, creation);
  }

  /** Wraps an inspect or list handler, so that it shows the mount sources as requested. */
  public Handler showing(Handler description) {
    return request -> description.handle(request).thenApply(plain::shown);
  }

  /** The socket paths that lead to the engine and not to this daemon. */
  public List<String> enginePaths() {
    return Stream.concat(Stream.ofNullable(engine), Stream.of(HostSockets.USUAL))
        .map(Path::toString)
        .filter(path -> own.stream().noneMatch(api -> SocketPaths.same(path, api.toString())))
        .toList();
  }

  /** Remounts, because the engine's new socket hides ours where a task mounts its directory. */
  private void engineRestarted() {
    remount(served.paths());
    followUsualPath();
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
  public void open(Path path, Principal task, @Nullable String role) throws IOException {
    served.open(path, new Holder(task, role, ""));
    local.watch();
  }

  @Override
  public void remount(Set<Path> paths) {
    remounts.start(paths, Remounts.OnFailure.REPLACE_TASK);
  }

  @Override
  public void close(Path path) {
    served.close(path);
    passed.closeUnused();
  }

  @Override
  public void close() {
    local.close();
    served.close();
  }
}
