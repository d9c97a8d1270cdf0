package io.skep.access;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.VolumeSpec;
import java.util.List;

/** Finds the objects that a service refers to. A method for one throws unless exactly one fits. */
public interface References {
  NetworkSpec network(String target);

  PayloadSpec secret(String id);

  PayloadSpec config(String id);

  /** Returns the cluster volumes that a mount can get now; there may be none yet. */
  List<VolumeSpec> volumes(ClusterMount mount);

  /**
   * Returns the kept anonymous volumes that a spec would get from an earlier service of its name,
   * if the client has no right to that service.
   */
  default List<String> foreignVolumes(ServiceSpec spec) {
    return List.of();
  }
}
