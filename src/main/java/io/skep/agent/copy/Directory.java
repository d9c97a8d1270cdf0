package io.skep.agent.copy;

import io.skep.agent.copy.Syscalls.Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An open directory, with openat-style calls on single names. None follows a symbolic link. */
final class Directory implements AutoCloseable {
  private static final long AT_FDCWD = -100;
  private static final long AT_REMOVEDIR = 0x200;
  private static final long O_RDWR = 2;
  private static final long O_CREAT_EXCL = 0xc0;
  private static final long O_DIRECTORY = Syscalls.IS_ARM64 ? 0x4000 : 0x10000;
  private static final long O_NOFOLLOW = Syscalls.IS_ARM64 ? 0x8000 : 0x20000;
  private static final long O_PATH = 0x200000;
  private static final int MODE_0700 = 0x1c0;
  private static final int MODE_0600 = 0x180;
  private static final int GETDENTS_BUFFER_BYTES = 16 * 1024;

  private final Syscalls kernel; // names are raw bytes, held as ISO-8859-1 strings
  private final Inode self;

  private Directory(Syscalls kernel, long descriptor) {
    this.kernel = kernel;
    this.self = new Inode(kernel, descriptor, true); // true: not an O_PATH descriptor
  }

  /** Opens the root of a tree. The directories above it must be writable only by the root user. */
  static Directory open(Syscalls kernel, Path path) throws IOException {
    byte[] bytes = path.toString().getBytes(StandardCharsets.UTF_8);
    long name = kernel.cString(new String(bytes, StandardCharsets.ISO_8859_1));
    try {
      long flags = O_DIRECTORY | O_NOFOLLOW | Inode.O_NOATIME_CLOEXEC;
      return new Directory(kernel, kernel.call(Call.OPENAT, AT_FDCWD, name, flags));
    } catch (FileException e) {
      throw new IOException(path + ": " + e.getMessage(), e);
    }
  }

  Inode inode() {
    return self;
  }

  /** Returns the status of an entry; null if it does not exist. */
  @Nullable FileStatus status(String name) throws FileException {
    return Inode.status(kernel, self.descriptor(), name);
  }

  /** Opens a subdirectory; returns null if the name does not exist or is not a directory. */
  @Nullable Directory openSubdirectory(String name) throws FileException {
    long opened = open(name, O_DIRECTORY);
    return opened == -Syscalls.ENOENT || opened == -Syscalls.ENOTDIR || opened == -Syscalls.ELOOP
        ? null
        : new Directory(kernel, Syscalls.checked(Call.OPENAT, opened));
  }

  /** Opens with O_PATH, which cannot block or trigger a device; null if the name does not exist. */
  @Nullable Inode openPath(String name) throws FileException {
    long descriptor = open(name, O_PATH);
    return descriptor == -Syscalls.ENOENT
        ? null
        : new Inode(kernel, Syscalls.checked(Call.OPENAT, descriptor), false);
  }

  /** Creates and opens a regular file, which must not exist. */
  Inode createFile(String name) throws FileException {
    return new Inode(
        kernel, Syscalls.checked(Call.OPENAT, open(name, O_RDWR | O_CREAT_EXCL)), true);
  }

  private long open(String name, long flags) {
    long allFlags = flags | O_NOFOLLOW | Inode.O_NOATIME_CLOEXEC;
    return kernel.tryCall(
        Call.OPENAT, self.descriptor(), kernel.cString(name), allFlags, MODE_0600, 0);
  }

  void createDirectory(String name) throws FileException {
    kernel.call(Call.MKDIRAT, self.descriptor(), kernel.cString(name), MODE_0700);
  }

  void createSymbolicLink(String name, String target) throws FileException {
    kernel.call(
        Call.SYMLINKAT, kernel.secondCString(target), self.descriptor(), kernel.cString(name));
  }

  /** Creates a FIFO, a socket or a device. */
  void createNode(String name, int type, long device) throws FileException {
    kernel.call(Call.MKNODAT, self.descriptor(), kernel.cString(name), type | MODE_0600, device, 0);
  }

  /** Hard-links a file of this directory into another one. The new name must not exist. */
  void link(String name, Directory other, String otherName) throws FileException {
    long to = other.self.descriptor();
    kernel.call(
        Call.LINKAT,
        self.descriptor(),
        kernel.cString(name),
        to,
        kernel.secondCString(otherName),
        0);
  }

  void removeFile(String name) throws FileException {
    kernel.call(Call.UNLINKAT, self.descriptor(), kernel.cString(name), 0);
  }

  void removeEmptyDirectory(String name) throws FileException {
    kernel.call(Call.UNLINKAT, self.descriptor(), kernel.cString(name), AT_REMOVEDIR);
  }

  /** Restarts the listing of {@link #nextNames}. */
  void rewind() throws FileException {
    kernel.call(Call.LSEEK, self.descriptor(), 0, 0);
  }

  /** Returns the next batch of names, unsorted; an empty list at the end. */
  List<String> nextNames() throws FileException {
    List<String> names = new ArrayList<>();
    while (names.isEmpty()) {
      long length =
          kernel.tryCall(
              Call.GETDENTS,
              self.descriptor(),
              kernel.bufferAddress(),
              GETDENTS_BUFFER_BYTES,
              0,
              0);
      if (length == 0 || length == -Syscalls.ENOENT) {
        break;
      }
      String records =
          new String(
              kernel.copyBuffer(Syscalls.checked(Call.GETDENTS, length)),
              StandardCharsets.ISO_8859_1);
      // A struct linux_dirent64 has its length at offset 16, and its name at 19.
      for (int offset = 0; offset < length; offset += kernel.buffer().getShort(offset + 16)) {
        String name = records.substring(offset + 19, records.indexOf(0, offset + 19));
        if (!name.equals(".") && !name.equals("..")) {
          names.add(name);
        }
      }
    }
    return names;
  }

  @Override
  public void close() {
    self.close();
  }
}
