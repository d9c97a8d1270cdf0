package io.skep.model.image;

import java.util.Locale;

/**
 * How full a file system is, in bytes.
 *
 * @param available without the reserve for root
 */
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
