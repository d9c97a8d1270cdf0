package io.skep.protocol;

import io.skep.model.display.PlainText;
import io.skep.model.image.DiskUse;
import java.util.List;

/**
 * A host's load averages of 1, 5 and 15 minutes, and its memory and disk usage: the response to
 * {@link AgentQuestion.ReadLoad}. Memory is in bytes, and droppable caches do not count as used.
 */
public record HostLoad(List<Double> load, long memoryUsed, long memoryTotal, List<Disk> disks)
    implements AgentAnswer {
  private static final int MAX_DISKS = 8;
  private static final int MAX_PATH_LENGTH = 200;

  public HostLoad {
    load = load.stream().limit(3).toList();
    disks = disks.stream().limit(MAX_DISKS).toList();
  }

  /** The usage of the file system that holds a directory of Docker Engine or the Skep daemon. */
  public record Disk(String path, DiskUse use) {
    public Disk {
      path = PlainText.shortened(path, MAX_PATH_LENGTH);
    }
  }
}
