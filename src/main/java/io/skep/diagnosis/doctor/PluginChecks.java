package io.skep.diagnosis.doctor;

import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.external.csi.DriverException;
import io.skep.external.csi.DriverPaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks that CSI plugins are at the expected paths, which the engine does not promise. */
final class PluginChecks {
  private static final String NAME = "plugins";

  private PluginChecks() {}

  /** Returns a check for each plugin; blocks. */
  static List<Check> of(ExaminedNode node) {
    try {
      return node.driverPlugins().stream().map(PluginChecks::of).toList();
    } catch (DriverException e) {
      return List.of(Check.warning(NAME, "CSI plugins were not checked: " + e.getMessage()));
    }
  }

  static Check of(DriverPaths plugin) {
    if (!Files.exists(plugin.socket())) {
      return Check.error(
          NAME,
          "The socket of plugin %s is not at %s: the daemon needs root, and the /run/docker of its engine."
              .formatted(plugin.name(), plugin.socket()));
    }
    Path mounts = propagatedMount(plugin.hostPublishDir());
    // Only the Docker Engine resolves this path, so a containerized Skep need not see it.
    if (!Files.isDirectory(mounts.resolve("../..").normalize())) {
      return Check.ok(NAME, plugin.name() + "; the engine's data root is not visible from here");
    }
    return Files.isDirectory(mounts)
        ? Check.ok(NAME, plugin.name())
        : Check.error(
            NAME,
            "Plugin %s has no directory %s, so containers cannot get its volumes: its config.json needs a propagatedMount."
                .formatted(plugin.name(), mounts));
  }

  /** Returns the path's "propagated-mount" ancestor; the rest exists only after a mount. */
  private static Path propagatedMount(Path published) {
    for (Path each = published; each != null; each = each.getParent()) {
      if (each.endsWith("propagated-mount")) {
        return each;
      }
    }
    return published;
  }
}
