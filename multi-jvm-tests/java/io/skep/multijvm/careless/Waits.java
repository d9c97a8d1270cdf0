package io.skep.multijvm.careless;

import static io.skep.testbed.Wait.await;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;

/** Waits for conditions. An API that does not answer counts as a condition that does not hold. */
final class Waits {

  private Waits() {}

  /** Returns whether the condition came true in this time. */
  static boolean within(Duration time, Callable<Boolean> condition) {
    return await().ignoreException(UncheckedIOException.class).happensWithin(time, condition);
  }

  /** Throws unless the condition comes true. */
  static void until(String what, Callable<Boolean> condition) {
    await(what).ignoreException(UncheckedIOException.class).until(condition);
  }
}
