package io.skep.command.admission;

import io.skep.entity.network.Network;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.network.NetworkCommand.DetachContainer;
import io.skep.entity.network.NetworkCommand.ObserveContainer;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.entity.network.NetworkRejection;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Checks that network names and subnets are unique, and that no network in use is removed. A rule
 * is a set of locks, and a check on the latest swarm state that runs while they are held. Commands
 * share a lock only if they take it in the same mode, such as {@code USED} or {@code REMOVED}.
 */
public final class NetworkRules {
  private NetworkRules() {}

  public static AdmissionRule of(SwarmView view, NetworkId id, NetworkCommand command) {
    return switch (command) {
      case CreateNetwork create -> creationRule(id, create.spec());
      case RemoveNetwork remove -> removalRule(view, id);
      case AttachContainer attach ->
          new AdmissionRule(
              new LockSet(attach.endpoint().container())
                  .shared(LockNames.object(EntityKind.NETWORK, id.value()), LockNames.USED)
                  .toMap(),
              latest -> Optional.empty());
      case DetachContainer _, ObserveContainer _ ->
          new AdmissionRule(new LockSet(id.value()).toMap(), latest -> Optional.empty());
    };
  }

  private static AdmissionRule creationRule(NetworkId id, NetworkSpec spec) {
    LockSet locks =
        new LockSet(id.value()).exclusive(LockNames.name(EntityKind.NETWORK, name(spec)));
    if (spec.ingress()) {
      locks.exclusive(LockNames.INGRESS);
    }
    if (needsSubnet(spec)) {
      locks.exclusive(LockNames.SUBNETS);
    }
    return new AdmissionRule(locks.toMap(), view -> checkCreation(view, id, spec));
  }

  private static String name(NetworkSpec spec) {
    return Objects.requireNonNullElse(spec.name(), "");
  }

  private static boolean needsSubnet(NetworkSpec spec) { // predefined: host or bridge
    return !spec.predefined() && spec.usesOverlayDriver();
  }

  private static Optional<Rejection> checkCreation(SwarmView view, NetworkId id, NetworkSpec spec) {
    if (view.shared().networks().containsKey(id)) {
      return Optional.empty();
    }
    if (spec.ingress() && view.shared().ingress().isPresent()) {
      return view.shared()
          .ingress()
          .map(other -> new NetworkRejection.IngressPresent(other.value()));
    }
    if (view.shared().named(EntityKind.NETWORK, name(spec)).isPresent()) {
      return Optional.of(new NameTaken(EntityKind.NETWORK, name(spec)));
    }
    return needsSubnet(spec) ? checkSubnets(view, id, spec) : Optional.empty();
  }

  /**
   * Checks the VXLAN IDs and subnets. The errors are worded as the Docker Engine's, without a gRPC
   * prefix ({@code false}), because Docker Swarm's managers create a broken network instead.
   */
  private static Optional<Rejection> checkSubnets(SwarmView view, NetworkId id, NetworkSpec spec) {
    Optional<Long> taken =
        spec.requestedVxlans().stream().filter(view.shared().addresses()::isVxlanTaken).findFirst();
    if (taken.isPresent()) {
      return Optional.of(
          SpecFault.ofDockerEngine(
              Rejection.Code.PERMISSION_DENIED,
              "VXLAN ID " + taken.get() + " is in use by another network"));
    }
    if (!view.shared().addresses().hasFreeSubnets(id, spec)) {
      return Optional.of(
          SpecFault.ofDockerEngine(
              Rejection.Code.PERMISSION_DENIED,
              "Pool overlaps with other one on this address space"));
    }
    List<NetworkSpec.IpamPool> pools = spec.pools();
    if (pools != null && pools.stream().anyMatch(NetworkSpec.IpamPool::hasIpv4Subnet)) {
      return Optional.empty();
    }
    return view.shared().addresses().hasSubnetLeft(view.cluster())
        ? Optional.empty()
        : Optional.of(
            SpecFault.ofDockerEngine(
                Rejection.Code.NOT_FOUND,
                "could not find an available, non-overlapping IPv4 address pool among the defaults"
                    + " to assign to the network"));
  }

  private static AdmissionRule removalRule(SwarmView view, NetworkId id) {
    LockSet locks =
        new LockSet(id.value())
            .shared(LockNames.object(EntityKind.NETWORK, id.value()), LockNames.REMOVED);
    Versioned<Network> network = view.shared().networks().get(id);
    if (network == null || network.value().spec().ingress()) {
      locks.shared(LockNames.INGRESS, LockNames.REMOVED);
    }
    return new AdmissionRule(locks.toMap(), latest -> checkRemoval(latest, id));
  }

  private static Optional<Rejection> checkRemoval(SwarmView view, NetworkId id) {
    Versioned<Network> network = view.shared().networks().get(id);
    if (network == null) {
      return Optional.empty();
    }
    Optional<Rejection> container =
        network.value().containers().values().stream()
            .filter(ContainerEndpoint::mayRun)
            .map(ContainerEndpoint::name)
            .min(String::compareTo)
            .map(name -> new NetworkRejection.InUseByContainer(id.value(), name));
    if (container.isPresent()) {
      return container;
    }
    boolean ingress = network.value().spec().ingress();
    for (Map.Entry<ServiceId, Versioned<Service>> each : view.services().entrySet()) {
      ServiceSpec spec = each.getValue().value().spec();
      if (ingress && Endpoints.usesIngress(spec)) {
        return Optional.of(new NetworkRejection.IngressInUse(each.getKey().value()));
      }
      if (isReferenced(id, Endpoints.networks(spec), view)) {
        return Optional.of(new NetworkRejection.InUse(id.value(), each.getKey().value()));
      }
    }
    return view.tasks().entrySet().stream()
        .filter(each -> keepsInUse(id, each.getValue().value(), view))
        .map(Map.Entry::getKey)
        .map(TaskId::value)
        .min(String::compareTo)
        .map(task -> new NetworkRejection.InUseByTask(id.value(), task));
  }

  static boolean isReferenced(NetworkId id, List<NetworkAttachment> networks, SwarmView view) {
    return networks.stream()
        .anyMatch(each -> id.equals(Endpoints.findNetworkId(each.target(), view.shared())));
  }

  /**
   * Tasks of a removed service do not count, because they are about to stop. In Docker Swarm they
   * do, which can leave a removed stack's networks behind.
   */
  private static boolean keepsInUse(NetworkId id, Task task, SwarmView view) {
    List<NetworkAttachment> networks = task.spec().networks();
    return networks != null
        && !task.desired().isAfter(TaskState.RUNNING)
        && !task.state().isAfter(TaskState.RUNNING)
        && view.services().containsKey(task.serviceId())
        && isReferenced(id, networks, view);
  }
}
