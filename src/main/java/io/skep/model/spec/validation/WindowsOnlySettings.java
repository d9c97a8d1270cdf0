package io.skep.model.spec.validation;

import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.Privileges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds Windows-only settings in a service spec, to warn the client before a task fails. */
public final class WindowsOnlySettings {
  private static final String NEEDS_WINDOWS = " needs a Windows node, and Skep runs only on Linux";

  private WindowsOnlySettings() {}

  /** Only warns, so that a stack for Linux and Windows can still deploy its Linux services. */
  public static List<String> warnings(ServiceSpec spec) {
    List<String> warnings = new ArrayList<>();
    mounts(spec, "npipe")
        .forEach(mount -> warnings.add("mount " + mount.target() + ": type npipe" + NEEDS_WINDOWS));
    container(spec)
        .map(ContainerSpec::isolation)
        .filter(isolation -> !isolation.equals("default"))
        .ifPresent(isolation -> warnings.add("isolation " + isolation + NEEDS_WINDOWS));
    container(spec)
        .map(ContainerSpec::privileges)
        .map(Privileges::credentialSpec)
        .ifPresent(credentials -> warnings.add("a credential spec" + NEEDS_WINDOWS));
    return warnings;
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
