package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.StackChanges;
import io.skep.entity.volume.Volume;
import io.skep.model.EntityKind;
import io.skep.model.VolumeId;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import io.skep.model.volume.VolumeSpecs;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Compares the cluster volumes in a stack's files with the swarm. Existing ones never change. */
record DeclaredVolumes(SwarmView view, List<String> warnings, List<String> problems) {
  /** Returns the volumes to create. {@code secrets} looks up a secret by its name in the files. */
  List<StackChanges.NewVolume> volumesToCreate(
      StackSpec stack,
      Function<String, Optional<StackChanges.SharedObject>> secrets,
      Supplier<String> ids) {
    List<StackChanges.NewVolume> toCreate = new ArrayList<>();
    for (VolumeSpec declared : stack.volumes()) {
      VolumeSpec spec = withSecretIds(declared, secrets);
      VolumeId id = view.shared().volumes().named(spec.name()).orElse(null);
      SpecFault fault = VolumeSpecs.check(spec).orElse(null);
      if (fault != null) {
        problems.add("volume " + spec.name() + ": " + fault.message());
      } else if ((id == null || checkExisting(spec, view.shared().volumes().get(id).orElseThrow()))
          && checkDriverExists(spec)) {
        toCreate.add(
            new StackChanges.NewVolume(
                new StackChanges.SharedObject(
                    EntityKind.VOLUME, id == null ? ids.get() : id.value(), spec.name()),
                spec));
      }
    }
    return toCreate;
  }

  private static VolumeSpec withSecretIds(
      VolumeSpec spec, Function<String, Optional<StackChanges.SharedObject>> secrets) {
    ClusterVolumeSpec cluster = spec.clusterVolumeSpec();
    return spec.withClusterSpec(
        cluster.withSecrets(
            cluster.secrets().stream()
                .map(
                    each ->
                        new ClusterVolumeSpec.Credential(
                            each.key(),
                            secrets
                                .apply(each.secret())
                                .map(StackChanges.SharedObject::id)
                                .orElse(each.secret())))
                .toList()));
  }

  /** Checks an existing volume, and returns whether its driver has yet to create it. */
  private boolean checkExisting(VolumeSpec spec, Volume volume) {
    String name = volume.name();
    String differences = String.join(", ", VolumeDifferences.between(volume.spec(), spec));
    if (volume.stage() != Volume.Stage.PRESENT) {
      problems.add("volume " + name + " is being removed; deploy again when it is gone");
    } else if (differences.isEmpty()) {
      return volume.info() == null; // Null until the driver has created it.
    } else if (volume.info() == null) {
      problems.add(
          "volume %s exists with other settings (%s), and its driver has not created it; run 'docker volume rm %s' first"
              .formatted(name, differences, name));
    } else {
      warnings.add(
          "volume %s exists with other settings (%s), and stays as it is"
              .formatted(name, differences));
    }
    return false;
  }

  private boolean checkDriverExists(VolumeSpec spec) {
    List<String> known =
        view.nodes().values().stream()
            .flatMap(node -> Stream.ofNullable(node.value().description()))
            .flatMap(description -> description.csiInfo().stream())
            .map(CsiInfo::pluginName)
            .distinct()
            .sorted()
            .toList();
    boolean found = known.stream().anyMatch(each -> CsiInfo.sameDriver(each, spec.driver()));
    if (!found) {
      problems.add(
          "volume %s: no node has the driver %s (expected: %s)"
              .formatted(
                  spec.name(),
                  spec.driver(),
                  known.isEmpty()
                      ? "a CSI driver on the managers, and on the nodes that mount it"
                      : "one of " + String.join(", ", known)));
    }
    return found;
  }

  /** Warns of the stack's volumes that the files no longer use, which {@code --prune} keeps. */
  void warnOfOrphans(StackSpec stack) {
    for (VolumeId id : new TreeMap<>(view.shared().volumes().names()).values()) {
      VolumeSpec spec = view.shared().volumes().get(id).orElseThrow().spec();
      if (stack.name().equals(spec.labels().get(StackSpec.NAMESPACE))
          && stack.volumes().stream().noneMatch(each -> each.name().equals(spec.name()))
          && stack.services().stream()
              .flatMap(each -> ClusterMount.of(each.spec().taskTemplate()).stream())
              .noneMatch(mount -> mount.selects(spec))) {
        warnings.add(
            "volume " + spec.name() + " is not in the files, and stays; --prune deletes no data");
      }
    }
  }
}
