package io.skep.model.volume;

import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.fault.SpecFaults;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A mount of type {@code cluster}.
 *
 * @param source the name of a volume, or {@code group:NAME}
 */
public record ClusterMount(String source, String target, boolean writes) {
  /** The type of such mounts. */
  public static final String TYPE = "cluster";

  private static final String GROUP = "group:";

  /** Returns those of a task. */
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

  /** Returns the group from which it takes any volume; empty if it names one volume. */
  public Optional<String> group() {
    return source.startsWith(GROUP)
        ? Optional.of(source.substring(GROUP.length()))
        : Optional.empty();
  }

  /** Whether it names this volume or its group. */
  public boolean selects(VolumeSpec volume) {
    return group()
        .map(group -> group.equals(SpecFaults.orEmpty(volume.clusterVolumeSpec().group())))
        .orElseGet(() -> source.equals(volume.name()));
  }
}
