package io.skep.protocol;

import io.skep.model.display.PlainText;
import io.skep.model.image.DiskUse;
import java.util.List;

/**
 * The answer to {@link AgentQuestion.ReadLoad}. Sizes are in bytes.
 *
 * @param load the load averages of 1, 5 and 15 minutes
 * @param memoryUsed without the caches that the kernel can drop
 */
public record HostLoad(List<Double> load, long memoryUsed, long memoryTotal, List<Disk> disks)
    implements AgentAnswer {
  private static final int MOST_DISKS = 8;
  private static final int LONGEST_PATH = 200;

  /** Bounds the lists. */
  public HostLoad {
    load = load.stream().limit(3).toList();
    disks = disks.stream().limit(MOST_DISKS).toList();
  }

  /** The file system of a directory of the engine or the daemon. */
  public record Disk(String path, DiskUse use) {
    /** Bounds the path. */
    public Disk {
      path = PlainText.shortened(path, LONGEST_PATH);
    }
  }
}
