package io.skep.model.inventory;

import java.util.List;
import java.util.Optional;

/**
 * What a node has of some local volumes, and how much room it has for more.
 *
 * @param volumes one for each name that was asked for, in that order
 * @param freeBytes what a move may use where the engine keeps volumes; less than is free there, as
 *     a move leaves a reserve
 * @param freeFiles the same for inodes; very large if the file system has no such limit
 * @param obstacle why no volume can move to or from this node, in words; empty if one can
 */
public record VolumeSurvey(List<Volume> volumes, long freeBytes, long freeFiles, String obstacle) {
  /**
   * One volume, which need not exist.
   *
   * @param empty whether it has no files; true if it does not exist
   * @param bytes its size on the disk; 0 if it was not measured
   * @param files the number of its inodes; 0 if it was not measured
   * @param obstacle why it cannot be moved or replaced, in words; empty if it can
   * @param users the containers that mount it, running or not
   */
  public record Volume(
      String name,
      boolean exists,
      boolean empty,
      long bytes,
      long files,
      String obstacle,
      List<User> users) {
    /** Copies the list. */
    public Volume {
      users = List.copyOf(users);
    }
  }

  /**
   * A container that mounts a volume.
   *
   * @param task the id of its task; empty for a plain container
   * @param running also if it is paused or restarting
   */
  public record User(String container, String task, boolean running, boolean writable) {}

  /** Copies the list. */
  public VolumeSurvey {
    volumes = List.copyOf(volumes);
  }

  /** Returns the volume with this name, if it was asked for. */
  public Optional<Volume> volume(String name) {
    return volumes.stream().filter(each -> each.name().equals(name)).findFirst();
  }
}
