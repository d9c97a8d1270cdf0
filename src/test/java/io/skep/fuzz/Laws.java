package io.skep.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Objects;

/** Checks for targets. They are plain code, as Jazzer calls them millions of times. */
public final class Laws {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private Laws() {}

  /** Fails with the law unless it holds. */
  public static void require(boolean holds, String law) {
    if (!holds) {
      throw new AssertionError("broken: " + law);
    }
  }

  /** Fails with the law and both values unless they are equal; compares arrays by content. */
  public static void requireEqual(Object actual, Object expected, String law) {
    if (!Objects.deepEquals(actual, expected)) {
      throw new AssertionError(
          "broken: %s%n  found:    %s%n  expected: %s"
              .formatted(law, shown(actual), shown(expected)));
    }
  }

  private static String shown(Object value) {
    return Inputs.shown(
        value instanceof byte[] bytes ? bytes : String.valueOf(value).getBytes(UTF_8));
  }

  /** Runs a target on an input with its repetitions written out, and limits what it allocates. */
  static boolean check(FuzzTarget target, byte[] compact) throws Exception {
    byte[] input = Inputs.expanded(compact);
    long most = target.allocation(input.length);
    // The first attempt may have loaded classes and filled caches.
    for (int attempt = 1; ; attempt++) {
      long before = THREADS.getCurrentThreadAllocatedBytes();
      boolean accepted = target.accepts(input.clone());
      long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
      if (allocated <= most) {
        return accepted;
      }
      require(
          attempt == 1,
          "%d bytes allocated for an input of %d (expected: <= %d)"
              .formatted(allocated, input.length, most));
    }
  }
}
