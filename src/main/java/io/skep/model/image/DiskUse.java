package io.skep.model.image;

import java.util.Locale;

/** The usage of a file system, in bytes. {@code available} excludes the reserve for root. */
public record DiskUse(long used, long available) {
  /** Rounded up, as {@code df} shows it. */
  public int percent() {
    return used == 0 ? 0 : (int) Math.ceilDiv(used * 100, used + available);
  }

  /** Whether an engine's error says that its disk is full. */
  public static boolean isOutOfSpace(String error) {
    return error.toLowerCase(Locale.ROOT).contains("no space left");
  }
}
