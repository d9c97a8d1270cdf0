package io.skep.model.spec.validation;

import io.skep.model.Rejection;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.Privileges;
import io.skep.model.spec.fault.SpecFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what Swarm can run and Skep cannot, so that the client hears of it before a task fails. */
public final class Unsupported {
  private static final String WINDOWS = " needs a Windows node, and Skep runs only on Linux";

  private Unsupported() {}

  /**
   * Refuses a cluster volume, unless the service has it already: that must stay open to changes.
   *
   * @param before null for a new service
   */
  public static Optional<SpecFault> refusal(@Nullable ServiceSpec before, ServiceSpec spec) {
    List<Mount> kept = before == null ? List.of() : mounts(before, "cluster").toList();
    return mounts(spec, "cluster")
        .filter(mount -> !kept.contains(mount))
        .findFirst()
        .map(mount -> new SpecFault(false, Rejection.Code.UNIMPLEMENTED, cluster(mount)));
  }

  /**
   * Returns warnings for a spec that is accepted. Stacks for mixed swarms have services for
   * Windows, which must not keep the others from being deployed.
   */
  public static List<String> warnings(ServiceSpec spec) {
    List<String> warnings = new ArrayList<>();
    mounts(spec, "cluster").forEach(mount -> warnings.add(cluster(mount)));
    mounts(spec, "npipe")
        .forEach(mount -> warnings.add("mount " + mount.target() + ": type npipe" + WINDOWS));
    container(spec)
        .map(ContainerSpec::isolation)
        .filter(isolation -> !isolation.equals("default"))
        .ifPresent(isolation -> warnings.add("isolation " + isolation + WINDOWS));
    container(spec)
        .map(ContainerSpec::privileges)
        .map(Privileges::credentialSpec)
        .ifPresent(credentials -> warnings.add("a credential spec" + WINDOWS));
    return warnings;
  }

  private static String cluster(Mount mount) {
    return "mount "
        + mount.target()
        + ": type cluster (CSI volumes) is not supported by Skep (expected: bind, volume, tmpfs or image)";
  }

  private static Stream<Mount> mounts(ServiceSpec spec, String type) {
    return container(spec).map(ContainerSpec::mounts).stream()
        .flatMap(List::stream)
        .filter(mount -> type.equalsIgnoreCase(mount.type()));
  }

  private static Optional<ContainerSpec> container(ServiceSpec spec) {
    return Optional.ofNullable(spec.taskTemplate()).map(TaskSpec::containerSpec);
  }
}
