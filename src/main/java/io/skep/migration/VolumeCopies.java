package io.skep.migration;

import io.skep.model.EntityKind;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpecs;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Plans the import of cluster volumes from the old Docker Swarm (source) into Skep (target).
 * Neither swarm sees the other's attachments, so a single-node volume is copied only after the old
 * swarm has detached it. The services that mount it are copied first and wait, because Docker Swarm
 * may detach it only after they are removed there. {@code detached} names the volumes that the user
 * declares detached, and {@code hasSecret} tests whether the target has a secret or will get it.
 */
record VolumeCopies(
    Inventory source, Inventory target, Set<String> detached, Predicate<String> hasSecret) {
  private static final String SHARED_STORAGE_WARNING =
      "'docker volume rm' in either swarm destroys the data";

  Stream<ImportStep> steps() {
    return source.volumes().values().stream().map(this::step);
  }

  private ImportStep step(Inventory.Volume old) {
    String name = old.spec().name();
    Inventory.Volume copy = target.volumes().get(name);
    Optional<String> waitReason = waitReason(old);
    if (waitReason.isPresent()) {
      return ImportStep.withoutWork(
          ImportStep.Action.WAIT, EntityKind.VOLUME, name, waitReason.get());
    }
    if (copy != null) {
      return ImportStep.withoutWork(
          ImportStep.Action.KEEP,
          EntityKind.VOLUME,
          name,
          "is there already; " + SHARED_STORAGE_WARNING);
    }
    ClusterVolumeSpec cluster = old.spec().clusterVolumeSpec();
    return new ImportStep(
        ImportStep.Action.CREATE,
        EntityKind.VOLUME,
        name,
        old.storage().isEmpty()
            ? "has no storage yet"
            : "on the same storage; " + SHARED_STORAGE_WARNING,
        new ImportStep.CreateVolume(
            old.spec()
                .withClusterSpec(isDrained(old) ? cluster.withAvailability("active") : cluster)));
  }

  /** Returns the volumes that a service may mount, and that the target must not use yet. */
  List<String> awaitedBy(ServiceSpec service) {
    List<ClusterMount> mounts = ClusterMount.of(service.taskTemplate());
    return source.volumes().values().stream()
        .filter(old -> mounts.stream().anyMatch(mount -> mount.selects(old.spec())))
        .filter(old -> waitReason(old).isPresent())
        .map(old -> old.spec().name())
        .toList();
  }

  private Optional<String> waitReason(Inventory.Volume old) {
    Inventory.Volume copy = target.volumes().get(old.spec().name());
    if (copy == null) {
      return VolumeSpecs.check(old.spec())
          .map(SpecFault::message)
          .or(() -> missingSecret(old))
          .or(() -> inUseReason(old));
    }
    if (!copy.storage().isEmpty() // storage() is the CSI driver's ID of the volume.
        && !old.storage().isEmpty()
        && !copy.storage().equals(old.storage())) {
      return Optional.of(
          "has the storage %s here, but %s in the old swarm"
              .formatted(copy.storage(), old.storage()));
    }
    return inUseReason(old);
  }

  private Optional<String> missingSecret(Inventory.Volume old) {
    return old.spec().clusterVolumeSpec().secrets().stream()
        .map(ClusterVolumeSpec.Credential::secret)
        .filter(hasSecret.negate())
        .findFirst()
        .map(secret -> "needs secret " + secret);
  }

  private Optional<String> inUseReason(Inventory.Volume old) {
    String name = old.spec().name();
    if (old.spec().clusterVolumeSpec().accessMode() != null && !old.spec().mode().needsFencing()) {
      return Optional.empty(); // Several nodes may use it at once.
    }
    if (!isDrained(old) && isMounted(old)) {
      return Optional.of("the old swarm uses it: copy its services, then remove them there");
    }
    return old.attachedTo().isEmpty() || detached.contains(name)
        ? Optional.empty()
        : Optional.of(
            "is still attached to %s; if it stays so, detach it in the storage system and give --detached %s"
                .formatted(String.join(", ", old.attachedTo()), name));
  }

  private boolean isMounted(Inventory.Volume old) {
    return source.services().values().stream()
        .flatMap(service -> ClusterMount.of(service.spec().taskTemplate()).stream())
        .anyMatch(mount -> mount.selects(old.spec()));
  }

  private static boolean isDrained(Inventory.Volume old) {
    return old.spec().clusterVolumeSpec().availability().equals("drain");
  }
}
