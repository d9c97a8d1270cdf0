package io.skep.audit.difference;

import java.math.BigDecimal;
import java.time.Duration;

/** Formats numbers in human-readable units, without rounding, so distinct values stay distinct. */
final class Units {
  private static final String PREFIXES = "KMGTP";

  private Units() {}

  /** Returns {@code 1m30s} or {@code 500ms}. */
  static String duration(long nanos) {
    if (nanos > 0 && nanos < 1_000_000_000) {
      return nanos < 1_000_000 ? nanos + "ns" : decimal(nanos, 6) + "ms";
    }
    if (nanos <= 0) {
      return decimal(nanos, 9) + "s";
    }
    Duration all = Duration.ofNanos(nanos);
    long rest = nanos % Duration.ofMinutes(1).toNanos();
    return (all.toHours() == 0 ? "" : all.toHours() + "h")
        + (all.toMinutesPart() == 0 ? "" : all.toMinutesPart() + "m")
        + (rest == 0 ? "" : decimal(rest, 9) + "s");
  }

  /** Returns {@code 1.5GiB}, {@code 200MB} or {@code 1234B}. */
  static String size(long bytes) {
    for (int power = PREFIXES.length(); power > 0; power--) {
      for (long base : new long[] {1024, 1000}) {
        long unit = Math.powExact(base, power);
        if (bytes >= unit && bytes % (unit / 4) == 0) { // exact with two decimals
          return BigDecimal.valueOf(bytes).divide(BigDecimal.valueOf(unit)).toPlainString()
              + PREFIXES.charAt(power - 1)
              + (base == 1024 ? "iB" : "B");
        }
      }
    }
    return bytes + "B";
  }

  static String cpus(long nanoCpus) {
    return decimal(nanoCpus, 9);
  }

  static String permissions(long mode) {
    return "0" + Long.toOctalString(mode);
  }

  private static String decimal(long value, int places) {
    return BigDecimal.valueOf(value, places).stripTrailingZeros().toPlainString();
  }
}
