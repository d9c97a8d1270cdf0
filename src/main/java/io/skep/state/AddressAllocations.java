package io.skep.state;

import io.skep.entity.cluster.Cluster;
import io.skep.entity.network.Network;
import io.skep.entity.service.Service;
import io.skep.model.NetworkId;
import io.skep.model.ServiceId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.NetworkAllocation;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.HostRoute;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The subnets, IP addresses and published ports allocated to networks, services and tasks.
 *
 * <p>The leader chooses them with the {@code allocate} methods and stores its choices in the
 * events. Events of early releases lack them, so each manager derives those addresses as it replays
 * the log. The rules for that must never change, because addresses in use would be allocated again.
 * A "predefined" network is the host or bridge network of each engine.
 *
 * @param lastCut the last address of the subnet most recently allocated from the swarm's pools
 * @param lastPorts the most recently assigned port, by protocol
 */
public record AddressAllocations(
    PMap<NetworkId, NetworkAddresses> networks,
    PMap<ServiceId, ServiceAddresses> services,
    long lastCut,
    long lastVxlan,
    PMap<String, Long> lastPorts) {
  private static final long FIRST_VXLAN = 4096;
  private static final String DEFAULT_POOL = "10.0.0.0/8";
  private static final int DEFAULT_PREFIX_LENGTH = 24;

  static final AddressAllocations NONE =
      new AddressAllocations(
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          -1,
          FIRST_VXLAN - 1,
          PortAllocations.NONE_ASSIGNED);

  /** Returns a network's addresses; empty if it got no subnets, as when they overlapped others. */
  public Optional<NetworkAddresses> of(NetworkId id) {
    return Optional.ofNullable(networks.get(id));
  }

  public Optional<ServiceAddresses> of(ServiceId id) {
    return Optional.ofNullable(services.get(id));
  }

  /**
   * Chooses the subnets and VXLAN IDs of a new overlay network, avoiding the nodes' routes as far
   * as the pools allow. Returns empty if the network needs none, or if there is no free subnet.
   */
  public Optional<NetworkAllocation> allocate(
      NetworkSpec spec, @Nullable Versioned<Cluster> cluster, List<HostRoute> routes) {
    if (spec.predefined() || !spec.usesOverlayDriver()) {
      return Optional.empty();
    }
    List<IpamPool> pools =
        new ArrayList<>(requestedPools(spec).stream().map(IpamPool::withGateway).toList());
    if (pools.stream().noneMatch(IpamPool::hasIpv4Subnet)) {
      Optional<Ipv4Block> free =
          RoutedSubnets.avoidanceLevels(routes, pools(cluster)).stream() // strictest first
              .flatMap(avoided -> nextFreeBlock(cluster, avoided).stream())
              .findFirst();
      if (free.isEmpty()) {
        return Optional.empty();
      }
      pools.addFirst(new IpamPool(free.get().toString(), null, null, null).withGateway());
    }
    List<Long> vxlans = new ArrayList<>(spec.requestedVxlans());
    long next = lastVxlan;
    while (vxlans.size() < pools.size()) {
      next++;
      if (!vxlans.contains(next) && !isVxlanTaken(next)) {
        vxlans.add(next);
      }
    }
    return Optional.of(new NetworkAllocation(pools, vxlans));
  }

  /** Whether at most one network was ever allocated, and none of its addresses was ever used. */
  public boolean isUnused() {
    return lastVxlan < FIRST_VXLAN
        || (lastVxlan == FIRST_VXLAN
            && !networks.isEmpty()
            && networks.values().stream()
                .flatMap(network -> network.subnets().stream())
                // cursor: last allocated
                .allMatch(subnet -> subnet.cursor() < subnet.range().base()));
  }

  public boolean isVxlanTaken(long vxlan) {
    return networks.values().stream().anyMatch(other -> other.vxlans().contains(vxlan));
  }

  private static List<IpamPool> requestedPools(NetworkSpec spec) {
    return spec.pools() == null ? List.of() : spec.pools();
  }

  AddressAllocations with(NetworkId id, NetworkSpec spec, NetworkAllocation allocated) {
    List<Subnet> subnets =
        allocated.pools().stream().map(Subnet::of).flatMap(Optional::stream).toList();
    List<IpamPool> ipv6 = allocated.pools().stream().filter(pool -> !pool.hasIpv4Subnet()).toList();
    boolean fromSwarmPools = requestedPools(spec).stream().noneMatch(IpamPool::hasIpv4Subnet);
    List<Long> assignedVxlans =
        allocated.vxlans().stream()
            .filter(vxlan -> !spec.requestedVxlans().contains(vxlan))
            .toList();
    return new AddressAllocations(
        networks.plus(
            id, new NetworkAddresses(subnets, allocated.vxlans(), ipv6, allocated.hostMtu())),
        services,
        fromSwarmPools ? subnets.getFirst().block().last() : lastCut,
        assignedVxlans.isEmpty() ? lastVxlan : assignedVxlans.getLast(),
        lastPorts);
  }

  /** Derives the subnets and VXLAN ID of a new network whose event does not contain them. */
  AddressAllocations with(NetworkId id, NetworkSpec spec, @Nullable Versioned<Cluster> cluster) {
    if (spec.predefined() || !spec.usesOverlayDriver()) {
      return this;
    }
    List<IpamPool> requested = requestedPools(spec);
    Optional<Ipv4Block> fromSwarmPools =
        requested.isEmpty() ? nextFreeBlock(cluster, RoutedSubnets.NONE) : Optional.empty();
    List<Subnet> subnets = new ArrayList<>();
    if (fromSwarmPools.isPresent()) {
      Subnet.of(new IpamPool(fromSwarmPools.get().toString(), null, null, null))
          .ifPresent(subnets::add);
    }
    requested.stream().map(Subnet::of).flatMap(Optional::stream).forEach(subnets::add);
    boolean taken = subnets.stream().anyMatch(subnet -> isTaken(subnet.block()));
    if (taken || subnets.size() < Math.max(1, requested.size())) {
      return this;
    }
    long vxlan = lastVxlan + 1;
    return new AddressAllocations(
        networks.plus(id, new NetworkAddresses(subnets, List.of(vxlan), List.of(), 0)),
        services,
        fromSwarmPools.map(Ipv4Block::last).orElse(lastCut),
        vxlan,
        lastPorts);
  }

  private boolean isTaken(Ipv4Block block) {
    return networks.values().stream().anyMatch(other -> other.overlaps(block));
  }

  /** Returns the next free block after the one allocated last, or else the first free one. */
  private Optional<Ipv4Block> nextFreeBlock(
      @Nullable Versioned<Cluster> cluster, RoutedSubnets avoided) {
    long size = cluster == null ? 0 : cluster.value().subnetSize();
    int bits = size < 1 || size > 30 ? DEFAULT_PREFIX_LENGTH : (int) size;
    List<Ipv4Block> blocks = pools(cluster);
    Optional<Ipv4Block> afterLast = findFreeBlock(blocks, bits, lastCut, avoided);
    return afterLast.isPresent() ? afterLast : findFreeBlock(blocks, bits, -1, avoided);
  }

  private static List<Ipv4Block> pools(@Nullable Versioned<Cluster> cluster) {
    List<String> configured = cluster == null ? null : cluster.value().addressPools();
    List<String> pools =
        configured == null || configured.isEmpty() ? List.of(DEFAULT_POOL) : configured;
    return pools.stream().map(Ipv4Block::parse).flatMap(Optional::stream).toList();
  }

  private Optional<Ipv4Block> findFreeBlock(
      List<Ipv4Block> pools, int bits, long searchAfter, RoutedSubnets avoided) {
    int begin = 0;
    for (int i = 0; i < pools.size(); i++) {
      if (searchAfter >= pools.get(i).base() && searchAfter <= pools.get(i).last()) {
        begin = i;
      }
    }
    for (Ipv4Block pool : pools.subList(begin, pools.size())) {
      long step = new Ipv4Block(0, Math.max(bits, pool.bits())).size();
      boolean within = searchAfter >= pool.base() && searchAfter < pool.last();
      for (long at = within ? searchAfter + 1 : pool.base(); at <= pool.last(); at += step) {
        Ipv4Block block = new Ipv4Block(at, Math.max(bits, pool.bits()));
        long routeEnd = avoided.endOfOverlap(block);
        if (routeEnd >= 0) {
          at += (routeEnd - at) / step * step; // Skips the rest of a wide route.
        } else if (!isTaken(block)) {
          return Optional.of(block);
        }
      }
    }
    return Optional.empty();
  }

  /** Whether enough ports are free for the spec's dynamically assigned published ports. */
  public boolean hasPortsFor(ServiceId id, ServiceSpec spec) {
    return PortAllocations.allocate(this, id, spec).hadFreePorts();
  }

  public boolean hasFreeSubnets(NetworkId id, NetworkSpec spec) {
    List<Ipv4Block> blocks =
        requestedPools(spec).stream()
            .map(IpamPool::subnet)
            .map(Ipv4Block::parse)
            .flatMap(Optional::stream)
            .toList();
    for (int i = 0; i < blocks.size(); i++) {
      Ipv4Block block = blocks.get(i);
      if (without(id).isTaken(block)
          || blocks.subList(0, i).stream().anyMatch(other -> other.overlaps(block))) {
        return false;
      }
    }
    return true;
  }

  public boolean hasSubnetLeft(@Nullable Versioned<Cluster> cluster) {
    return nextFreeBlock(cluster, RoutedSubnets.NONE).isPresent();
  }

  AddressAllocations without(NetworkId id) {
    return new AddressAllocations(networks.minus(id), services, lastCut, lastVxlan, lastPorts);
  }

  /**
   * Chooses the virtual IPs and published ports of a service, keeping those that it already has.
   * Skips addresses that other commands have {@code reserved}. A full network yields no virtual IP.
   */
  public ServiceAddresses allocate(
      ServiceId id,
      ServiceSpec spec,
      SharedObjects shared,
      Predicate<AllocatedAddress> reserved,
      Instant now) {
    if (!Endpoints.hasValidPorts(spec)) {
      return ServiceAddresses.NONE;
    }
    ServiceAddresses before = services.getOrDefault(id, ServiceAddresses.NONE);
    List<NetworkId> desiredNetworks = Endpoints.virtualIpNetworks(spec, shared);
    List<AllocatedAddress> vips =
        new ArrayList<>(
            before.virtualIps().stream()
                .filter(vip -> desiredNetworks.contains(vip.network()))
                .toList());
    for (NetworkId network : desiredNetworks) {
      if (vips.stream().noneMatch(vip -> vip.network().equals(network))) {
        if (isPredefined(shared, network)) {
          vips.add(new AllocatedAddress(network, null));
        } else {
          nextFreeAddress(network, reserved, now)
              .or(
                  () ->
                      shared.ingress().equals(Optional.of(network))
                          ? Optional.of(new AllocatedAddress(network, null))
                          : Optional.empty())
              .ifPresent(vips::add);
        }
      }
    }
    return new ServiceAddresses(vips, PortAllocations.allocate(this, id, spec).ports());
  }

  /** Returns a free address in an overlay network; empty if it has none left, or no subnets. */
  public Optional<AllocatedAddress> nextFreeAddress(
      NetworkId network, Predicate<AllocatedAddress> reserved, Instant now) {
    return of(network)
        .flatMap(
            addresses ->
                addresses.nextFree(cidr -> reserved.test(new AllocatedAddress(network, cidr)), now))
        .map(cidr -> new AllocatedAddress(network, cidr));
  }

  /** Returns a specific address; empty if it is outside the network or in use. */
  public Optional<AllocatedAddress> addressIfFree(NetworkId network, String ip) {
    return of(network)
        .flatMap(addresses -> addresses.cidrIfFree(ip))
        .map(cidr -> new AllocatedAddress(network, cidr));
  }

  /** Records the addresses that were allocated to a service, and releases its other ones. */
  AddressAllocations with(ServiceId id, ServiceAddresses allocated, Instant now) {
    ServiceAddresses before = services.getOrDefault(id, ServiceAddresses.NONE);
    return new AddressAllocations(
        replaceAddresses(before.virtualIps(), allocated.virtualIps(), now),
        allocated.isEmpty() ? services.minus(id) : services.plus(id, allocated),
        lastCut,
        lastVxlan,
        PortAllocations.updateLastAssigned(lastPorts, before.ports(), allocated.ports()));
  }

  /** Replaces the addresses that a task or container held with those that it holds now. */
  AddressAllocations with(List<AllocatedAddress> had, List<AllocatedAddress> has, Instant now) {
    return new AddressAllocations(
        replaceAddresses(had, has, now), services, lastCut, lastVxlan, lastPorts);
  }

  private PMap<NetworkId, NetworkAddresses> replaceAddresses(
      List<AllocatedAddress> before, List<AllocatedAddress> after, Instant now) {
    PMap<NetworkId, NetworkAddresses> all = networks;
    for (AllocatedAddress each : before) {
      NetworkAddresses network = all.get(each.network());
      if (network != null && each.address() != null && !after.contains(each)) {
        all = all.plus(each.network(), network.withReleased(each.address(), now));
      }
    }
    for (AllocatedAddress each : after) {
      NetworkAddresses network = all.get(each.network());
      if (network != null && each.address() != null && !before.contains(each)) {
        all = all.plus(each.network(), network.withUsed(each.address()));
      }
    }
    return all;
  }

  /** Derives a service's addresses from its spec if the event lacks them; null releases them. */
  AddressAllocations withDerivedAddresses(
      ServiceId id, @Nullable Service found, SharedObjects shared, Instant now) {
    Service service = found != null && Endpoints.hasValidPorts(found.spec()) ? found : null;
    ServiceAddresses before = services.get(id);
    if (before == null && (service == null || Endpoints.hasNoPortsOrNetworks(service.spec()))) {
      return this;
    }
    List<AllocatedAddress> had = before == null ? List.of() : before.virtualIps();
    List<NetworkId> desiredNetworks =
        service == null ? List.of() : Endpoints.virtualIpNetworks(service.spec(), shared);
    PMap<NetworkId, NetworkAddresses> updatedNetworks = networks;
    List<AllocatedAddress> vips = new ArrayList<>();
    for (AllocatedAddress vip : had) {
      NetworkAddresses network = updatedNetworks.get(vip.network());
      if (desiredNetworks.contains(vip.network())) {
        vips.add(vip);
      } else if (network != null && vip.address() != null) {
        updatedNetworks =
            updatedNetworks.plus(vip.network(), network.withReleased(vip.address(), now));
      }
    }
    for (NetworkId network : desiredNetworks) {
      if (vips.stream().noneMatch(vip -> vip.network().equals(network))) {
        NetworkAddresses addresses = updatedNetworks.get(network);
        Optional<NetworkAddresses.Allocation> allocation =
            addresses == null ? Optional.empty() : addresses.allocateLegacy();
        if (allocation.isPresent()) {
          updatedNetworks = updatedNetworks.plus(network, allocation.get().updated());
          vips.add(new AllocatedAddress(network, allocation.get().address()));
        } else if (isPredefined(shared, network)) {
          vips.add(new AllocatedAddress(network, null));
        }
      }
    }
    PortAllocations ports =
        PortAllocations.allocateLegacy(this, id, service == null ? null : service.spec());
    ServiceAddresses all = new ServiceAddresses(vips, ports.ports());
    return new AddressAllocations(
        updatedNetworks,
        all.isEmpty() ? services.minus(id) : services.plus(id, all),
        lastCut,
        lastVxlan,
        ports.last());
  }

  private static boolean isPredefined(SharedObjects shared, NetworkId id) {
    Versioned<Network> network = shared.networks().get(id);
    return network != null && network.value().spec().predefined();
  }
}
