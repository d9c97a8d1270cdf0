package io.skep.model.volume;

import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.fault.SpecFaults;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A task's mount of type {@code cluster}; the source is a CSI volume or {@code group:NAME}. */
public record ClusterMount(String source, String target, boolean writes) {
  public static final String TYPE = "cluster";

  private static final String GROUP = "group:";

  public static List<ClusterMount> of(@Nullable TaskSpec spec) {
    ContainerSpec container = spec == null ? null : spec.containerSpec();
    List<Mount> mounts = container == null ? null : container.mounts();
    return mounts == null
        ? List.of()
        : mounts.stream()
            .filter(mount -> TYPE.equalsIgnoreCase(mount.type()))
            .map(
                mount ->
                    new ClusterMount(
                        SpecFaults.orEmpty(mount.source()),
                        SpecFaults.orEmpty(mount.target()),
                        !mount.readOnly()))
            .toList();
  }

  /** Returns the volume group that the source names; empty if it names a single volume. */
  public Optional<String> group() {
    return source.startsWith(GROUP)
        ? Optional.of(source.substring(GROUP.length()))
        : Optional.empty();
  }

  /** Whether the source names the given volume or its group. */
  public boolean selects(VolumeSpec volume) {
    return group()
        .map(group -> group.equals(SpecFaults.orEmpty(volume.clusterVolumeSpec().group())))
        .orElseGet(() -> source.equals(volume.name()));
  }
}
