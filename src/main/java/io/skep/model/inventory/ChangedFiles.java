package io.skep.model.inventory;

import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Chooses the changes of a container's file system that may be somebody's data. */
public final class ChangedFiles {
  private static final int MAX_PATHS = 8;

  /** What programs create again at each start, and what the engine puts into a container. */
  private static final Pattern TRANSIENT =
      Pattern.compile(
          "(/var)?/(run|tmp)|(/var)?/run/.*|/(dev|proc|sys|var/cache)(/.*)?|(/usr)?/sbin/docker-init"
              + "|.*/__pycache__(/.*)?|.*\\.(pid|sock)",
          Pattern.DOTALL);

  private ChangedFiles() {}

  /**
   * Returns the files among the paths that the engine lists. It also lists the directories above
   * each, and the places of mounts.
   *
   * @param targets the paths of the container's mounts
   */
  public static Inventory.OwnFiles of(
      String container, Collection<String> changed, Collection<String> targets) {
    NavigableSet<String> all = new TreeSet<>(changed);
    List<String> files =
        all.stream()
            .filter(path -> !String.valueOf(all.ceiling(path + "/")).startsWith(path + "/"))
            .filter(path -> !TRANSIENT.matcher(path).matches())
            .filter(path -> targets.stream().noneMatch(it -> (path + "/").startsWith(it + "/")))
            .toList();
    return new Inventory.OwnFiles(
        container, files.stream().limit(MAX_PATHS).toList(), files.size());
  }
}
