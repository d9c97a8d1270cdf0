package io.skep.model.limit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The configured value of each {@link Limit}. Immutable. */
public final class Limits {
  /** The defaults for the heap size of this process. */
  public static final Limits DEFAULT = of(ConfigFactory.empty());

  /** The heap budget per task: for the task, its predecessors and its events. */
  private static final long TASK_BYTES = 16 << 10;

  private static final long SHARES_OF_HEAP = 4;

  private final Map<Limit, Long> values;

  private Limits(Map<Limit, Long> values) {
    this.values = values;
  }

  public static Limits of(Config all) {
    return of(all, Runtime.getRuntime().maxMemory());
  }

  /**
   * Reads the limits; a missing setting has its default, which may depend on the heap size.
   *
   * @throws IllegalArgumentException if a value is out of range
   */
  public static Limits of(Config all, long heap) {
    Map<Limit, Long> values = new EnumMap<>(Limit.class);
    for (Limit limit : Limit.values()) {
      long value = all.hasPath(limit.setting()) ? read(all, limit) : limit.usual;
      long ofHeap = heap / (limit.unit == Limit.Unit.BYTES ? SHARES_OF_HEAP : TASK_BYTES);
      values.put(limit, value == 0 ? ofHeap : value);
    }
    return new Limits(values);
  }

  private static long read(Config all, Limit limit) {
    String key = limit.setting();
    long value =
        switch (limit.unit) {
          case COUNT -> all.getLong(key);
          case BYTES -> all.getBytes(key);
          case SECONDS -> all.getDuration(key).toSeconds();
        };
    long lowest = Math.min(1, limit.usual);
    if (value < lowest || value > limit.highest) {
      String unit =
          switch (limit.unit) {
            case COUNT -> "";
            case BYTES -> " bytes";
            case SECONDS -> " seconds";
          };
      throw new IllegalArgumentException(
          key
              + ": "
              + all.getValue(key).unwrapped()
              + " (expected: "
              + lowest
              + " to "
              + limit.highest
              + unit
              + ")");
    }
    return value;
  }

  public Limits with(Limit limit, long value) {
    Map<Limit, Long> next = new EnumMap<>(values);
    next.put(limit, value);
    return new Limits(next);
  }

  /** Returns the highest allowed value: a count, bytes or seconds. */
  public long most(Limit limit) {
    return Objects.requireNonNull(values.get(limit));
  }

  /** Returns a rejection if the value exceeds the limit. */
  public Optional<Exceeded> check(Limit limit, String what, long value) {
    return value > most(limit) ? Optional.of(exceeded(limit, what, value)) : Optional.empty();
  }

  /** Like {@link #check}, but a value that already exceeded the limit may stay or shrink. */
  public Optional<Exceeded> checkGrowth(Limit limit, String what, long value, LongSupplier before) {
    return check(limit, what, value).filter(above -> value > before.getAsLong());
  }

  public Exceeded exceeded(Limit limit, String what, long value) {
    return new Exceeded(limit, what, value, most(limit));
  }
}
