package io.skep.model.inventory;

import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Filters a container's file system changes ({@code docker diff}) for possible user data. */
public final class ChangedFiles {
  private static final int MAX_PATHS = 8;

  /** Files that programs re-create at each start, or that the engine puts into a container. */
  private static final Pattern TRANSIENT =
      Pattern.compile(
          "(/var)?/(run|tmp)|(/var)?/run/.*|/(dev|proc|sys|var/cache)(/.*)?|(/usr)?/sbin/docker-init"
              + "|.*/__pycache__(/.*)?|.*\\.(pid|sock)",
          Pattern.DOTALL);

  private ChangedFiles() {}

  /** Omits the parent directories, transient files and mount points that the engine also lists. */
  public static Inventory.OwnFiles of(
      String container, Collection<String> changed, Collection<String> mountTargets) {
    NavigableSet<String> all = new TreeSet<>(changed);
    List<String> files =
        all.stream()
            .filter(path -> !String.valueOf(all.ceiling(path + "/")).startsWith(path + "/"))
            .filter(path -> !TRANSIENT.matcher(path).matches())
            .filter(
                path -> mountTargets.stream().noneMatch(it -> (path + "/").startsWith(it + "/")))
            .toList();
    return new Inventory.OwnFiles(
        container, files.stream().limit(MAX_PATHS).toList(), files.size());
  }
}
