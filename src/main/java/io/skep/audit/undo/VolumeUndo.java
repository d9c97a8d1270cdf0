package io.skep.audit.undo;

import static java.util.Objects.requireNonNull;

import io.skep.audit.difference.Difference;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeRejection;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Plans the undo of changes to cluster volumes, as far as that is safe: only the availability is
 * restored. No step removes a volume, or creates one that would be missing its data.
 */
final class VolumeUndo {
  /** A volume before the oldest and after the newest of the reverted events; null if absent. */
  private record BeforeAfter(@Nullable Volume before, @Nullable Volume after) {}

  private final Map<VolumeId, BeforeAfter> changes = new LinkedHashMap<>();
  private final List<UndoPlan.Step> steps = new ArrayList<>();
  private final List<String> conflicts = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final SwarmView view;
  private final SwarmView readable; // Only the objects that the client may read.

  VolumeUndo(SwarmView view, SwarmView readable) {
    this.view = view;
    this.readable = readable;
  }

  /** Adds an event of a volume; must be called with the newest event first. */
  void revert(LoggedEvent event, SwarmView viewBefore, SwarmView viewAfter) {
    VolumeId id = new VolumeId(event.id());
    changes.merge(
        id,
        new BeforeAfter(existingVolume(viewBefore, id), existingVolume(viewAfter, id)),
        (newer, older) -> new BeforeAfter(older.before(), newer.after()));
  }

  private static @Nullable Volume existingVolume(SwarmView view, VolumeId id) {
    return view.shared()
        .volumes()
        .get(id)
        .filter(it -> it.stage() == Volume.Stage.PRESENT)
        .orElse(null);
  }

  /** Returns the other objects' plan, extended by the steps and messages for volumes. */
  UndoPlan addTo(UndoPlan others) {
    conflicts.addAll(others.conflicts());
    notes.addAll(others.notes());
    changes.forEach(this::plan);
    others.steps().forEach(this::checkMountedVolumes);
    steps.addAll(others.steps());
    return new UndoPlan(steps, conflicts, notes);
  }

  private void plan(VolumeId id, BeforeAfter change) {
    Volume before = change.before();
    Volume after = change.after();
    if (before == null) {
      Optional.ofNullable(existingVolume(view, id))
          .ifPresent(
              volume ->
                  notes.add(
                      "volume %1$s stays, as an undo deletes no data; 'docker volume rm %1$s' does"
                          .formatted(volume.name())));
    } else if (after == null) {
      planRemoved(before);
    } else if (!before.availability().equals(after.availability())) {
      planUpdated(id, before, after);
    } else if (before.suspended()) {
      notes.add("volume " + before.name() + " was resumed, which cannot be undone");
    }
  }

  private void planRemoved(Volume before) {
    if (view.shared()
        .volumes()
        .named(before.name())
        .map(id -> existingVolume(view, id))
        .isPresent()) {
      notes.add("volume " + before.name() + " exists again, and stays as it is");
    } else {
      conflicts.add(
          ("volume %s was removed, and is not created again: it would be empty, unless --force has"
                  + " left its data with driver %s; for that data, create it with the same name and settings")
              .formatted(before.name(), before.spec().driver()));
    }
  }

  private void planUpdated(VolumeId id, Volume before, Volume after) {
    String subject = "volume " + before.name();
    Volume current = existingVolume(view, id);
    if (current == null) {
      conflicts.add(subject + " was removed since");
    } else if (existingVolume(readable, id) == null) {
      conflicts.add(subject + " was changed since, and you may not read it");
    } else if (current.availability().equals(before.availability())) {
      notes.add(subject + " has the availability " + before.availability() + " again");
    } else if (!current.availability().equals(after.availability())) {
      conflicts.add(subject + " has another availability since");
    } else if (current.suspended()) {
      // Suspended: a swarm restore has blocked its driver calls. Any update would resume them.
      conflicts.add(new VolumeRejection.Suspended(before.name()).message());
    } else {
      steps.add(
          new UndoPlan.Step(
              UndoPlan.Action.UPDATE,
              EntityKind.VOLUME,
              id.value(),
              before.name(),
              before.spec().clusterVolumeSpec(),
              requireNonNull(view.shared().volumes().all().get(id)).index(),
              List.of(
                  Difference.of("availability", current.availability(), before.availability()))));
    }
  }

  /** Adds a conflict if a step restores a mount of a missing volume, which blocks tasks. */
  private void checkMountedVolumes(UndoPlan.Step step) {
    if (step.spec() instanceof ServiceSpec spec) {
      List<ClusterMount> currentMounts =
          view.service(new ServiceId(step.id()))
              .map(it -> ClusterMount.of(it.value().spec().taskTemplate()))
              .orElse(List.of());
      for (ClusterMount mount : ClusterMount.of(spec.taskTemplate())) {
        if (!currentMounts.contains(mount) && view.shared().volumes().selectedBy(mount).isEmpty()) {
          conflicts.add(
              "service %s needs the cluster volume %s, which is gone"
                  .formatted(step.name(), mount.source()));
        }
      }
    }
  }
}
