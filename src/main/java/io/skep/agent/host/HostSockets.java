package io.skep.agent.host;

import static io.skep.model.socket.SocketPaths.same;

import io.skep.model.socket.SocketPaths;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.container.BindOptions;
import io.skep.model.spec.container.Mount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The API sockets of a host, and the rule for tasks that mount Docker's socket: they get their own
 * socket of the swarm's API instead, unless a label asks for the plain Docker Engine.
 *
 * @param engine the engine's socket; null if the engine is reached by TCP
 * @param api the Skep daemon's own sockets
 * @param defaultExists whether a file exists at Docker's default socket path
 */
public record HostSockets(@Nullable Path engine, List<Path> api, boolean defaultExists) {
  public static final Path DEFAULT_SOCKET = Path.of(SocketPaths.DEFAULT);

  /** Returns the mounts with sockets redirected. Calls {@code taskSocket} only if it is needed. */
  public List<Mount> redirectMounts(
      List<Mount> specMounts, DockerSocketLabels labels, Supplier<Path> taskSocket) {
    List<Mount> mounts = new ArrayList<>();
    for (Mount mount : specMounts) {
      if (labels.engine()) { // the label asks for the plain Docker Engine
        boolean needsRedirect = binds(mount, DEFAULT_SOCKET) && !binds(mount, engine);
        mounts.add(needsRedirect && engine != null ? mount.withSource(engine.toString()) : mount);
      } else if (("bind".equals(mount.type()) && isDockerSocket(mount.source()))
          // a label gives the task an access role, which only its own socket enforces
          || (labels.role() != null && mountsApiSocket(mount))) {
        mounts.add(mount.withSource(taskSocket.get().toString()));
      } else {
        mounts.add(mount);
        String socketTarget = mount.target() + "/docker.sock";
        if (canMountOver(mount)
            && specMounts.stream().noneMatch(other -> same(other.target(), socketTarget))) {
          mounts.add(Mount.bind(taskSocket.get().toString(), socketTarget, mount.readOnly()));
        }
      }
    }
    return mounts;
  }

  public boolean isDockerSocket(@Nullable String path) {
    return same(path, DEFAULT_SOCKET.toString())
        || (engine != null && same(path, engine.toString()));
  }

  public boolean mountsApiSocket(Mount mount) {
    return api.stream().anyMatch(socket -> binds(mount, socket));
  }

  /**
   * Whether the mount is of the directory with Docker's socket, and the task's socket can be
   * mounted over that socket without affecting the host. The engine would create a missing socket
   * file on the host, and a shared mount would propagate to the host.
   */
  private boolean canMountOver(Mount mount) {
    BindOptions options = mount.bindOptions();
    return defaultExists
        && binds(mount, DEFAULT_SOCKET.getParent())
        && (options == null || !String.valueOf(options.propagation()).endsWith("shared"));
  }

  private static boolean binds(Mount mount, @Nullable Path source) {
    return source != null && "bind".equals(mount.type()) && same(mount.source(), source.toString());
  }
}
