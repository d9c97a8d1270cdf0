package io.skep.daemon.memory;

import static io.skep.model.CLibrary.function;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Releases memory outside of the heap. Needs Linux and glibc, and does nothing elsewhere. */
final class NativeMemory {
  private static final Logger LOG = LoggerFactory.getLogger(NativeMemory.class);
  private static final int MADV_DONTNEED = 4;
  private static final int MADV_NOHUGEPAGE = 15;

  /**
   * Matches read-only mappings of files that stay mapped as long as the JVM runs. Any other mapping
   * could be replaced by live data between reading {@code smaps} and calling {@code madvise}.
   */
  private static final Pattern PERMANENT_MAPPING =
      Pattern.compile(
          "(\\p{XDigit}+)-(\\p{XDigit}+) r-[-x][ps]"
              + " .*(\\.jsa|/libjvm\\.so|/librocksdbjni[^/]*\\.so|/lib/modules)( \\(deleted\\))?");

  record Range(long start, long bytes) {}

  private NativeMemory() {}

  /**
   * Returns the C library's free memory to the kernel, and drops the mapped pages of the JVM and
   * its start-up cache, most of which are read only at start-up. The kernel keeps them as
   * reclaimable page cache, and maps them again on use.
   */
  static void release() {
    try (Stream<String> lines =
        Files.lines(Path.of("/proc/self/smaps"), StandardCharsets.ISO_8859_1)) {
      MethodHandle madvise = function("madvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
      for (Range range : cleanMappings(lines.iterator())) {
        // Without this, the next access to any byte would map a whole 2 MB page again.
        var _ = (int) madvise.invokeExact(range.start(), range.bytes(), MADV_NOHUGEPAGE);
        var _ = (int) madvise.invokeExact(range.start(), range.bytes(), MADV_DONTNEED);
      }
      var _ = (int) function("malloc_trim", JAVA_INT, JAVA_LONG).invokeExact(0L);
    } catch (Throwable e) {
      LOG.debug("cannot release memory outside of the heap", e);
    }
  }

  /** Returns the permanent mappings in {@code smaps} that have no modified pages. */
  static List<Range> cleanMappings(Iterator<String> smaps) {
    List<Range> ranges = new ArrayList<>();
    Range range = null;
    boolean anonymous = false;
    while (smaps.hasNext()) {
      String line = smaps.next();
      if (line.startsWith("Anonymous:") || line.startsWith("Swap:")) {
        anonymous |= !line.endsWith(" 0 kB");
      } else if (line.startsWith("VmFlags:")) { // The last line of a mapping.
        if (range != null && !anonymous) {
          ranges.add(range);
        }
        range = null;
        anonymous = false;
      } else if (!line.isEmpty() && !Character.isUpperCase(line.charAt(0))) {
        range = parseIfPermanent(line);
      }
    }
    return ranges;
  }

  private static @Nullable Range parseIfPermanent(String header) {
    Matcher mapping = PERMANENT_MAPPING.matcher(header);
    if (!mapping.matches()) {
      return null;
    }
    long start = Long.parseUnsignedLong(mapping.group(1), 16);
    return new Range(start, Long.parseUnsignedLong(mapping.group(2), 16) - start);
  }
}
