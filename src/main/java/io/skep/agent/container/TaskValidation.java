package io.skep.agent.container;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.template.TemplateException;
import io.skep.model.volume.ClusterMount;
import io.skep.protocol.AssignedTask;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Finds tasks that can never run on any engine, without asking the engine. */
public final class TaskValidation {
  private TaskValidation() {}

  /** Returns the text for {@code Status.Err}; empty if the task is valid. */
  public static Optional<String> validate(AssignedTask task) {
    ContainerSpec spec = task.spec().containerSpec();
    if (spec == null) {
      return Optional.of(
          "unsupported runtime: " + task.spec().runtime() + " (expected: container)");
    }
    ContainerSpec expanded;
    try {
      expanded = TaskTemplates.expandSpec(task, spec);
    } catch (TemplateException e) {
      return Optional.of(e.message());
    }
    if (ClusterMount.of(task.spec()).size() != task.dependencies().volumes().size()) {
      // Only a leader of an older release, without cluster volumes, omits a mount's volume.
      return Optional.of("invalid mount type: cluster");
    }
    return mounts(expanded).stream()
        .map(TaskValidation::validate)
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static List<Mount> mounts(ContainerSpec spec) {
    List<Mount> mounts = spec.mounts();
    return mounts == null ? List.of() : mounts;
  }

  private static Optional<String> validate(Mount mount) {
    String type = Objects.requireNonNullElse(mount.type(), "");
    String source = Objects.requireNonNullElse(mount.source(), "");
    String target = Objects.requireNonNullElse(mount.target(), "");
    if (!target.startsWith("/") && !"npipe".equals(type)) {
      return Optional.of("invalid mount target, must be an absolute path: " + target);
    }
    return Optional.ofNullable(
        switch (type) {
          case "bind" ->
              source.startsWith("/")
                  ? null
                  : "invalid bind mount source, must be an absolute path: " + source;
          case "volume" ->
              source.startsWith("/")
                  ? "invalid volume mount source, must not be an absolute path: " + source
                  : null;
          case "tmpfs" -> source.isEmpty() ? null : "invalid tmpfs source, source must be empty";
          case "npipe", "image", ClusterMount.TYPE -> null;
          default -> "invalid mount type: " + type;
        });
  }
}
