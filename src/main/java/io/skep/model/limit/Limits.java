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

  private static final long HEAP_DIVISOR = 4;

  private final Map<Limit, Long> values;

  private Limits(Map<Limit, Long> values) {
    this.values = values;
  }

  public static Limits of(Config config) {
    return of(config, Runtime.getRuntime().maxMemory());
  }

  /**
   * Reads the limits, and throws {@link IllegalArgumentException} if one is out of range. A missing
   * setting has its default; a default of 0 stands for one derived from the heap size.
   */
  public static Limits of(Config config, long maxHeapBytes) {
    Map<Limit, Long> values = new EnumMap<>(Limit.class);
    for (Limit limit : Limit.values()) {
      long value = config.hasPath(limit.setting()) ? read(config, limit) : limit.defaultValue;
      long heapBasedDefault =
          maxHeapBytes / (limit.unit == Limit.Unit.BYTES ? HEAP_DIVISOR : TASK_BYTES);
      values.put(limit, value == 0 ? heapBasedDefault : value);
    }
    return new Limits(values);
  }

  private static long read(Config config, Limit limit) {
    String key = limit.setting();
    long value =
        switch (limit.unit) {
          case COUNT -> config.getLong(key);
          case BYTES -> config.getBytes(key);
          case SECONDS -> config.getDuration(key).toSeconds();
        };
    long minValue = Math.min(1, limit.defaultValue);
    if (value < minValue || value > limit.maxValue) {
      String unit =
          switch (limit.unit) {
            case COUNT -> "";
            case BYTES -> " bytes";
            case SECONDS -> " seconds";
          };
      throw new IllegalArgumentException(
          key
              + ": "
              + config.getValue(key).unwrapped()
              + " (expected: "
              + minValue
              + " to "
              + limit.maxValue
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
  public long max(Limit limit) {
    return Objects.requireNonNull(values.get(limit));
  }

  public Optional<Exceeded> check(Limit limit, String description, long value) {
    return value > max(limit) ? Optional.of(exceeded(limit, description, value)) : Optional.empty();
  }

  /** Like {@link #check}, but a value that already exceeded the limit may stay or shrink. */
  public Optional<Exceeded> checkGrowth(
      Limit limit, String description, long value, LongSupplier before) {
    return check(limit, description, value).filter(above -> value > before.getAsLong());
  }

  public Exceeded exceeded(Limit limit, String description, long value) {
    return new Exceeded(limit, description, value, max(limit));
  }
}
