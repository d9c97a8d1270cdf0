package io.skep.access;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Map;

/** Has an object for any name, which is also its label {@code team} and a network's driver. */
final class NamedObjects implements ReferenceResolver {
  @Override
  public NetworkSpec network(String target) {
    return new NetworkSpec(
        target,
        Map.of("team", target),
        target,
        null,
        false,
        false,
        false,
        false,
        null,
        null,
        null,
        false,
        null);
  }

  @Override
  public PayloadSpec secret(String id) {
    return new PayloadSpec(id, Map.of("team", id), null, null);
  }

  /** All but those that begin with {@code new} exist. */
  @Override
  public List<VolumeSpec> volumes(ClusterMount mount) {
    String name = mount.group().orElse(mount.source());
    return name.startsWith("new")
        ? List.of()
        : List.of(
            new VolumeSpec(
                name,
                "csi",
                Map.of(),
                Map.of("team", name),
                new ClusterVolumeSpec(null, null, null, null, List.of(), "")));
  }

  @Override
  public PayloadSpec config(String id) {
    return secret(id);
  }
}
