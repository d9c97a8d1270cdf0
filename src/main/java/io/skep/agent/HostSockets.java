package io.skep.agent;

import static io.skep.model.socket.SocketPaths.same;

import io.skep.model.socket.SocketPaths;
import io.skep.model.spec.SocketLabels;
import io.skep.model.spec.container.BindOptions;
import io.skep.model.spec.container.Mount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sockets of a host, and what tasks get that mount them.
 *
 * @param engine the engine's socket; null if it is reached by TCP
 * @param api the daemon's own sockets
 * @param usualExists whether there is a file at Docker's usual path
 */
public record HostSockets(@Nullable Path engine, List<Path> api, boolean usualExists) {
  /** Where programs expect Docker's socket. */
  public static final Path USUAL = Path.of(SocketPaths.USUAL);

  /**
   * Returns the mounts for a task's container.
   *
   * @param own gives the task's own socket; not called if it needs none
   */
  List<Mount> mounts(List<Mount> written, SocketLabels labels, Supplier<Path> own) {
    List<Mount> mounts = new ArrayList<>();
    for (Mount mount : written) {
      if (labels.engine()) {
        boolean elsewhere = binds(mount, USUAL) && !binds(mount, engine);
        mounts.add(elsewhere && engine != null ? mount.withSource(engine.toString()) : mount);
      } else if (("bind".equals(mount.type()) && isDockers(mount.source()))
          || (labels.role() != null && isApi(mount))) {
        mounts.add(mount.withSource(own.get().toString()));
      } else {
        mounts.add(mount);
        String inside = mount.target() + "/docker.sock";
        if (canBeCovered(mount)
            && written.stream().noneMatch(other -> same(other.target(), inside))) {
          mounts.add(Mount.bind(own.get().toString(), inside, mount.readOnly()));
        }
      }
    }
    return mounts;
  }

  /** Whether this path is that of Docker's socket: the usual one, or that of the engine. */
  public boolean isDockers(@Nullable String path) {
    return same(path, USUAL.toString()) || (engine != null && same(path, engine.toString()));
  }

  /** Whether this mounts one of the daemon's own sockets. */
  boolean isApi(Mount mount) {
    return api.stream().anyMatch(socket -> binds(mount, socket));
  }

  /**
   * Whether this mounts the directory of Docker's socket, and a mount on top of that socket leaves
   * the host alone: the engine would create a missing file, and a shared mount would spread.
   */
  private boolean canBeCovered(Mount mount) {
    BindOptions options = mount.bindOptions();
    return usualExists
        && binds(mount, USUAL.getParent())
        && (options == null || !String.valueOf(options.propagation()).endsWith("shared"));
  }

  private static boolean binds(Mount mount, @Nullable Path source) {
    return source != null && "bind".equals(mount.type()) && same(mount.source(), source.toString());
  }
}
