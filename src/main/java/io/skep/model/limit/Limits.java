package io.skep.model.limit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The value of each {@link Limit}. Immutable. */
public final class Limits {
  /** The defaults, for the heap of this process. */
  public static final Limits DEFAULT = of(ConfigFactory.empty());

  /** The heap that is set aside for each task: for itself, its predecessors and its events. */
  private static final long TASK_BYTES = 16 << 10;

  private static final long SHARES_OF_HEAP = 4;

  private final Map<Limit, Long> values;

  private Limits(Map<Limit, Long> values) {
    this.values = values;
  }

  /** Reads the settings for the heap of this process; see {@link #of(Config, long)}. */
  public static Limits of(Config all) {
    return of(all, Runtime.getRuntime().maxMemory());
  }

  /**
   * Reads the settings. Those that are missing have their defaults.
   *
   * @param heap the largest size of the heap in bytes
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

  /** Returns these limits with another value for one. */
  public Limits with(Limit limit, long value) {
    Map<Limit, Long> next = new EnumMap<>(values);
    next.put(limit, value);
    return new Limits(next);
  }

  /** The highest value that is allowed: a count, bytes or seconds. */
  public long most(Limit limit) {
    return Objects.requireNonNull(values.get(limit));
  }

  /**
   * Refuses a value above a limit.
   *
   * @param what names the value for the client
   */
  public Optional<Exceeded> check(Limit limit, String what, long value) {
    return value > most(limit) ? Optional.of(exceeded(limit, what, value)) : Optional.empty();
  }

  /** Like {@link #check}, but what is above the limit already may stay as it is, or shrink. */
  public Optional<Exceeded> checkGrowth(Limit limit, String what, long value, LongSupplier before) {
    return check(limit, what, value).filter(above -> value > before.getAsLong());
  }

  /** The refusal of a value that is known to be too high. */
  public Exceeded exceeded(Limit limit, String what, long value) {
    return new Exceeded(limit, what, value, most(limit));
  }
}
