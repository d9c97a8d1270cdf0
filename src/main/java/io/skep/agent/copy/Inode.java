package io.skep.agent.copy;

import io.skep.agent.copy.Syscalls.Call;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A file descriptor for a file of any type, which stays valid if the file is renamed or removed.
 *
 * @param isOpen false for an O_PATH descriptor. Most calls then go through {@code /proc/self/fd},
 *     which leads to the inode itself, even if that is a symbolic link.
 */
record Inode(Syscalls kernel, long descriptor, boolean isOpen) implements AutoCloseable {
  static final long O_NOATIME_CLOEXEC = 0x40000 | 0x80000;

  private static final long AT_FDCWD = -100;
  private static final long AT_EMPTY_PATH = 0x1000;
  private static final long AT_SYMLINK_NOFOLLOW_NO_AUTOMOUNT = 0x100 | 0x800;
  private static final long STATX_BASIC_STATS = 0x7ff;
  private static final long SEEK_DATA = 3;
  private static final long SEEK_HOLE = 4;
  private static final long FALLOC_FL_PUNCH_HOLE_KEEP_SIZE = 3;
  private static final long SYNC_FILE_RANGE_WRITE = 2;
  private static final long SYNC_FILE_RANGE_WRITE_AND_WAIT = 7;
  private static final long POSIX_FADV_DONTNEED = 4;

  /** Calls statx on a name in a directory, or on the descriptor for ""; null on ENOENT. */
  static @Nullable FileStatus status(Syscalls kernel, long descriptor, String name)
      throws FileException {
    long flags = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW_NO_AUTOMOUNT;
    long result =
        kernel.tryCall(
            Call.STATX,
            descriptor,
            kernel.cString(name),
            flags,
            STATX_BASIC_STATS,
            kernel.bufferAddress());
    if (result == -Syscalls.ENOENT) {
      return null;
    }
    Syscalls.checked(Call.STATX, result);
    return FileStatus.of(kernel.buffer());
  }

  FileStatus status() throws FileException {
    return Objects.requireNonNull(status(kernel, descriptor, ""));
  }

  /** Opens the inode for reading or writing. It must be known to be a regular file. */
  Inode open(boolean writable) throws FileException {
    long flags = O_NOATIME_CLOEXEC | (writable ? 2 : 0); // O_RDWR or O_RDONLY
    return new Inode(kernel, kernel.call(Call.OPENAT, AT_FDCWD, procPath(), flags), true);
  }

  /** Returns a C string in separate memory, so that a call can take another string too. */
  private long procPath() {
    return kernel.secondCString("/proc/self/fd/" + descriptor);
  }

  private long descriptorOrPath() {
    return isOpen ? descriptor : procPath();
  }

  String readLink() throws FileException {
    long length =
        kernel.call(
            Call.READLINKAT, descriptor, kernel.cString(""), kernel.bufferAddress(), 4096, 0);
    return new String(kernel.copyBuffer(length), StandardCharsets.ISO_8859_1);
  }

  /** Reads up to {@link Syscalls#BUFFER_BYTES} bytes; the count is short only at EOF. */
  int read(long offset, byte[] into, int length) throws FileException {
    int done = 0;
    for (long count = 1; done < length && count > 0; done += (int) count) {
      count =
          kernel.call(
              Call.PREAD,
              descriptor,
              kernel.bufferAddress() + done,
              length - done,
              offset + done,
              0);
    }
    kernel.buffer().get(0, into, 0, done);
    return done;
  }

  /** Writes at most {@link Syscalls#BUFFER_BYTES} bytes. */
  void write(long offset, byte[] bytes, int length) throws FileException {
    kernel.buffer().put(0, bytes, 0, length);
    for (long done = 0; done < length; ) {
      done +=
          kernel.call(
              Call.PWRITE,
              descriptor,
              kernel.bufferAddress() + done,
              length - done,
              offset + done,
              0);
    }
  }

  /** Returns the offset of the next data; {@code Long.MAX_VALUE} if there is none. */
  long nextData(long from) throws FileException {
    return seek(from, SEEK_DATA);
  }

  /** Returns the offset of the next hole or of EOF; {@code Long.MAX_VALUE} beyond EOF. */
  long nextHole(long from) throws FileException {
    return seek(from, SEEK_HOLE);
  }

  private long seek(long from, long whence) throws FileException {
    long found = kernel.tryCall(Call.LSEEK, descriptor, from, whence, 0, 0);
    return found == -Syscalls.ENXIO ? Long.MAX_VALUE : Syscalls.checked(Call.LSEEK, found);
  }

  void punchHole(long offset, long length) throws FileException {
    kernel.call(Call.FALLOCATE, descriptor, FALLOC_FL_PUNCH_HOLE_KEEP_SIZE, offset, length, 0);
  }

  void setSize(long size) throws FileException {
    kernel.call(Call.FTRUNCATE, descriptor, size, 0);
  }

  /** Writes out dirty pages and waits, so that the next write through mmap updates the ctime. */
  void writeBack() throws FileException {
    kernel.call(Call.SYNC_FILE_RANGE, descriptor, 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT, 0);
  }

  void startWriteback() throws FileException {
    kernel.call(Call.SYNC_FILE_RANGE, descriptor, 0, 0, SYNC_FILE_RANGE_WRITE, 0);
  }

  /** Drops the clean pages from the page cache, so that the next read comes from the disk. */
  void dropCachedPages() throws FileException {
    kernel.call(Call.FADVISE, descriptor, 0, 0, POSIX_FADV_DONTNEED, 0);
  }

  void syncFileSystem() throws FileException {
    kernel.call(Call.SYNCFS, descriptor, 0, 0);
  }

  void setOwner(long user, long group) throws FileException {
    kernel.call(Call.FCHOWNAT, descriptor, kernel.cString(""), user, group, AT_EMPTY_PATH);
  }

  void setPermissions(int permissions) throws FileException {
    if (isOpen) {
      kernel.call(Call.FCHMOD, descriptor, permissions, 0);
    } else {
      kernel.call(Call.FCHMODAT, AT_FDCWD, procPath(), permissions);
    }
  }

  void setTimes(Instant accessed, Instant modified) throws FileException {
    kernel
        .buffer()
        .putLong(0, accessed.getEpochSecond())
        .putLong(8, accessed.getNano())
        .putLong(16, modified.getEpochSecond())
        .putLong(24, modified.getNano());
    kernel.call(
        Call.UTIMENSAT,
        isOpen ? descriptor : AT_FDCWD,
        isOpen ? 0 : procPath(),
        kernel.bufferAddress());
  }

  List<String> xattrNames() throws FileException {
    Call call = isOpen ? Call.FLISTXATTR : Call.LISTXATTR;
    // Get the size first, or the kernel would allocate a full-size buffer for every file.
    long needed = kernel.tryCall(call, descriptorOrPath(), 0, 0, 0, 0);
    if (needed == 0 || needed == -Syscalls.EOPNOTSUPP) {
      return List.of();
    }
    byte[] names =
        kernel.copyBuffer(
            kernel.call(call, descriptorOrPath(), kernel.bufferAddress(), Syscalls.BUFFER_BYTES));
    return List.of(new String(names, StandardCharsets.ISO_8859_1).split("\0", -1)).stream()
        .filter(name -> !name.isEmpty())
        .toList();
  }

  byte @Nullable [] xattrOrNull(String name) throws FileException {
    Call call = isOpen ? Call.FGETXATTR : Call.GETXATTR;
    long length =
        kernel.tryCall(
            call,
            descriptorOrPath(),
            kernel.cString(name),
            kernel.bufferAddress(),
            Syscalls.BUFFER_BYTES,
            0);
    return length == -Syscalls.ENODATA ? null : kernel.copyBuffer(Syscalls.checked(call, length));
  }

  void setXattr(String name, byte[] value) throws FileException {
    kernel.buffer().put(0, value);
    Call call = isOpen ? Call.FSETXATTR : Call.SETXATTR;
    kernel.call(
        call, descriptorOrPath(), kernel.cString(name), kernel.bufferAddress(), value.length, 0);
  }

  void removeXattr(String name) throws FileException {
    Call call = isOpen ? Call.FREMOVEXATTR : Call.REMOVEXATTR;
    long result = kernel.tryCall(call, descriptorOrPath(), kernel.cString(name), 0, 0, 0);
    if (result != -Syscalls.ENODATA) {
      Syscalls.checked(call, result);
    }
  }

  @Override
  public void close() {
    var _ = kernel.tryCall(Call.CLOSE, descriptor, 0, 0, 0, 0);
  }
}
