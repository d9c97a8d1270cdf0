package io.skep.agent.data;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.FoundVolume;
import io.skep.model.data.VolumeFinding;
import io.skep.model.data.VolumeWriter;
import io.skep.model.inventory.VolumeSurvey.User;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a container's local volumes before the container is created and before it starts. It must
 * not start on a volume that has lost its files, nor while another instance of the same program
 * writes to the volume. Also reports the state of volumes to the leader.
 *
 * <p>A volume is "marked" by storing an ID beside its data. The marker also says whether the volume
 * had files while idle; if it {@code keepsFiles}, finding it empty later means data loss. A volume
 * is "claimed" while it is being moved to another node. Its "services" are those whose data it
 * holds, and its "users" are the containers that mount it. A container "allows sharing" by a label.
 *
 * <p>Thread-safe. Methods block, and throw {@link EngineException} if a retry may help.
 */
public final class VolumeGate {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeGate.class);

  /**
   * A container about to be created or started. {@code mounts} says for each volume name whether it
   * is writable, and {@code expected} has the leader's records of at least those volumes.
   */
  public record Request(
      VolumeWriter container, Map<String, Boolean> mounts, List<ExpectedVolume> expected) {
    private List<ExpectedVolume> mountedVolumes() {
      return expected.stream().filter(each -> mounts.containsKey(each.name())).toList();
    }

    private boolean writes(String volume) {
      return mounts.getOrDefault(volume, false);
    }
  }

  public sealed interface Obstacle {}

  /** A volume has lost its files; {@code restoringContainer}, if not empty, is restoring them. */
  public record LostVolume(
      String volume,
      CopyState state,
      String movedTo,
      boolean isKnownToLeader,
      String restoringContainer)
      implements Obstacle {
    public String message() {
      return "volume %s %s"
          .formatted(
              volume,
              restoringContainer.isEmpty()
                  ? state.describe(movedTo)
                  : "is being filled by container " + restoringContainer);
    }
  }

  /** Another container runs the same program on a volume. */
  public record SecondWriter(String volume, VolumeWriter other) implements Obstacle {}

  private final Engine engine;
  private final VolumeDisk disk;

  /** Held from a check until the request is in {@link #starting}, so two writers cannot pass. */
  private final ReentrantLock admissionLock = new ReentrantLock();

  private final Set<Request> starting = ConcurrentHashMap.newKeySet();

  public VolumeGate(Engine engine, VolumeDisk disk) {
    this.engine = engine;
    this.disk = disk;
  }

  /**
   * Returns the lost volume, if any, that forbids creating the container. Creating the container
   * would recreate the volume, and might fill it with files from the image.
   */
  public Optional<LostVolume> beforeCreate(Request request) throws IOException {
    List<ExpectedVolume> needed =
        request.mountedVolumes().stream().filter(each -> !each.services().isEmpty()).toList();
    if (needed.isEmpty() || !engine.hasVolumes()) {
      return Optional.empty();
    }
    disk.invalidateCache();
    Map<String, List<User>> users = runningUsers(needed);
    for (ExpectedVolume volume : needed) {
      Optional<LostVolume> lost =
          findLoss(
              volume, disk.inspect(volume.name()), users.getOrDefault(volume.name(), List.of()));
      // A moved volume blocks even a possible restore job, as its data is on another host.
      boolean wasMoved =
          lost.filter(it -> it.state() == CopyState.MOVED && !it.isKnownToLeader()).isPresent()
              && !request.container().allowsSharing();
      if (wasMoved || (lost.isPresent() && isBlockedByLoss(request, volume))) {
        return lost;
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a lost volume blocks the container. A container that may write and runs a different
   * program than the volume's services is let through, because it may be restoring the data.
   */
  private boolean isBlockedByLoss(Request request, ExpectedVolume volume) {
    VolumeWriter container = request.container();
    return !container.allowsSharing()
        && (!request.writes(volume.name())
            || volume.services().stream()
                .anyMatch(
                    service ->
                        service.name().equals(container.ownerServiceName())
                            || container.isComposeVersionOf(service.name())
                            || withImageDefaults(container)
                                .program()
                                .sameAs(engine.volumes().withImageDefaults(service.program()))));
  }

  /**
   * Returns the reason, if any, why the container must not start. If there is none, the container
   * counts as a writer until {@link #endStart} is called, which the caller must always do.
   */
  public Optional<Obstacle> beforeStart(Request request) throws IOException {
    if (request.mounts().isEmpty() || !engine.hasVolumes()) {
      return Optional.empty();
    }
    Optional<Obstacle> obstacle = beforeCreate(request).map(Obstacle.class::cast);
    if (obstacle.isPresent()) {
      return obstacle;
    }
    try {
      admissionLock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted before a start", e);
    }
    try {
      obstacle = findSecondWriter(request).map(Obstacle.class::cast);
      if (obstacle.isEmpty()) {
        starting.add(request);
      }
    } finally {
      admissionLock.unlock();
    }
    if (obstacle.isEmpty() && !request.container().serviceName().isEmpty()) {
      markForTask(request);
    }
    return obstacle;
  }

  /** Ends a start that {@link #beforeStart} allowed, whether or not it succeeded. */
  public void endStart(Request request) {
    starting.remove(request);
  }

  /** Returns a running or starting container whose writes conflict with the request's. */
  public Optional<SecondWriter> findSecondWriter(Request request) {
    List<ExpectedVolume> written =
        request.mountedVolumes().stream().filter(each -> request.writes(each.name())).toList();
    // Copy before listing containers, so that one that starts in between is in either list.
    List<Request> others = List.copyOf(starting);
    Map<String, List<User>> users = runningUsers(written);
    for (ExpectedVolume volume : written) {
      Optional<VolumeWriter> other =
          Stream.concat(
                  writers(users.getOrDefault(volume.name(), List.of())).stream(),
                  others.stream()
                      .filter(each -> each.writes(volume.name()))
                      .map(each -> withImageDefaults(each.container())))
              .filter(each -> !each.container().equals(request.container().container()))
              // In sharing mode WATCHED, conflicts are reported but block no container.
              .filter(_ -> volume.sharing() != ExpectedVolume.Sharing.WATCHED)
              .filter(each -> conflicts(withImageDefaults(request.container()), each, volume))
              .findFirst();
      if (other.isPresent()) {
        return Optional.of(new SecondWriter(volume.name(), other.get()));
      }
    }
    return Optional.empty();
  }

  /** Marks the volumes that a task writes as not idle, except lost ones that a service needs. */
  private void markForTask(Request request) throws IOException {
    for (String name : new TreeSet<>(request.mounts().keySet())) {
      ExpectedVolume volume =
          request.mountedVolumes().stream()
              .filter(each -> each.name().equals(name))
              .findFirst()
              .orElse(null);
      if (request.writes(name)
          && (volume == null
              || volume.services().isEmpty()
              || findLoss(volume, disk.inspect(name), List.of()).isEmpty())) {
        mark(name, false);
      }
    }
  }

  /** Returns the state of each volume, and marks those that are neither lost nor being moved. */
  public List<VolumeFinding> check(List<ExpectedVolume> expected) {
    Map<String, List<User>> running = runningUsers(expected);
    List<VolumeFinding> findings = new ArrayList<>();
    for (ExpectedVolume volume : expected) {
      try {
        if (!volume.claimed() || !volume.services().isEmpty()) {
          findings.add(check(volume, running.getOrDefault(volume.name(), List.of())));
        }
      } catch (IOException e) {
        LOG.debug("cannot check volume {}: {}", volume.name(), e.toString());
      }
    }
    return findings;
  }

  private VolumeFinding check(ExpectedVolume volume, List<User> users) throws IOException {
    FoundVolume found = disk.inspect(volume.name());
    Optional<LostVolume> lost = findLoss(volume, found, users);
    if (lost.isPresent() && lost.get().state() != volume.state()) {
      disk.invalidateCache(); // The engine's data root may have changed.
      found = disk.inspect(volume.name());
      lost = findLoss(volume, found, users);
    }
    if (lost.isEmpty() && found.exists() && !volume.claimed()) {
      boolean idle =
          users.isEmpty() && starting.stream().noneMatch(each -> each.writes(volume.name()));
      boolean filledWhileIdle =
          volume.keepsFiles()
              && found.files() == CopyState.FILLED
              && (idle || (found.filledWhileIdle() && !hasTask(users)));
      found = mark(volume.name(), filledWhileIdle).orElse(found);
    }
    List<VolumeWriter> writers =
        users.stream().filter(User::writable).count() < 2 ? List.of() : writers(users);
    return new VolumeFinding(
        volume.name(),
        found.exists(),
        found.validId(),
        lost.map(LostVolume::state).orElse(found.exists() ? found.files() : volume.state()),
        lost.map(LostVolume::movedTo).orElse(""),
        !users.isEmpty(),
        writers.stream()
            .filter(
                one ->
                    writers.stream()
                        .anyMatch(other -> !one.equals(other) && conflicts(one, other, volume)))
            .map(VolumeWriter::container)
            .sorted()
            .limit(VolumeFinding.MAX_SECOND_WRITERS)
            .toList());
  }

  /**
   * Returns the volume's loss, if any. A lost volume stays lost while a container is restoring it,
   * so that no task starts on partial data.
   */
  private Optional<LostVolume> findLoss(ExpectedVolume volume, FoundVolume found, List<User> users)
      throws IOException {
    Optional<String> movedTo =
        found.files() == CopyState.EMPTY ? disk.movedTo(volume.name()) : Optional.empty();
    CopyState state = volume.stateOf(found, movedTo.isPresent(), hasTask(users));
    if (state.isLost()) {
      return Optional.of(
          new LostVolume(volume.name(), state, movedTo.orElse(""), volume.state().isLost(), ""));
    }
    // The disk shows no loss. A recorded loss ends if the absent disk is back or nobody restores.
    if (!volume.state().isLost()
        || (volume.state() == CopyState.MISSING
            && found.validId().equals(volume.id())
            && !volume.id().isEmpty())) {
      return Optional.empty();
    }
    return writers(users).stream()
        .filter(
            writer ->
                volume.services().stream().noneMatch(it -> it.name().equals(writer.serviceName())))
        .findFirst()
        .map(
            restoringContainer ->
                new LostVolume(
                    volume.name(),
                    volume.state(),
                    "another host",
                    true,
                    restoringContainer.container()));
  }

  /** Marks a volume. Failures, such as a full disk, are only logged so that tasks still start. */
  private Optional<FoundVolume> mark(String name, boolean filledWhileIdle) {
    try {
      return Optional.of(disk.mark(name, filledWhileIdle));
    } catch (IOException e) {
      LOG.debug("cannot store the ID of volume {}: {}", name, e.toString());
      return Optional.empty();
    }
  }

  private boolean conflicts(VolumeWriter one, VolumeWriter other, ExpectedVolume volume) {
    return one.conflictsWith(other, volume.sharing(), () -> disk.holdsDatabase(volume.name()));
  }

  private static boolean hasTask(List<User> users) {
    return users.stream().anyMatch(user -> !user.task().isEmpty());
  }

  private Map<String, List<User>> runningUsers(List<ExpectedVolume> volumes) {
    Map<String, List<User>> users =
        new HashMap<>(
            volumes.isEmpty()
                ? Map.of()
                : engine.volumes().users(volumes.stream().map(ExpectedVolume::name).toList()));
    users.replaceAll((_, all) -> all.stream().filter(User::running).toList());
    return users;
  }

  private List<VolumeWriter> writers(List<User> users) {
    return users.stream()
        .filter(User::writable)
        .flatMap(user -> engine.volumes().describeWriter(user.container()).stream())
        .map(this::withImageDefaults)
        .toList();
  }

  private VolumeWriter withImageDefaults(VolumeWriter writer) {
    return new VolumeWriter(
        writer.container(), writer.labels(), engine.volumes().withImageDefaults(writer.program()));
  }
}
