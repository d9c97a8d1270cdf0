package io.skep.command;

import io.skep.command.admission.StorageFormatRules;
import io.skep.entity.CommandResult;
import io.skep.entity.network.Network;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.network.NetworkRejection;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskCommand.AssignTask;
import io.skep.entity.task.TaskRejection.NoAddressLeft;
import io.skep.model.Feature;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.NetworkMtu;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.HostRoute;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.Endpoints;
import io.skep.state.FixedAddresses;
import io.skep.state.SlotAddresses;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the addresses of services and tasks, and adds them to their commands. Thread-safe.
 *
 * <p>The view (this manager's copy of the swarm state) shows an address as used only once the event
 * is applied. Until then it is reserved here, so that concurrent commands get different addresses.
 * A one-off task runs a single command ({@code skep run}) for its "origin" service. {@code
 * view.supports} tests whether the swarm's storage format is new enough for a feature.
 */
public final class AddressReservations {
  /** The reservation of one address, and how many commands in progress use it. */
  private record Reservation(String owner, int commands) {}

  private final Map<AllocatedAddress, Reservation> reserved = new HashMap<>();

  public CompletableFuture<CommandResult> allocateForService(
      Supplier<SwarmView> views,
      ServiceId id,
      ServiceCommand command,
      @Nullable ServiceSpec spec,
      Instant now,
      Function<ServiceCommand, CompletableFuture<CommandResult>> send) {
    if (spec == null || isWithoutEndpoint(views.get(), id, spec)) {
      return send.apply(command);
    }
    String owner = "service " + id;
    ServiceAddresses allocated;
    synchronized (reserved) {
      SwarmView view = views.get();
      allocated =
          view.shared()
              .addresses()
              .allocate(id, spec, view.shared(), reservedForOthers(owner), now);
      Optional<Rejection> exhausted =
          Endpoints.hasValidPorts(spec)
              ? findExhaustedNetwork(
                  view, Endpoints.virtualIpNetworks(spec, view.shared()), allocated)
              : Optional.empty();
      if (exhausted.isPresent()) {
        return refused(exhausted.get());
      }
      reserve(allocated.virtualIps(), owner);
    }
    return releaseWhenDone(
        allocated.virtualIps(), send.apply(new ServiceCommand.WithAddresses(command, allocated)));
  }

  private static boolean isWithoutEndpoint(SwarmView view, ServiceId id, ServiceSpec spec) {
    return Endpoints.hasNoPortsOrNetworks(spec) && view.shared().addresses().of(id).isEmpty();
  }

  private static Optional<Rejection> findExhaustedNetwork(
      SwarmView view, List<NetworkId> networks, ServiceAddresses allocated) {
    return networks.stream()
        .filter(id -> allocated.virtualIps().stream().noneMatch(vip -> vip.network().equals(id)))
        .filter(id -> view.shared().addresses().of(id).isPresent())
        .findFirst()
        .map(id -> noAddressLeft(view, id));
  }

  /**
   * Adds to a task's assignment, for each network: the static IP address in its spec, else the
   * address that it inherits from its slot (replica position), else the next free one.
   */
  public CompletableFuture<CommandResult> allocateForTask(
      Supplier<SwarmView> views,
      TaskId id,
      TaskCommand command,
      Instant now,
      Function<TaskCommand, CompletableFuture<CommandResult>> send) {
    if (!(command instanceof AssignTask assign)) {
      return send.apply(command);
    }
    String owner = "task " + id;
    List<AllocatedAddress> allocated = new ArrayList<>();
    synchronized (reserved) {
      SwarmView view = views.get();
      Task task = view.task(id).map(Versioned::value).orElse(null);
      for (NetworkId network : task == null ? List.<NetworkId>of() : networks(view, task)) {
        Optional<AllocatedAddress> fixed =
            task == null
                    || OneOffNames.isOneOff(task.serviceId())
                    || !view.supports(Feature.CONTAINER_OPTIONS)
                ? Optional.empty()
                : FixedAddresses.inNetwork(view.shared(), task.spec(), network);
        Optional<AllocatedAddress> next =
            fixed
                .or(
                    () ->
                        Optional.ofNullable(task)
                            .flatMap(it -> new SlotAddresses(view).inherited(it, network))
                            .filter(reservedForOthers(owner).negate()))
                .or(
                    () ->
                        view.shared()
                            .addresses()
                            .nextFreeAddress(network, reservedForOthers(owner), now));
        if (next.isEmpty() && !view.shared().ingress().equals(Optional.of(network))) {
          return refused(noAddressLeft(view, network));
        }
        // The ingress network may be full, because the routing mesh does not use its task
        // addresses.
        allocated.add(next.orElseGet(() -> new AllocatedAddress(network, null)));
      }
      reserve(allocated, owner);
    }
    return allocated.isEmpty()
        ? send.apply(command)
        : releaseWhenDone(allocated, send.apply(assign.withAddresses(allocated)));
  }

  /** The networks in which the task needs an address of its own, in the order of its spec. */
  private static List<NetworkId> networks(SwarmView view, Task task) {
    ServiceSpec service =
        view.service(OneOffNames.realServiceId(task.serviceId()))
            .map(entry -> entry.value().spec())
            .orElse(null);
    return service == null
        ? List.of()
        : Endpoints.taskNetworks(task.spec(), service, view.shared()).stream()
            .filter(
                network ->
                    !OneOffNames.isOneOff(task.serviceId())
                        || !view.shared().ingress().equals(Optional.of(network)))
            .filter(network -> view.shared().addresses().of(network).isPresent())
            .toList();
  }

  /**
   * Adds the swarm's default encryption and the subnets to a new overlay network. Concurrent
   * commands get different subnets, because they hold the lock of the network admission check.
   */
  static NetworkCommand allocateForNetwork(SwarmView view, NetworkCommand command) {
    return command instanceof CreateNetwork create
        ? new CreateNetwork(
            view.encryptsByDefault() ? create.spec().encryptedByDefault() : create.spec(),
            view.shared()
                .addresses()
                .allocate(create.spec(), view.cluster(), routes(view))
                .map(allocation -> allocation.withHostMtu(hostMtu(view)))
                .orElse(null))
        : command;
  }

  private static int hostMtu(SwarmView view) {
    return view.supports(Feature.HOST_MTU)
        ? view.nodes().values().stream()
            .mapToInt(node -> NodeDescription.mtu(node.value().description()))
            .reduce(NetworkMtu.DEFAULT_MTU, Math::min)
        : 0;
  }

  /**
   * Returns the hosts' routes, which new subnets must avoid. Empty while the swarm can be
   * downgraded to Skep 0.1.0, which derives subnets without considering routes.
   */
  private static List<HostRoute> routes(SwarmView view) {
    return StorageFormatRules.staysDowngradable(view)
        ? List.of()
        : view.nodes().values().stream()
            .flatMap(node -> Stream.ofNullable(node.value().description()))
            .flatMap(description -> description.routes().stream())
            .distinct()
            .toList();
  }

  CompletableFuture<CommandResult> allocateForContainer(
      Supplier<SwarmView> views,
      NetworkId id,
      AttachContainer command,
      Instant now,
      Function<AttachContainer, CompletableFuture<CommandResult>> send) {
    ContainerEndpoint endpoint = command.endpoint();
    String owner = "container " + endpoint.container();
    List<AllocatedAddress> allocated;
    synchronized (reserved) {
      SwarmView view = views.get();
      Versioned<Network> entry = view.shared().networks().get(id);
      if (entry == null || !entry.value().spec().attachable()) {
        return send.apply(command); // The entity refuses the command.
      }
      Network network = entry.value();
      ContainerEndpoint existing = network.containers().get(endpoint.container());
      String requestedIp = existing == null ? endpoint.address() : existing.ip();
      Optional<AllocatedAddress> next =
          requestedIp == null
              ? view.shared().addresses().nextFreeAddress(id, reservedForOthers(owner), now)
              : view.shared()
                  .addresses()
                  .addressIfFree(id, requestedIp)
                  .or(() -> sharedOnSameNode(id, network, endpoint.node(), requestedIp))
                  .filter(reservedForOthers(owner).negate());
      if (next.isEmpty()) {
        return refused(
            requestedIp == null
                ? noAddressLeft(view, id)
                : new NetworkRejection.AddressTaken(network.name(), requestedIp));
      }
      allocated = List.of(next.get());
      reserve(allocated, owner);
    }
    String address = String.valueOf(allocated.getFirst().address());
    return releaseWhenDone(
        allocated, send.apply(new AttachContainer(endpoint.withAddress(address))));
  }

  /**
   * Returns the address if another standalone container on the same node has it. Sharing is allowed
   * because tools that replace a container create the new one before they remove the old one, and
   * the engine lets only one of them run.
   */
  private static Optional<AllocatedAddress> sharedOnSameNode(
      NetworkId id, Network network, NodeId node, String requestedIp) {
    return network.containers().values().stream()
        .filter(other -> other.node().equals(node) && other.ip().equals(requestedIp))
        .map(other -> new AllocatedAddress(id, other.address()))
        .findFirst();
  }

  /** Matches addresses reserved for other owners; a repeated command can reuse its own. */
  private Predicate<AllocatedAddress> reservedForOthers(String owner) {
    return each -> reserved.containsKey(each) && !reserved.get(each).owner().equals(owner);
  }

  private void reserve(List<AllocatedAddress> addresses, String owner) {
    addresses.stream()
        .filter(each -> each.address() != null)
        .forEach(
            each ->
                reserved.merge(
                    each,
                    new Reservation(owner, 1),
                    (before, one) -> new Reservation(owner, before.commands() + 1)));
  }

  /**
   * Releases the reservation once the view holds the outcome. If the outcome is unknown, the
   * address stays reserved until the end of the Raft term, because the event may still be stored.
   */
  private CompletableFuture<CommandResult> releaseWhenDone(
      List<AllocatedAddress> addresses, CompletableFuture<CommandResult> outcome) {
    return outcome.whenComplete(
        (result, failure) -> {
          if (result != null && !(result instanceof CommandResult.Unavailable)) {
            synchronized (reserved) {
              addresses.forEach(this::release);
            }
          }
        });
  }

  private void release(AllocatedAddress address) {
    reserved.computeIfPresent(
        address,
        (key, reservation) ->
            reservation.commands() > 1
                ? new Reservation(reservation.owner(), reservation.commands() - 1)
                : null);
  }

  private static CompletableFuture<CommandResult> refused(Rejection why) {
    return CompletableFuture.completedFuture(new CommandResult.Refused(why));
  }

  private static NoAddressLeft noAddressLeft(SwarmView view, NetworkId id) {
    String name =
        Optional.ofNullable(view.shared().networks().get(id))
            .map(network -> network.value().name())
            .orElse(id.value());
    String subnets =
        view.shared().addresses().of(id).stream()
            .flatMap(addresses -> addresses.pools().stream())
            .map(IpamPool::subnet)
            .collect(Collectors.joining(", "));
    return new NoAddressLeft(name, subnets);
  }
}
