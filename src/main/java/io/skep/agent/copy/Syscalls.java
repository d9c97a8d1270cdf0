package io.skep.agent.copy;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.skep.model.CLibrary;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * Makes Linux file system calls for one thread, and owns the native memory for their arguments.
 * Java's file API cannot handle names that are not valid text, paths over 4096 bytes, holes or
 * device files.
 */
final class Syscalls implements AutoCloseable {
  static final int ENOENT = 2;
  static final int ENXIO = 6;
  static final int ENOTDIR = 20;
  static final int ELOOP = 40;
  static final int ENODATA = 61;
  static final int EOPNOTSUPP = 95;

  /** The size of {@link #buffer}, which is also the kernel's limit for an extended attribute. */
  static final int BUFFER_BYTES = 64 * 1024;

  static final boolean IS_ARM64 = System.getProperty("os.arch", "").equals("aarch64");

  private static final int EINTR = 4;
  private static final int C_STRING_BYTES = 8192;
  private static final MethodHandle SYSCALL = linkSyscall();
  private static final MethodHandle STRERROR = CLibrary.function("strerror", ADDRESS, JAVA_INT);
  private static final long ERRNO_OFFSET =
      Linker.Option.captureStateLayout().byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  /** The system calls, with their numbers on x86-64 and on arm64. */
  enum Call {
    CLOSE(3, 57),
    LSEEK(8, 62),
    PREAD(17, 67),
    PWRITE(18, 68),
    FTRUNCATE(77, 46),
    FCHMOD(91, 52),
    FSTATFS(138, 44),
    SETXATTR(188, 5),
    FSETXATTR(190, 7),
    GETXATTR(191, 8),
    FGETXATTR(193, 10),
    LISTXATTR(194, 11),
    FLISTXATTR(196, 13),
    REMOVEXATTR(197, 14),
    FREMOVEXATTR(199, 16),
    GETDENTS(217, 61),
    FADVISE(221, 223),
    OPENAT(257, 56),
    MKDIRAT(258, 34),
    MKNODAT(259, 33),
    FCHOWNAT(260, 54),
    UNLINKAT(263, 35),
    LINKAT(265, 37),
    SYMLINKAT(266, 36),
    READLINKAT(267, 78),
    FCHMODAT(268, 53),
    SYNC_FILE_RANGE(277, 84),
    UTIMENSAT(280, 88),
    FALLOCATE(285, 47),
    SYNCFS(306, 267),
    STATX(332, 291);

    private final long number;

    Call(long amd64, long arm64) {
      this.number = IS_ARM64 ? arm64 : amd64;
    }
  }

  private final Arena arena = Arena.ofConfined();
  private final MemorySegment callState = arena.allocate(Linker.Option.captureStateLayout());
  private final MemorySegment memory = arena.allocate(BUFFER_BYTES + 2 * C_STRING_BYTES, 4096);
  private final ByteBuffer bytes = memory.asByteBuffer().order(ByteOrder.nativeOrder());

  Syscalls() throws FileException {
    String architecture = System.getProperty("os.arch", "");
    if (!IS_ARM64 && !architecture.equals("amd64")) {
      arena.close();
      throw new FileException("architecture: " + architecture + " (expected: amd64 or aarch64)");
    }
  }

  /** Throws if the thread was interrupted, which the system calls themselves do not notice. */
  static void throwIfInterrupted() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the copy was cancelled");
    }
  }

  /** Returns the memory at {@link #bufferAddress}, for the input or output of one call. */
  ByteBuffer buffer() {
    return bytes;
  }

  long bufferAddress() {
    return memory.address();
  }

  /** Copies text (one char per byte) to a C string. Its address is valid until the next copy. */
  long cString(String text) {
    return put(BUFFER_BYTES, text);
  }

  /** Like {@link #cString}, but in separate memory, for calls that take two strings. */
  long secondCString(String text) {
    return put(BUFFER_BYTES + C_STRING_BYTES, text);
  }

  private long put(int offset, String text) {
    if (text.length() >= C_STRING_BYTES) {
      throw new IllegalArgumentException("a name of " + text.length() + " bytes");
    }
    bytes
        .put(offset, text.getBytes(StandardCharsets.ISO_8859_1))
        .put(offset + text.length(), (byte) 0);
    return memory.address() + offset;
  }

  byte[] copyBuffer(long byteCount) {
    byte[] copy = new byte[(int) byteCount];
    bytes.get(0, copy);
    return copy;
  }

  long call(Call call, long a, long b, long c) throws FileException {
    return call(call, a, b, c, 0, 0);
  }

  long call(Call call, long a, long b, long c, long d, long e) throws FileException {
    return checked(call, tryCall(call, a, b, c, d, e));
  }

  /** Makes a system call, retrying on EINTR, and returns its result or the negated errno. */
  long tryCall(Call call, long a, long b, long c, long d, long e) {
    try {
      while (true) {
        long result = (long) SYSCALL.invokeExact(callState, call.number, a, b, c, d, e);
        int errno = result < 0 ? callState.get(JAVA_INT, ERRNO_OFFSET) : 0;
        if (errno != EINTR || call == Call.CLOSE) {
          return result < 0 ? -errno : result;
        }
      }
    } catch (Throwable failure) {
      throw new IllegalStateException("cannot call the kernel", failure);
    }
  }

  /** Returns the result of {@link #tryCall}, or throws its error. */
  static long checked(Call call, long result) throws FileException {
    if (result < 0) {
      String name = call.name().toLowerCase(Locale.ROOT);
      throw new FileException(strerror((int) -result) + " (" + name + ")", (int) -result);
    }
    return result;
  }

  @SuppressWarnings("restricted") // the launcher enables native access
  private static String strerror(int errno) {
    try {
      return ((MemorySegment) STRERROR.invokeExact(errno)).reinterpret(C_STRING_BYTES).getString(0);
    } catch (Throwable failure) {
      throw new IllegalStateException("cannot call the C library", failure);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle linkSyscall() {
    MemoryLayout[] argumentLayouts = new MemoryLayout[6];
    Arrays.fill(argumentLayouts, JAVA_LONG);
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("syscall"),
        FunctionDescriptor.of(JAVA_LONG, argumentLayouts),
        Linker.Option.firstVariadicArg(1),
        Linker.Option.captureCallState("errno"));
  }

  @Override
  public void close() {
    arena.close();
  }
}
