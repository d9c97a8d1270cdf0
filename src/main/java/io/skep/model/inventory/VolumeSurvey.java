package io.skep.model.inventory;

import java.util.List;
import java.util.Optional;

/**
 * A node's report on some local volumes and its free space, for moving volumes between nodes.
 *
 * @param volumes one for each requested name, in that order
 * @param freeBytes the space that a move may use in the engine's volume directory: the free space
 *     minus a reserve
 * @param freeFiles the same for inodes; very large if the file system has no such limit
 * @param obstacle why no volume can move to or from this node; empty if moves are possible
 */
public record VolumeSurvey(List<Volume> volumes, long freeBytes, long freeFiles, String obstacle) {
  /**
   * One requested volume; empty if it does not exist. {@code bytes} on disk and {@code files}
   * (inodes) are 0 if not measured. {@code obstacle} is why it cannot be moved or replaced, or
   * empty. {@code users} are the containers that mount it, running or not.
   */
  public record Volume(
      String name,
      boolean exists,
      boolean empty,
      long bytes,
      long files,
      String obstacle,
      List<User> users) {
    public Volume {
      users = List.copyOf(users);
    }
  }

  /**
   * A container that mounts a volume. Its task ID is empty if it is standalone, and it also counts
   * as running while it is paused or restarting.
   */
  public record User(String container, String task, boolean running, boolean writable) {}

  public VolumeSurvey {
    volumes = List.copyOf(volumes);
  }

  public Optional<Volume> volume(String name) {
    return volumes.stream().filter(each -> each.name().equals(name)).findFirst();
  }
}
