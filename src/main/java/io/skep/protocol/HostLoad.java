package io.skep.protocol;

import io.skep.model.display.PlainText;
import io.skep.model.image.DiskUse;
import java.util.List;

/**
 * A host's load, memory and disk usage: the response to {@link AgentQuestion.ReadLoad}.
 *
 * @param load the load averages of 1, 5 and 15 minutes
 * @param memoryUsed in bytes, without the caches that the kernel can drop
 */
public record HostLoad(List<Double> load, long memoryUsed, long memoryTotal, List<Disk> disks)
    implements AgentAnswer {
  private static final int MAX_DISKS = 8;
  private static final int MAX_PATH_LENGTH = 200;

  public HostLoad {
    load = load.stream().limit(3).toList();
    disks = disks.stream().limit(MAX_DISKS).toList();
  }

  /** The usage of the file system that holds a directory of the engine or the daemon. */
  public record Disk(String path, DiskUse use) {
    public Disk {
      path = PlainText.shortened(path, MAX_PATH_LENGTH);
    }
  }
}
