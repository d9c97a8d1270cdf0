package io.skep.bench;

import java.util.Collections;
import java.util.List;

/**
 * Samples of something that must stop growing.
 *
 * @param slack what the peak may rise by besides a tenth, as small figures are noisy
 */
record Trend(String name, long slack, List<Long> samples) {
  /** The first third is for caches and limits to fill. */
  boolean keepsGrowing() {
    return peak(2) > peak(1) + peak(1) / 10 + slack;
  }

  private long peak(int third) {
    return Collections.max(
        samples.subList(samples.size() * third / 3, samples.size() * (third + 1) / 3));
  }

  @Override
  public String toString() {
    return "%-22s %6d %6d %6d%s"
        .formatted(name, peak(0), peak(1), peak(2), keepsGrowing() ? "  KEEPS GROWING" : "");
  }
}
