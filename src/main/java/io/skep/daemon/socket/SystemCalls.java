package io.skep.daemon.socket;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Makes Linux system calls from one thread, and owns their memory and file descriptors. Calls go
 * through {@code syscall(2)}, because glibc has wrappers for all of them only since 2.36.
 */
final class SystemCalls implements AutoCloseable {
  private static final int MAX_ARGUMENTS = 5;
  private static final MethodHandle SYSCALL = link();
  private static final long ERRNO_OFFSET =
      Linker.Option.captureStateLayout().byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  /** The calls, with their numbers on x86-64 and on arm64. */
  enum Call {
    CLOSE(3, 57),
    DUP(32, 23),
    DUP3(292, 24),
    CHDIR(80, 49),
    MOUNT(165, 40),
    UMOUNT2(166, 39),
    OPENAT(257, 56),
    UNSHARE(272, 97),
    SETNS(308, 268),
    OPEN_TREE(428, 428),
    MOVE_MOUNT(429, 429);

    private final long amd64;
    private final long arm64;

    Call(long amd64, long arm64) {
      this.amd64 = amd64;
      this.arm64 = arm64;
    }

    private long number() throws IOException {
      String architecture = System.getProperty("os.arch", "");
      return switch (architecture) {
        case "amd64" -> amd64;
        case "aarch64" -> arm64;
        default ->
            throw new IOException(
                "architecture: " + architecture + " (expected: amd64 or aarch64)");
      };
    }
  }

  private final Arena arena = Arena.ofConfined();
  private final MemorySegment callState = arena.allocate(Linker.Option.captureStateLayout());
  private final List<Long> descriptors = new ArrayList<>();

  /** Returns the address of a C string. */
  long cString(String text) {
    return arena.allocateFrom(text).address();
  }

  /** Makes a call that returns a descriptor, which is closed with this object. */
  long open(Call call, long... arguments) throws IOException {
    long descriptor = call(call, arguments);
    descriptors.add(descriptor);
    return descriptor;
  }

  long call(Call call, long... arguments) throws IOException {
    long result = tryCall(call, arguments);
    if (result < 0) {
      throw new IOException(
          call.name().toLowerCase(Locale.ROOT)
              + " failed with errno "
              + callState.get(ValueLayout.JAVA_INT, ERRNO_OFFSET));
    }
    return result;
  }

  /** Makes a call, with 0 for missing arguments; returns -1 if it fails. */
  long tryCall(Call call, long... arguments) throws IOException {
    long number = call.number();
    long[] all = Arrays.copyOf(arguments, MAX_ARGUMENTS);
    try {
      return (long) SYSCALL.invokeExact(callState, number, all[0], all[1], all[2], all[3], all[4]);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle link() {
    MemoryLayout[] parameters = new MemoryLayout[1 + MAX_ARGUMENTS];
    Arrays.fill(parameters, ValueLayout.JAVA_LONG);
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("syscall"),
        FunctionDescriptor.of(ValueLayout.JAVA_LONG, parameters),
        Linker.Option.firstVariadicArg(1),
        Linker.Option.captureCallState("errno"));
  }

  @Override
  public void close() throws IOException {
    try (arena) {
      for (long descriptor : descriptors) {
        tryCall(Call.CLOSE, descriptor);
      }
    }
  }
}
