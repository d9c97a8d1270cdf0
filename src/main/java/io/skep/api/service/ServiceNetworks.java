package io.skep.api.service;

import io.skep.api.http.ApiException;
import io.skep.api.network.NetworkRoutes;
import io.skep.model.NetworkId;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Resolves the networks of a service, given by name or id, to ids. */
public final class ServiceNetworks {
  private ServiceNetworks() {}

  /** Returns the spec with network ids; throws {@link ApiException} if a network does not exist. */
  public static ServiceSpec resolve(SwarmView view, ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    List<NetworkAttachment> taskNetworks = task == null ? null : task.networks();
    return task == null || taskNetworks == null || taskNetworks.isEmpty()
        ? spec.withNetworks(resolveAll(view, spec.networks()))
        : spec.withTaskTemplate(task.withNetworks(resolveAll(view, taskNetworks)));
  }

  private static @Nullable List<NetworkAttachment> resolveAll(
      SwarmView view, @Nullable List<NetworkAttachment> networks) {
    return networks == null ? null : networks.stream().map(each -> resolveOne(view, each)).toList();
  }

  private static NetworkAttachment resolveOne(SwarmView view, NetworkAttachment attachment) {
    String target = Objects.requireNonNullElse(attachment.target(), "");
    if (target.equals("none")) {
      throw new ApiException(
          404, "could not find the corresponding predefined swarm network: network none not found");
    }
    try {
      NetworkId id = NetworkRoutes.find(view, target).id();
      return new NetworkAttachment(id.value(), attachment.aliases(), attachment.driverOpts());
    } catch (ApiException missing) {
      throw missing.status() == 404
          ? new ApiException(500, "network " + target + " not found")
          : missing;
    }
  }

  /**
   * Whether an update changes networks in the field used before API 1.25, which is refused unless
   * either spec has networks in the new field, so that clients can move them there.
   */
  static boolean changesLegacyField(ServiceSpec before, ServiceSpec after) {
    return taskNetworks(before).isEmpty()
        && taskNetworks(after).isEmpty()
        && !Objects.requireNonNullElse(before.networks(), List.of())
            .equals(Objects.requireNonNullElse(after.networks(), List.of()));
  }

  private static List<NetworkAttachment> taskNetworks(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    return task == null ? List.of() : Objects.requireNonNullElse(task.networks(), List.of());
  }
}
