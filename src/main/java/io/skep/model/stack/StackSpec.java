package io.skep.model.stack;

import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;

/**
 * The objects of a stack, with the full names and the labels that {@code docker stack deploy} gives
 * them. External objects are not listed; services refer to them by name.
 *
 * @param volumes the cluster volumes, with the names of their secrets
 */
public record StackSpec(
    String name,
    List<StackService> services,
    List<NetworkRequest> networks,
    List<StackPayload> secrets,
    List<StackPayload> configs,
    List<VolumeSpec> volumes) {
  /** The label that names the stack of an object. */
  public static final String NAMESPACE = ServiceSpec.STACK_LABEL;

  /** The label of a service that has its image as the file names it. */
  public static final String IMAGE = "com.docker.stack.image";

  /** The key of a model that is true if the services which keep their images are to update them. */
  public static final String UPDATE_IMAGES = "x-skep-update-images";

  /** Copies its lists. */
  public StackSpec {
    services = List.copyOf(services);
    networks = List.copyOf(networks);
    secrets = List.copyOf(secrets);
    configs = List.copyOf(configs);
    volumes = List.copyOf(volumes);
  }
}
