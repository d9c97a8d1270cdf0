package io.skep.testbed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/**
 * The one way in which tests wait. It has one timeout, which says that something never happens, not
 * that it is slow. A failure names what was awaited, the last value, the answers that the last
 * check got, and the last lines of the daemons.
 */
public final class Wait {
  /** The timeout of each wait, command and request. {@code -Dskep.test.timeout} is in seconds. */
  public static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("skep.test.timeout", 300));

  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(10).toNanos();
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * A wait pauses for this many times the duration of a check, to leave the cores to the daemons.
   */
  private static final int PAUSE_PER_CHECK = 4;

  /** The pause is also at least the time waited so far, divided by this. */
  private static final int WAITED_PER_PAUSE = 20;

  private final String what;
  private final UnaryOperator<ConditionFactory> options;
  private long lastCheckNanos;

  private Wait(String what, UnaryOperator<ConditionFactory> options) {
    this.what = what;
    this.options = options;
  }

  /** Begins a wait that a failure names by the line of its caller. */
  public static Wait await() {
    return await("");
  }

  /** Begins a wait for something, such as "a leader". */
  public static Wait await(String what) {
    return new Wait(what, UnaryOperator.identity());
  }

  /** Waits for a result. A failure of the stage is the cause of a {@code CompletionException}. */
  public static <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture().copy();
    result
        .handle((_, _) -> true)
        .completeOnTimeout(false, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
    if (!result.isDone()) {
      throw new ConditionTimeoutException(
          "timed out after %d s waiting for the result at %s"
              .formatted(TIMEOUT.toSeconds(), caller()));
    }
    return result.join();
  }

  /** Waits until the assertions pass. */
  public static void eventually(ThrowingRunnable assertions) {
    await().untilAsserted(assertions);
  }

  /** Counts any exception of a check as "not yet". */
  public Wait ignoreExceptions() {
    return with(ConditionFactory::ignoreExceptions);
  }

  /** Counts an exception of this type as "not yet". */
  public Wait ignoreException(Class<? extends Throwable> type) {
    return with(factory -> factory.ignoreExceptionsInstanceOf(type));
  }

  /** Requires the condition to hold without a break for this time. */
  public Wait during(Duration time) {
    return with(factory -> factory.during(time).atMost(TIMEOUT.plus(time)));
  }

  /** Fails at once when these assertions fail, as the condition can then never come true. */
  public Wait failFast(ThrowingRunnable assertions) {
    return with(factory -> factory.failFast(assertions));
  }

  /** Waits until the condition is true. */
  public void until(Callable<Boolean> condition) {
    run(factory -> factory.until(() -> check(condition)));
  }

  /** Waits until a value fulfils the condition, and returns that value. */
  public <T> T until(Callable<T> value, Predicate<? super T> condition) {
    List<T> result = new ArrayList<>();
    run(factory -> result.add(factory.until(() -> check(value), condition)));
    return result.getFirst();
  }

  /** Waits until the assertions pass. */
  public void untilAsserted(ThrowingRunnable assertions) {
    run(
        factory ->
            factory.untilAsserted(
                () -> {
                  long began = beginCheck();
                  try {
                    assertions.run();
                  } finally {
                    lastCheckNanos = System.nanoTime() - began;
                  }
                }));
  }

  /** Waits until a value has not changed for this time, and returns it. */
  public <T> T untilSteady(Duration time, Callable<T> value) {
    AtomicReference<T> last = new AtomicReference<>();
    AtomicLong since = new AtomicLong();
    return until(
        value,
        now -> {
          if (!now.equals(last.getAndSet(now))) {
            since.set(System.nanoTime());
          }
          return System.nanoTime() - since.get() >= time.toNanos();
        });
  }

  /** Returns whether the condition comes true in this time, where a test allows both outcomes. */
  public boolean happensWithin(Duration time, Callable<Boolean> condition) {
    try {
      with(factory -> factory.atMost(time)).until(condition);
      return true;
    } catch (ConditionTimeoutException e) {
      return false;
    }
  }

  private Wait with(UnaryOperator<ConditionFactory> option) {
    return new Wait(what, factory -> option.apply(options.apply(factory)));
  }

  private <T> T check(Callable<T> value) throws Exception {
    long began = beginCheck();
    try {
      return value.call();
    } finally {
      lastCheckNanos = System.nanoTime() - began;
    }
  }

  private static long beginCheck() {
    Diagnostics.forgetAnswers();
    return System.nanoTime();
  }

  private void run(Consumer<ConditionFactory> waiting) {
    long began = System.nanoTime();
    ConditionFactory factory =
        Awaitility.await()
            .atMost(TIMEOUT)
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .pollInterval((_, _) -> pause(lastCheckNanos, System.nanoTime() - began));
    try {
      waiting.accept(options.apply(factory));
    } catch (ConditionTimeoutException e) {
      throw new ConditionTimeoutException(
          "timed out waiting for %s: %s%s%s"
              .formatted(
                  what.isEmpty() ? "the condition at " + caller() : what,
                  e.getMessage(),
                  Diagnostics.answers(),
                  Diagnostics.ofDaemons()),
          e.getCause());
    }
  }

  static Duration pause(long lastCheckNanos, long waitedNanos) {
    long nanos = Math.max(PAUSE_PER_CHECK * lastCheckNanos, waitedNanos / WAITED_PER_PAUSE);
    return Duration.ofNanos(Math.clamp(nanos, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
  }

  private static String caller() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .filter(frame -> !frame.getClassName().equals(Wait.class.getName()))
                    .findFirst())
        .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
        .orElseThrow();
  }
}
