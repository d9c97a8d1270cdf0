package io.skep.access;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.VolumeSpec;
import java.util.List;

/**
 * Resolves the objects that a service spec refers to, for access checks. The methods for a single
 * object throw unless exactly one matches. {@link PayloadSpec} describes a secret or config.
 */
public interface ReferenceResolver {
  NetworkSpec network(String target);

  PayloadSpec secret(String id);

  PayloadSpec config(String id);

  /** Returns the cluster volumes that currently match the mount; there may be none yet. */
  List<VolumeSpec> volumes(ClusterMount mount);

  /**
   * Returns the retained anonymous volumes that the spec would inherit from an earlier service of
   * the same name, if the client has no rights to that service.
   */
  default List<String> foreignInheritedVolumes(ServiceSpec spec) {
    return List.of();
  }
}
