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
  public static ServiceSpec resolved(SwarmView view, ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    List<NetworkAttachment> ofTask = task == null ? null : task.networks();
    return task == null || ofTask == null || ofTask.isEmpty()
        ? spec.withNetworks(ids(view, spec.networks()))
        : spec.withTaskTemplate(task.withNetworks(ids(view, ofTask)));
  }

  private static @Nullable List<NetworkAttachment> ids(
      SwarmView view, @Nullable List<NetworkAttachment> networks) {
    return networks == null ? null : networks.stream().map(each -> id(view, each)).toList();
  }

  private static NetworkAttachment id(SwarmView view, NetworkAttachment each) {
    String target = Objects.requireNonNullElse(each.target(), "");
    if (target.equals("none")) {
      throw new ApiException(
          404, "could not find the corresponding predefined swarm network: network none not found");
    }
    try {
      NetworkId id = NetworkRoutes.find(view, target).id();
      return new NetworkAttachment(id.value(), each.aliases(), each.driverOpts());
    } catch (ApiException missing) {
      throw missing.status() == 404
          ? new ApiException(500, "network " + target + " not found")
          : missing;
    }
  }

  /**
   * Whether an update changes networks in the field used before API 1.25, which is refused. If
   * either spec has networks in the new field, the change is allowed, so that clients can move them
   * there.
   */
  static boolean changedAtOldPlace(ServiceSpec before, ServiceSpec after) {
    return ofTasks(before).isEmpty()
        && ofTasks(after).isEmpty()
        && !Objects.requireNonNullElse(before.networks(), List.of())
            .equals(Objects.requireNonNullElse(after.networks(), List.of()));
  }

  private static List<NetworkAttachment> ofTasks(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    return task == null ? List.of() : Objects.requireNonNullElse(task.networks(), List.of());
  }
}
