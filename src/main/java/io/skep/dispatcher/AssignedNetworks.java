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
 * @param own the engine's predefined networks, under the engine's names, and unknown networks
 * @param made networks with a local driver, which the node creates itself
 * @param notCarried the names of the overlay networks
 * @param overlays the attachments to overlay networks. Tasks created by early releases have no
 *     address in them, and run without them
 */
record AssignedNetworks(
    List<NetworkAttachment> own,
    List<NodeNetwork> made,
    List<String> notCarried,
    List<OverlayAttachment> overlays) {

  static AssignedNetworks of(SwarmView view, Task task) {
    AssignedNetworks all =
        new AssignedNetworks(
            new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    wanted(view, task).forEach(each -> all.add(each, network(each, view)));
    List<AllocatedAddress> addresses = task.addresses();
    for (AllocatedAddress each : addresses == null ? List.<AllocatedAddress>of() : addresses) {
      String address = each.address();
      if (address != null && !view.shared().ingress().equals(Optional.of(each.network()))) {
        NetworkFeed.network(view, each.network())
            .map(network -> new OverlayAttachment(network, address))
            .ifPresent(all.overlays::add);
      }
    }
    return all;
  }

  private void add(NetworkAttachment each, @Nullable Network network) {
    if (network == null) {
      own.add(each);
      return;
    }
    NetworkSpec spec = network.spec();
    if (spec.predefined()) {
      // The engine supports no aliases in predefined networks.
      own.add(new NetworkAttachment(network.name(), null, each.driverOpts()));
    } else if (spec.spans()) {
      notCarried.add(network.name());
    } else {
      made.add(
          new NodeNetwork(String.valueOf(each.target()), spec, each.aliases(), each.driverOpts()));
    }
  }

  static boolean isIn(SwarmView view, Task task, String network) {
    return wanted(view, task).stream().anyMatch(each -> network.equals(each.target()));
  }

  /** Returns the task's networks. Before API 1.25, clients set them in the service spec. */
  private static List<NetworkAttachment> wanted(SwarmView view, Task task) {
    List<NetworkAttachment> ofTask = task.spec().networks();
    if (ofTask != null && !ofTask.isEmpty()) {
      return ofTask;
    }
    Service service = view.service(task.serviceId()).map(Versioned::value).orElse(null);
    return service == null ? List.of() : Endpoints.networks(service.spec());
  }

  /** Returns the spec with only the {@code engineNetworks}. */
  TaskSpec local(TaskSpec spec) {
    return spec.withNetworks(own.isEmpty() ? null : own);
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
