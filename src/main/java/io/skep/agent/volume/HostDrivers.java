package io.skep.agent.volume;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EnginePlugin;
import io.skep.external.csi.DriverException;
import io.skep.external.csi.DriverPaths;
import io.skep.external.csi.VolumeDriver;
import io.skep.external.csi.VolumeDrivers;
import io.skep.external.csi.grpc.GrpcDriver;
import io.skep.model.spec.node.CsiInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The CSI drivers on this host: those configured by socket path, and the engine's plugins. */
public record HostDrivers(Engine engine, VolumeSettings settings) implements VolumeDrivers {
  private static final String CSI_NODE_TYPE = "docker.csinode/1.0";
  private static final String CSI_CONTROLLER_TYPE = "docker.csicontroller/1.0";

  @Override
  public List<String> names() {
    return Stream.concat(
            settings.drivers().keySet().stream(),
            plugins().stream()
                .filter(plugin -> plugin.enabled() && plugin.types().contains(CSI_NODE_TYPE))
                .map(EnginePlugin::name))
        .toList();
  }

  @Override
  public List<DriverPaths> pluginPaths() {
    return plugins().stream()
        .filter(plugin -> plugin.enabled() && plugin.types().contains(CSI_NODE_TYPE))
        .map(plugin -> pathsOfPlugin(plugin.name()))
        .toList();
  }

  private List<EnginePlugin> plugins() {
    try {
      return engine.plugins();
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw new DriverException("the engine does not list its plugins: " + e.message());
      }
      return List.of();
    }
  }

  @Override
  public VolumeDriver open(String name, long deadline) {
    return GrpcDriver.at(
        settings.drivers().entrySet().stream()
            .filter(each -> CsiInfo.sameDriver(each.getKey(), name))
            .findFirst()
            .map(each -> DriverPaths.ofSocket(each.getKey(), each.getValue(), settings.folder()))
            .orElseGet(() -> pathsOfPlugin(name)),
        deadline);
  }

  private DriverPaths pathsOfPlugin(String name) {
    EnginePlugin plugin =
        plugins().stream()
            .filter(each -> each.isNamed(name))
            .findFirst()
            .orElseThrow(() -> unavailable(name, "is not installed"));
    if (!plugin.types().contains(CSI_NODE_TYPE) && !plugin.types().contains(CSI_CONTROLLER_TYPE)) {
      throw unavailable(name, "is no CSI plugin");
    }
    if (!plugin.enabled()) {
      throw unavailable(name, "is disabled");
    }
    try {
      String propagated = plugin.propagatedMount();
      return DriverPaths.ofPlugin(
          plugin.name(),
          plugin.socket(),
          Path.of(
              propagated == null || !propagated.startsWith("/") ? "/data/published" : propagated),
          Path.of(engine.dataRoot(), "plugins", plugin.id()));
    } catch (EngineException e) {
      throw new DriverException("cannot get the engine's data root: " + e.message());
    }
  }

  private DriverException unavailable(String name, String problem) {
    String host;
    try {
      host = String.valueOf(engine.describe().hostname());
    } catch (EngineException e) {
      host = "this host";
    }
    List<String> known = names();
    return new DriverException(
        "driver %s %s on %s (%s; every manager needs it, and each node that mounts the volume)"
            .formatted(
                name,
                problem,
                host,
                known.isEmpty() ? "it has no CSI driver" : "it has " + String.join(", ", known)));
  }
}
