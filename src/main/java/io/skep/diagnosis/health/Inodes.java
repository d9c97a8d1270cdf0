package io.skep.diagnosis.health;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How many files a file system can hold, and how many more. Java has no call for this.
 *
 * @param total 0 if there is no limit, as on Btrfs
 */
record Inodes(long total, long free) {
  /** The size of {@code struct statvfs} on 64-bit Linux is 14 such fields. */
  private static final int FIELDS = 16;

  private static final int F_FILES = 5;
  private static final int F_FFREE = 6;

  @SuppressWarnings("restricted") // the launcher enables native access
  private static final Optional<MethodHandle> STATVFS =
      Linker.nativeLinker()
          .defaultLookup()
          .find("statvfs")
          .filter(_ -> System.getProperty("os.name", "").equals("Linux"))
          .map(
              function ->
                  Linker.nativeLinker()
                      .downcallHandle(function, FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS)));

  /** Asks the kernel; empty if it does not tell. */
  static Optional<Inodes> of(Path folder) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment answer = arena.allocate(JAVA_LONG, FIELDS);
      MemorySegment path = arena.allocateFrom(folder.toString());
      return (int) STATVFS.orElseThrow().invokeExact(path, answer) == 0
          ? Optional.of(
              new Inodes(
                  answer.getAtIndex(JAVA_LONG, F_FILES), answer.getAtIndex(JAVA_LONG, F_FFREE)))
          : Optional.empty();
    } catch (Throwable unsupported) {
      return Optional.empty();
    }
  }
}
