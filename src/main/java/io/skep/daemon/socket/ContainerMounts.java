package io.skep.daemon.socket;

import io.skep.daemon.socket.SystemCalls.Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Reads and changes the mounts of a running container. Needs Linux 5.2. */
final class ContainerMounts {
  private static final long AT_FDCWD = -100;
  private static final long O_CLOEXEC = 0x80000;
  private static final long OPEN_TREE_CLONE = 1;
  private static final long MOVE_MOUNT_F_EMPTY_PATH = 4;
  private static final long CLONE_FS = 0x200;
  private static final long CLONE_NEWNS = 0x20000;
  private static final long MNT_DETACH = 2;
  private static final long UMOUNT_NOFOLLOW = 8;
  private static final long MS_RDONLY = 1;
  private static final long MS_REMOUNT = 0x20;
  private static final long MS_BIND = 0x1000;
  private static final long MS_PRIVATE = 0x40000;

  private final long pid;
  private final String mountInfo;

  /** Reads a container's mounts through its init process; throws if it has no such process. */
  ContainerMounts(String containerId, long pid) throws IOException {
    this.pid = pid;
    this.mountInfo =
        Files.readString(Path.of("/proc/" + pid + "/mountinfo"), StandardCharsets.ISO_8859_1);
    // Guards against a wrong PID: the source of /etc/hostname contains the container's ID.
    if (!mountInfo.contains(containerId)) {
      throw new IOException("process " + pid + " does not have the container's mounts");
    }
  }

  /** Counts the mounts of files with this name; deleted ones have a suffix and do not match. */
  long liveMountsOf(Path file) {
    return mountInfo
        .lines()
        .filter(line -> line.split(" ", -1)[3].endsWith("/" + file.getFileName()))
        .count();
  }

  /** Replaces the target's mount with a host file; returns false if the target is a directory. */
  boolean replace(Path source, String target, boolean readOnly)
      throws IOException, InterruptedException {
    FutureTask<Boolean> work =
        new FutureTask<>(
            () -> {
              try (SystemCalls kernel = new SystemCalls()) {
                return replace(kernel, kernel.cString(source.toString()), target, readOnly);
              }
            });
    // Use a throw-away thread, because it stays in the container's mount namespace.
    Thread.ofPlatform().daemon().name("remount").start(work);
    try {
      return work.get();
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e);
    }
  }

  private boolean replace(SystemCalls kernel, long source, String path, boolean readOnly)
      throws IOException {
    long target = kernel.cString(path);
    long clonedMount = kernel.open(Call.OPEN_TREE, AT_FDCWD, source, OPEN_TREE_CLONE | O_CLOEXEC);
    long namespace =
        kernel.open(Call.OPENAT, AT_FDCWD, kernel.cString("/proc/" + pid + "/ns/mnt"), O_CLOEXEC);
    kernel.call(Call.UNSHARE, CLONE_FS);
    kernel.call(Call.SETNS, namespace, CLONE_NEWNS);
    // From here on paths resolve inside the container, so its symlinks cannot reach the host.
    if (kernel.tryCall(Call.CHDIR, target) == 0) {
      return false;
    }
    // Unmount first, because nothing can be mounted on a deleted file. This may fail if an
    // interrupted attempt has already done it.
    kernel.tryCall(Call.UMOUNT2, target, MNT_DETACH | UMOUNT_NOFOLLOW);
    kernel.call(
        Call.MOVE_MOUNT,
        clonedMount,
        kernel.cString(""),
        AT_FDCWD,
        target,
        MOVE_MOUNT_F_EMPTY_PATH);
    kernel.call(Call.MOUNT, 0, target, 0, MS_PRIVATE);
    if (readOnly) {
      kernel.call(Call.MOUNT, 0, target, 0, MS_REMOUNT | MS_BIND | MS_RDONLY);
    }
    return true;
  }
}
