package io.skep.orchestrator.move;

import java.util.List;

/** Decides how often volumes are copied while their tasks run. */
public final class LivePasses {
  /** So much may be left for the stop, in bytes. */
  private static final long LITTLE = 8 << 20;

  private static final int MOST = 6;

  private LivePasses() {}

  /**
   * Whether another pass would shorten the stop: the last has sent much, but clearly less than the
   * one before. The first pass says nothing about how fast the data change.
   *
   * @param sent the bytes of each pass so far
   */
  public static boolean needsAnother(List<Long> sent) {
    int passes = sent.size();
    return passes == 0
        || (passes < MOST
            && sent.getLast() > LITTLE
            && (passes == 1 || sent.getLast() < sent.get(passes - 2) * 3 / 4));
  }
}
