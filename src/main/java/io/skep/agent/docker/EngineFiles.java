package io.skep.agent.docker;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.skep.model.CLibrary;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a path by which this process can write to a directory of the Docker Engine. The Skep
 * daemon's systemd unit mounts the directory read-only, and its container does not mount it at all.
 * So the path goes through {@code /proc/PID/root} of the process that listens on the engine's
 * socket, which is the engine or systemd.
 */
final class EngineFiles {
  private static final int AF_UNIX = 1;
  private static final int SOCK_STREAM_NONBLOCK_CLOEXEC = 1 | 0x800 | 0x80000;
  private static final int SOL_SOCKET = 1;
  private static final int SO_PEERCRED = 17;
  private static final int SIZEOF_SOCKADDR_UN = 110;
  private static final int MAXSYMLINKS = 40;
  private static final MethodHandle SOCKET =
      CLibrary.function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
  private static final MethodHandle CONNECT =
      CLibrary.function("connect", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle GETSOCKOPT =
      CLibrary.function("getsockopt", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle CLOSE = CLibrary.function("close", JAVA_INT, JAVA_INT);

  private EngineFiles() {}

  /**
   * Returns the directory's path, free of symlinks, under the listener's root or else under this
   * process's root. It must contain a file named {@code expectedFile}.
   */
  static Optional<Path> findDirectory(String socket, String directory, String expectedFile) {
    return Stream.of(Path.of("/proc/" + listenerPid(socket) + "/root"), Path.of("/"))
        .flatMap(root -> resolveInRoot(root, Path.of(directory)).stream())
        .filter(found -> Files.exists(found.resolve(expectedFile)))
        .findFirst();
  }

  /** Resolves a path as if chrooted to {@code root}, so that absolute symlinks stay below it. */
  static Optional<Path> resolveInRoot(Path root, Path absolute) {
    Path path = absolute;
    int links = 0;
    for (int length = 1; length <= path.getNameCount(); length++) {
      Path prefix = Path.of("/").resolve(path.subpath(0, length)).normalize();
      Path prefixInRoot = Path.of(root.toString(), prefix.toString());
      if (prefix.getNameCount() > 0 && Files.isSymbolicLink(prefixInRoot)) {
        try {
          Path rest =
              length < path.getNameCount()
                  ? path.subpath(length, path.getNameCount())
                  : Path.of("");
          path = prefix.resolveSibling(Files.readSymbolicLink(prefixInRoot)).resolve(rest);
        } catch (IOException e) {
          return Optional.empty();
        }
        if (++links > MAXSYMLINKS) {
          return Optional.empty();
        }
        length = 0;
      }
    }
    return Optional.of(Path.of(root.toString(), path.normalize().toString()));
  }

  /** Returns the PID of the socket's listener; 0 if unknown or in another PID namespace. */
  private static int listenerPid(String socket) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address =
          arena.allocate(SIZEOF_SOCKADDR_UN + 4L * socket.length(), Short.BYTES);
      address.set(JAVA_SHORT, 0, (short) AF_UNIX);
      address.setString(Short.BYTES, socket);
      MemorySegment ucred = arena.allocate(JAVA_INT, 3);
      MemorySegment length = arena.allocateFrom(JAVA_INT, (int) ucred.byteSize());
      int descriptor = (int) SOCKET.invokeExact(AF_UNIX, SOCK_STREAM_NONBLOCK_CLOEXEC, 0);
      boolean isKnown =
          (int) CONNECT.invokeExact(descriptor, address, SIZEOF_SOCKADDR_UN) == 0
              && (int) GETSOCKOPT.invokeExact(descriptor, SOL_SOCKET, SO_PEERCRED, ucred, length)
                  == 0;
      var _ = (int) CLOSE.invokeExact(descriptor);
      return isKnown ? ucred.get(JAVA_INT, 0) : 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library", e);
    }
  }
}
