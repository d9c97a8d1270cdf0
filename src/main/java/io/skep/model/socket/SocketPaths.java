package io.skep.model.socket;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The paths of Docker's socket, and their spellings. */
public final class SocketPaths {
  /** Where programs expect Docker's socket. */
  public static final String USUAL = "/run/docker.sock";

  /** Where the engine's socket is while the usual path is Skep's. */
  public static final String MOVED = "/run/docker-engine.sock";

  private SocketPaths() {}

  /** Whether these are spellings of one path, given that {@code /var/run} is {@code /run}. */
  public static boolean same(@Nullable String one, String other) {
    return one != null && plain(one).equals(plain(other));
  }

  /** Returns an absolute path without dots and repeated slashes, and any other text as it is. */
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

  private static String plain(String path) {
    return clean(path).replaceFirst("^/var/run(?=/|$)", "/run");
  }
}
