package io.skep.model.stack;

import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;

/**
 * The objects of a stack, with the full names and the labels that {@code docker stack deploy} gives
 * them. External objects are not listed; services refer to them by name.
 *
 * @param volumes the cluster volumes, which refer to their secrets by name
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

  /** The service label that holds the image name as written in the stack file. */
  public static final String IMAGE_LABEL = "com.docker.stack.image";

  /** A boolean key in a Compose model: update even the images that a deploy would leave as is. */
  public static final String UPDATE_IMAGES = "x-skep-update-images";

  public StackSpec {
    services = List.copyOf(services);
    networks = List.copyOf(networks);
    secrets = List.copyOf(secrets);
    configs = List.copyOf(configs);
    volumes = List.copyOf(volumes);
  }
}
