package io.skep.agent.move;

import io.skep.agent.copy.Trees;
import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.VolumeStore;
import io.skep.external.files.Directories;
import io.skep.model.display.PlainText;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.LocalVolumes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;

/**
 * Operations on Docker Engine's local volumes and their directories, for one step of a move of
 * volumes to another node. Volumes cannot be renamed, so a backup is a new volume that takes over
 * the files, named {@code NAME.KIND-MOVE} after the labels below. Methods block.
 */
final class HostVolumes {
  /** Label on each volume that a move created. Its value is the ID of the move. */
  static final String MOVE_LABEL = "io.skep.move";

  /** Label for the origin of such a volume's files, such as "moved", "replaced" or "incoming". */
  static final String KIND_LABEL = "io.skep.move.kind";

  /** Label of a backup volume: the name of the original volume. */
  static final String ORIGINAL_LABEL = "io.skep.move.volume";

  private static final String DATA_DIRECTORY = "_data";
  private static final int MAX_VOLUMES = 1_000;
  private static final Duration ENGINE_TIMEOUT = Duration.ofMinutes(1);

  private final Engine engine;
  private final EngineCalls calls;
  private final Path volumesRoot;

  /** Throws with the reason if this node cannot move volumes. */
  HostVolumes(Engine engine, EngineCalls calls) throws IOException {
    this.engine = engine;
    this.calls = calls;
    this.volumesRoot = call(() -> engine.volumes().directory());
  }

  /** Rejects a move ID or volume names that could escape the engine's volume directory. */
  static void requireValid(String moveId, List<String> names) throws StepRefusedException {
    if (!moveId.matches("[a-zA-Z0-9]{1,64}")) {
      throw new StepRefusedException(
          "move: " + PlainText.quoted(moveId) + " (expected: 1 to 64 letters and digits)");
    }
    if (names.size() > MAX_VOLUMES) {
      throw new StepRefusedException(
          "volumes: " + names.size() + " (expected: <= " + MAX_VOLUMES + ")");
    }
    for (String name : names) {
      if (!LocalVolumes.isVolumeName(name)) {
        throw new StepRefusedException(
            "volume: " + PlainText.quoted(name) + " (expected: the name of a local volume)");
      }
    }
  }

  Path volumesRoot() {
    return volumesRoot;
  }

  Path dataDirectory(String name) {
    return dataDirectory(volumesRoot, name);
  }

  static Path dataDirectory(Path volumesRoot, String name) {
    return volumesRoot.resolve(name).resolve(DATA_DIRECTORY);
  }

  /** Whether the volume's data directory exists; a crash in {@link #moveToBackup} can lose it. */
  boolean hasDirectory(String name) {
    return !Files.notExists(dataDirectory(name), LinkOption.NOFOLLOW_LINKS);
  }

  boolean isEmpty(String name) throws IOException {
    return !hasDirectory(name) || Trees.isEmpty(dataDirectory(name));
  }

  /** Returns the engine's user namespace mappings and whether it uses SELinux. */
  Confinement confinement() throws IOException {
    return call(engine::confinement);
  }

  Optional<VolumeStore.Volume> find(String name) throws IOException {
    return call(() -> engine.volumes().find(name));
  }

  void create(String name, Map<String, String> options, Map<String, String> labels)
      throws IOException {
    call(
        () -> {
          engine.volumes().create(name, options, labels);
          return name;
        });
  }

  void removeIfUnused(String name) throws IOException {
    call(
        () -> {
          engine.volumes().removeIfUnused(name);
          return name;
        });
  }

  Map<String, List<VolumeSurvey.User>> containersUsing(List<String> names) throws IOException {
    return call(() -> engine.volumes().users(names));
  }

  void requireNotInUse(List<String> names, Predicate<VolumeSurvey.User> filter) throws IOException {
    for (Map.Entry<String, List<VolumeSurvey.User>> volume : containersUsing(names).entrySet()) {
      for (VolumeSurvey.User user : volume.getValue()) {
        if (user.running() && filter.test(user)) {
          throw new IOException(
              "the container " + user.container() + " runs with the volume " + volume.getKey());
        }
      }
    }
  }

  /** Returns why a volume can be neither moved nor replaced; empty if it can. */
  String obstacle(String name, VolumeStore.Volume volume) throws IOException {
    if (!volume.driver().equals("local")) {
      return "it has the driver " + PlainText.line(volume.driver());
    }
    if (!volume.options().isEmpty()) {
      // Shows only the keys, because the values can hold the password of a file server.
      String keys = String.join(", ", volume.options().keySet().stream().sorted().toList());
      return "it has driver options (" + PlainText.line(keys) + ")";
    }
    Path directory = volumesRoot.resolve(name);
    if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      return "its directory is missing";
    }
    for (Path each :
        hasDirectory(name) ? List.of(directory, dataDirectory(name)) : List.of(directory)) {
      if (Files.isSymbolicLink(each) || !Trees.isOnMountOf(each, volumesRoot)) {
        return "its directory is a link to another place, a mount or a subvolume";
      }
    }
    return "";
  }

  /** Returns the volume if it exists; throws if it can be neither moved nor replaced. */
  Optional<VolumeStore.Volume> findMovable(String name) throws IOException {
    Optional<VolumeStore.Volume> volume = find(name);
    String obstacle = volume.isEmpty() ? "" : obstacle(name, volume.get());
    if (!obstacle.isEmpty()) {
      throw new IOException("volume " + name + ": " + obstacle);
    }
    return volume;
  }

  /**
   * Moves a volume's files into a new backup volume, and removes the original, or leaves it empty
   * if containers still refer to it. The backup gets none of the original's labels, so that no tool
   * mistakes it for the original. Returns the latest backup's name, possibly from an earlier call.
   */
  Optional<String> moveToBackup(String name, String kind, String moveId) throws IOException {
    if (findMovable(name).isPresent()) {
      if (!isEmpty(name)) {
        createBackup(name, kind, moveId, dataDirectory(name));
      }
      ensureDataDirectory(name);
      removeIfUnused(name);
    }
    return latestBackup(name, kind, moveId);
  }

  /** Moves a directory into a new backup volume for {@code name}; returns the backup's name. */
  String createBackup(String name, String kind, String moveId, Path directory) throws IOException {
    String backup = backupName(name, kind, moveId, countBackups(name, kind, moveId) + 1);
    create(backup, Map.of(), Map.of(MOVE_LABEL, moveId, KIND_LABEL, kind, ORIGINAL_LABEL, name));
    findMovable(backup); // throws if the new volume cannot take the files
    moveIntoVolume(backup, directory);
    return backup;
  }

  /** Moves a backup's files back into a volume; returns the backup of what they replace. */
  Optional<String> restore(String source, String name, String operationId) throws IOException {
    if (findMovable(source).isEmpty() || isEmpty(source)) {
      throw new StepRefusedException("volume " + source + " is missing or empty");
    }
    requireNotInUse(List.of(source, name), _ -> true);
    Optional<String> backup = moveToBackup(name, "replaced", operationId);
    create(name, Map.of(), Map.of());
    moveIntoVolume(name, dataDirectory(source));
    ensureDataDirectory(source);
    removeIfUnused(source);
    return backup;
  }

  /** Removes a volume with its files, and the stopped task containers that still refer to it. */
  void remove(String name) throws IOException {
    List<VolumeSurvey.User> users = containersUsing(List.of(name)).getOrDefault(name, List.of());
    for (VolumeSurvey.User user : users) {
      if (user.running() || user.task().isEmpty()) { // no task ID: a standalone container
        throw new StepRefusedException(
            "volume " + name + " is in use by the container " + user.container());
      }
    }
    call(
        () -> {
          users.forEach(user -> engine.remove(user.container()));
          return name;
        });
    removeIfUnused(name);
    if (find(name).isPresent()) {
      throw new StepRefusedException("the engine has not removed volume " + name);
    }
  }

  /** Returns the name of this move's latest backup of the volume, without changing anything. */
  Optional<String> latestBackup(String name, String kind, String moveId) throws IOException {
    int count = countBackups(name, kind, moveId);
    return count == 0 ? Optional.empty() : Optional.of(backupName(name, kind, moveId, count));
  }

  /** Counts the backups. There are several if the volume got new files before a retry. */
  private int countBackups(String name, String kind, String moveId) throws IOException {
    int count = 0;
    while (!isEmpty(backupName(name, kind, moveId, count + 1))) {
      count++;
    }
    return count;
  }

  private static String backupName(String name, String kind, String moveId, int number) {
    String suffix = "." + kind + "-" + moveId + (number > 1 ? "-" + number : "");
    return name.substring(
            0, Math.min(name.length(), LocalVolumes.MAX_NAME_LENGTH - suffix.length()))
        + suffix;
  }

  /** Atomically moves a directory into place as a volume's data. Fails if the volume has files. */
  void moveIntoVolume(String name, Path directory) throws IOException {
    Directories.sync(volumesRoot);
    Directories.move(directory, dataDirectory(name));
  }

  private void ensureDataDirectory(String name) throws IOException {
    if (!hasDirectory(name)) {
      Path created = Files.createDirectory(dataDirectory(name));
      Confinement confinement = confinement();
      if (confinement.users().toHostId(0) != 0) { // the engine remaps root (userns-remap)
        Files.setAttribute(created, "unix:uid", confinement.users().toHostId(0));
        Files.setAttribute(created, "unix:gid", confinement.groups().toHostId(0));
      }
    }
  }

  private <T> T call(Callable<T> call) throws IOException {
    CompletableFuture<T> result = calls.run(ENGINE_TIMEOUT, call);
    try {
      return result.get();
    } catch (InterruptedException e) {
      result.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the work was cancelled");
    } catch (ExecutionException e) {
      throw new IOException(
          e.getCause() instanceof EngineException refused ? refused.message() : "" + e.getCause(),
          e.getCause());
    }
  }
}
