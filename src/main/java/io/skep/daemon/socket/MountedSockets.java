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

/** Serves the API at the sockets of containers, for as long as the daemon runs. Thread-safe. */
public final class MountedSockets implements ApiSockets, AutoCloseable {
  private final @Nullable Path engine;
  private final List<Path> own;
  private final CompletableFuture<ApiServer> server = new CompletableFuture<>();
  private final ServedSockets served;
  private final LocalEngine local;
  private final Remounts remounts;
  private final PassedSockets passed;
  private final PlainContainers plain;

  /** Creates it for a daemon whose API will listen on these addresses. */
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

  /**
   * Opens the sockets of plain containers in the background. They must be there before a client can
   * start such a container.
   */
  public void resume() {
    passed.resume(remounts);
    followUsualPath();
  }

  /**
   * The usual path may have changed hands, and an engine that makes its own socket starts its
   * containers before that has been moved.
   */
  private void followUsualPath() {
    Path moved = Path.of(SocketPaths.MOVED);
    if (Files.exists(moved)) {
      remounts.start(Set.of(HostSockets.USUAL, moved), Remounts.OnFailure.WARN);
    }
  }

  /** Starts to answer containers, and renews the mounts of this server's own sockets. */
  public void serveBy(ApiServer started) {
    server.complete(started);
    remounts.start(Set.copyOf(own), Remounts.OnFailure.WARN);
    if (UsualSocket.isHanded()) {
      local.watch();
    }
  }

  /** Wraps the handler that creates containers, so that they get a socket of their creator. */
  public Handler passingOn(Handler creation) {
    return request -> plain.create(request, creation);
  }

  /** Wraps a handler that describes containers, so that their mounts are as they were written. */
  public Handler showing(Handler description) {
    return request -> description.handle(request).thenApply(plain::shown);
  }

  /** The paths at which a container finds the engine instead of this daemon. */
  public List<String> enginePaths() {
    return Stream.concat(Stream.ofNullable(engine), Stream.of(HostSockets.USUAL))
        .map(Path::toString)
        .filter(path -> own.stream().noneMatch(api -> SocketPaths.same(path, api.toString())))
        .toList();
  }

  /** Where a task mounts the whole directory, a new file of the engine takes its socket's place. */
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
