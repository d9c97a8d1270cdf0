package io.skep.agent.volume;

import io.skep.agent.engine.ContainerRequest;
import io.skep.external.csi.VolumeDriver;
import io.skep.model.VolumeId;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.TaskVolume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Adds the mounted cluster volumes of a task to the request that creates its container. */
public record VolumeMounts(List<TaskVolume> volumes, Map<VolumeId, VolumeDriver.Mounted> mounted) {

  /**
   * Returns the request with a bind mount or a device for each cluster mount. The engine enforces
   * read-only access, because a driver's own flag may not reach the container.
   */
  public ContainerRequest addTo(ContainerRequest request) {
    ContainerSpec spec = request.spec();
    List<Mount> mounts = new ArrayList<>();
    List<DeviceLabel.Mapping> devices = new ArrayList<>(request.devices().mappings());
    // Match by position, not by target, because templates in the targets are already expanded.
    var remaining = volumes.iterator();
    for (Mount mount : Objects.requireNonNullElse(spec.mounts(), List.<Mount>of())) {
      if (!ClusterMount.TYPE.equals(mount.type())) {
        mounts.add(mount);
        continue;
      }
      VolumeDriver.Mounted source = Objects.requireNonNull(mounted.get(remaining.next().id()));
      String target = String.valueOf(mount.target());
      if (source.isDevice()) {
        devices.add(new DeviceLabel.Mapping(source.path(), target, mount.readOnly() ? "r" : "rw"));
      } else {
        mounts.add(Mount.bind(source.path(), target, mount.readOnly()));
      }
    }
    return request.withSpecAndDevices(
        spec.withHostnameEnvMounts(spec.hostname(), spec.env(), mounts),
        new DeviceLabel(devices, request.devices().cdiNames())); // CDI: Container Device Interface
  }

  public boolean areAllMounted() {
    return mounted.values().stream().allMatch(VolumeDriver.Mounted::isStillMounted);
  }
}
