package io.skep.model.socket;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The paths of Docker's socket, and their normalization. */
public final class SocketPaths {
  /** Where programs expect Docker's socket. */
  public static final String DEFAULT = "/run/docker.sock";

  /** Where Docker Engine listens while Skep has taken over the default path. */
  public static final String RELOCATED_ENGINE = "/run/docker-engine.sock";

  private SocketPaths() {}

  /** Whether both name the same path, given that {@code /var/run} is {@code /run}. */
  public static boolean same(@Nullable String one, String other) {
    return one != null && canonical(one).equals(canonical(other));
  }

  /** Removes dot segments and repeated slashes from an absolute path; leaves other text alone. */
  public static String clean(String path) {
    if (!path.startsWith("/")) {
      return path;
    }
    Deque<String> names = new ArrayDeque<>();
    for (String name : path.split("/", -1)) {
      if (name.equals("..")) {
        names.pollLast();
      } else if (!name.isEmpty() && !name.equals(".")) {
        names.addLast(name);
      }
    }
    return "/" + String.join("/", names);
  }

  private static String canonical(String path) {
    return clean(path).replaceFirst("^/var/run(?=/|$)", "/run");
  }
}
