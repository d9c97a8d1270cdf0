package io.skep.diagnosis.conditions;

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

/** Inode counts from statvfs(3), as Java has no API for them. A total of 0 means no limit. */
record Inodes(long total, long free) {
  /** Room for {@code struct statvfs}, which is 14 longs on 64-bit Linux. */
  private static final int BUFFER_LONGS = 16;

  private static final int F_FILES_INDEX = 5;
  private static final int F_FFREE_INDEX = 6;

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

  /** Returns the counts; empty if the call fails or is unavailable. */
  static Optional<Inodes> of(Path directory) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(JAVA_LONG, BUFFER_LONGS);
      MemorySegment path = arena.allocateFrom(directory.toString());
      return (int) STATVFS.orElseThrow().invokeExact(path, buffer) == 0
          ? Optional.of(
              new Inodes(
                  buffer.getAtIndex(JAVA_LONG, F_FILES_INDEX),
                  buffer.getAtIndex(JAVA_LONG, F_FFREE_INDEX)))
          : Optional.empty();
    } catch (Throwable unsupported) {
      return Optional.empty();
    }
  }
}
