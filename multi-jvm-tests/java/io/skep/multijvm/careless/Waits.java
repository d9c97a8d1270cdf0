package io.skep.multijvm.careless;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Waits for conditions. An API that does not answer counts as a condition that does not hold. */
final class Waits {
  /** The timeout of whatever has to happen. It is generous, as all hosts share one machine. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Waits() {}

  /** Returns whether the condition came true in time. */
  static boolean within(Duration timeout, Callable<Boolean> condition) {
    try {
      Awaitility.await()
          .atMost(timeout)
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(100))
          .ignoreException(UncheckedIOException.class)
          .until(condition);
      return true;
    } catch (ConditionTimeoutException e) {
      return false;
    }
  }

  /** Throws unless the condition comes true. */
  static void until(String what, Callable<Boolean> condition) {
    if (!within(TIMEOUT, condition)) {
      throw new IllegalStateException("timed out waiting until " + what);
    }
  }
}
