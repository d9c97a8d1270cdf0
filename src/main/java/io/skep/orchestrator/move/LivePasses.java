package io.skep.orchestrator.move;

import java.util.List;

/**
 * Decides how many passes copy a volume to another node while its tasks still run. Each pass sends
 * what changed during the previous one, so that little is left to copy once the tasks stop.
 */
public final class LivePasses {
  /** After a pass of at most this size, the rest is copied with the tasks stopped. */
  private static final long SMALL_PASS_BYTES = 8 << 20;

  private static final int MAX_PASSES = 6;

  private LivePasses() {}

  /**
   * Whether another pass would shorten the downtime: the last pass was large, but clearly smaller
   * than the one before. A large first pass is always followed by a second, because it does not
   * show how fast the data change.
   */
  public static boolean needsAnother(List<Long> bytesPerPass) {
    int passes = bytesPerPass.size();
    return passes == 0
        || (passes < MAX_PASSES
            && bytesPerPass.getLast() > SMALL_PASS_BYTES
            && (passes == 1 || bytesPerPass.getLast() < bytesPerPass.get(passes - 2) * 3 / 4));
  }
}
