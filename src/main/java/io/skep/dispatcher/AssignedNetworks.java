package io.skep.dispatcher;

import io.skep.entity.network.Network;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NetworkId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NodeNetwork;
import io.skep.model.spec.TaskSpec;
import io.skep.protocol.OverlayAttachment;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The networks of a task, grouped by how the task's node provides them.
 *
 * @param engineNetworks the Docker Engine's predefined networks (by name), and unknown networks
 * @param nodeNetworks networks with a local driver, which the node creates itself
 * @param overlays the attachments to overlay networks. Tasks created by early releases have no
 *     address in them, and run without them
 */
record AssignedNetworks(
    List<NetworkAttachment> engineNetworks,
    List<NodeNetwork> nodeNetworks,
    List<String> overlayNames,
    List<OverlayAttachment> overlays) {

  static AssignedNetworks of(SwarmView view, Task task) {
    AssignedNetworks all =
        new AssignedNetworks(
            new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    attachments(view, task).forEach(each -> all.add(each, network(each, view)));
    List<AllocatedAddress> addresses = task.addresses();
    for (AllocatedAddress each : addresses == null ? List.<AllocatedAddress>of() : addresses) {
      String address = each.address();
      if (address != null && !view.shared().ingress().equals(Optional.of(each.network()))) {
        NetworkFeed.overlayNetwork(view, each.network())
            .map(network -> new OverlayAttachment(network, address))
            .ifPresent(all.overlays::add);
      }
    }
    return all;
  }

  private void add(NetworkAttachment attachment, @Nullable Network network) {
    if (network == null) {
      engineNetworks.add(attachment);
      return;
    }
    NetworkSpec spec = network.spec();
    if (spec.predefined()) {
      // The engine supports no aliases in predefined networks.
      engineNetworks.add(new NetworkAttachment(network.name(), null, attachment.driverOpts()));
    } else if (spec.usesOverlayDriver()) {
      overlayNames.add(network.name());
    } else {
      nodeNetworks.add(
          new NodeNetwork(
              String.valueOf(attachment.target()),
              spec,
              attachment.aliases(),
              attachment.driverOpts()));
    }
  }

  static boolean refersTo(SwarmView view, Task task, String network) {
    return attachments(view, task).stream().anyMatch(each -> network.equals(each.target()));
  }

  /** Returns the task's networks. Before API 1.25, clients set them in the service spec. */
  private static List<NetworkAttachment> attachments(SwarmView view, Task task) {
    List<NetworkAttachment> fromTaskSpec = task.spec().networks();
    if (fromTaskSpec != null && !fromTaskSpec.isEmpty()) {
      return fromTaskSpec;
    }
    Service service = view.service(task.serviceId()).map(Versioned::value).orElse(null);
    return service == null ? List.of() : Endpoints.networks(service.spec());
  }

  /** Returns the spec with only the {@code engineNetworks}. */
  TaskSpec withEngineNetworks(TaskSpec spec) {
    return spec.withNetworks(engineNetworks.isEmpty() ? null : engineNetworks);
  }

  private static @Nullable Network network(NetworkAttachment attachment, SwarmView view) {
    String target = attachment.target();
    if (target == null || target.isEmpty()) {
      return null;
    }
    Versioned<Network> entry = view.shared().networks().get(new NetworkId(target));
    return entry == null ? null : entry.value();
  }
}
