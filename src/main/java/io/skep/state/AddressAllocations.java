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
 * events. Events of early releases lack them, so the view derives those addresses in log order. The
 * rules for that must never change, because addresses in use would be allocated again.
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
  private static final int DEFAULT_SIZE = 24;

  static final AddressAllocations NONE =
      new AddressAllocations(
          HashTreePMap.empty(), HashTreePMap.empty(), -1, FIRST_VXLAN - 1, PortAllocations.BEFORE);

  /** Returns the addresses of a network; empty if it has no subnets, or if they were in use. */
  public Optional<NetworkAddresses> of(NetworkId id) {
    return Optional.ofNullable(networks.get(id));
  }

  /** Returns the addresses of a service; empty if it publishes no ports and is in no network. */
  public Optional<ServiceAddresses> of(ServiceId id) {
    return Optional.ofNullable(services.get(id));
  }

  /**
   * Chooses the subnets and VXLAN IDs of a new overlay network. Returns empty if the network needs
   * none, or if there is no free subnet.
   *
   * @param routes the routes of all nodes, which the subnet avoids as far as the pools allow
   */
  public Optional<NetworkAllocation> allocate(
      NetworkSpec spec, @Nullable Versioned<Cluster> cluster, List<HostRoute> routes) {
    if (spec.predefined() || !spec.spans()) {
      return Optional.empty();
    }
    List<IpamPool> pools =
        new ArrayList<>(asked(spec).stream().map(IpamPool::withGateway).toList());
    if (pools.stream().noneMatch(IpamPool::ofIpv4)) {
      Optional<Ipv4Block> free =
          RoutedSubnets.choices(routes, pools(cluster)).stream()
              .flatMap(avoided -> cut(cluster, avoided).stream())
              .findFirst();
      if (free.isEmpty()) {
        return Optional.empty();
      }
      pools.addFirst(new IpamPool(free.get().toString(), null, null, null).withGateway());
    }
    List<Long> vxlans = new ArrayList<>(spec.askedVxlans());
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
                .allMatch(subnet -> subnet.cursor() < subnet.range().base()));
  }

  public boolean isVxlanTaken(long vxlan) {
    return networks.values().stream().anyMatch(other -> other.vxlans().contains(vxlan));
  }

  private static List<IpamPool> asked(NetworkSpec spec) {
    return spec.pools() == null ? List.of() : spec.pools();
  }

  /** Records what was allocated to a new network. */
  AddressAllocations with(NetworkId id, NetworkSpec spec, NetworkAllocation decided) {
    List<Subnet> subnets =
        decided.pools().stream().map(Subnet::of).flatMap(Optional::stream).toList();
    List<IpamPool> ipv6 = decided.pools().stream().filter(pool -> !pool.ofIpv4()).toList();
    boolean cut = asked(spec).stream().noneMatch(IpamPool::ofIpv4);
    List<Long> own =
        decided.vxlans().stream().filter(vxlan -> !spec.askedVxlans().contains(vxlan)).toList();
    return new AddressAllocations(
        networks.plus(id, new NetworkAddresses(subnets, decided.vxlans(), ipv6, decided.hostMtu())),
        services,
        cut ? subnets.getFirst().block().last() : lastCut,
        own.isEmpty() ? lastVxlan : own.getLast(),
        lastPorts);
  }

  /** Derives the subnets and VXLAN ID of a new network whose event does not contain them. */
  AddressAllocations with(NetworkId id, NetworkSpec spec, @Nullable Versioned<Cluster> cluster) {
    if (spec.predefined() || !spec.spans()) {
      return this;
    }
    List<IpamPool> asked = asked(spec);
    Optional<Ipv4Block> cut = asked.isEmpty() ? cut(cluster, RoutedSubnets.NONE) : Optional.empty();
    List<Subnet> subnets = new ArrayList<>();
    if (cut.isPresent()) {
      Subnet.of(new IpamPool(cut.get().toString(), null, null, null)).ifPresent(subnets::add);
    }
    asked.stream().map(Subnet::of).flatMap(Optional::stream).forEach(subnets::add);
    boolean taken = subnets.stream().anyMatch(subnet -> isTaken(subnet.block()));
    if (taken || subnets.size() < Math.max(1, asked.size())) {
      return this;
    }
    long vxlan = lastVxlan + 1;
    return new AddressAllocations(
        networks.plus(id, new NetworkAddresses(subnets, List.of(vxlan), List.of(), 0)),
        services,
        cut.map(Ipv4Block::last).orElse(lastCut),
        vxlan,
        lastPorts);
  }

  private boolean isTaken(Ipv4Block block) {
    return networks.values().stream().anyMatch(other -> other.overlaps(block));
  }

  /** Returns the next free block after the one allocated last, or else the first free one. */
  private Optional<Ipv4Block> cut(@Nullable Versioned<Cluster> cluster, RoutedSubnets avoided) {
    long size = cluster == null ? 0 : cluster.value().subnetSize();
    int bits = size < 1 || size > 30 ? DEFAULT_SIZE : (int) size;
    List<Ipv4Block> blocks = pools(cluster);
    Optional<Ipv4Block> behind = free(blocks, bits, lastCut, avoided);
    return behind.isPresent() ? behind : free(blocks, bits, -1, avoided);
  }

  private static List<Ipv4Block> pools(@Nullable Versioned<Cluster> cluster) {
    List<String> given = cluster == null ? null : cluster.value().addressPools();
    List<String> pools = given == null || given.isEmpty() ? List.of(DEFAULT_POOL) : given;
    return pools.stream().map(Ipv4Block::parse).flatMap(Optional::stream).toList();
  }

  private Optional<Ipv4Block> free(
      List<Ipv4Block> pools, int bits, long behind, RoutedSubnets avoided) {
    int begin = 0;
    for (int i = 0; i < pools.size(); i++) {
      if (behind >= pools.get(i).base() && behind <= pools.get(i).last()) {
        begin = i;
      }
    }
    for (Ipv4Block pool : pools.subList(begin, pools.size())) {
      long step = new Ipv4Block(0, Math.max(bits, pool.bits())).size();
      boolean within = behind >= pool.base() && behind < pool.last();
      for (long at = within ? behind + 1 : pool.base(); at <= pool.last(); at += step) {
        Ipv4Block block = new Ipv4Block(at, Math.max(bits, pool.bits()));
        long routed = avoided.endOfOverlap(block);
        if (routed >= 0) {
          at += (routed - at) / step * step; // Skips the rest of a wide route.
        } else if (!isTaken(block)) {
          return Optional.of(block);
        }
      }
    }
    return Optional.empty();
  }

  /** Whether enough ports are free for the spec's dynamically assigned published ports. */
  public boolean hasPortsFor(ServiceId id, ServiceSpec spec) {
    return PortAllocations.pick(this, id, spec).enough();
  }

  /** Whether the subnets of a new network overlap with no others. */
  public boolean isFree(NetworkId id, NetworkSpec spec) {
    List<Ipv4Block> blocks =
        asked(spec).stream()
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
    return cut(cluster, RoutedSubnets.NONE).isPresent();
  }

  AddressAllocations without(NetworkId id) {
    return new AddressAllocations(networks.minus(id), services, lastCut, lastVxlan, lastPorts);
  }

  /**
   * Chooses the virtual IPs and published ports of a service, keeping those that it already has.
   *
   * @param reserved whether an address is reserved for another command in progress
   * @return the addresses, without a virtual IP for any network that is full
   */
  public ServiceAddresses allocate(
      ServiceId id,
      ServiceSpec spec,
      SharedObjects shared,
      Predicate<AllocatedAddress> reserved,
      Instant now) {
    if (!Endpoints.canBeReached(spec)) {
      return ServiceAddresses.NONE;
    }
    ServiceAddresses before = services.getOrDefault(id, ServiceAddresses.NONE);
    List<NetworkId> wanted = Endpoints.virtualNetworks(spec, shared);
    List<AllocatedAddress> vips =
        new ArrayList<>(
            before.virtualIps().stream().filter(vip -> wanted.contains(vip.network())).toList());
    for (NetworkId network : wanted) {
      if (vips.stream().noneMatch(vip -> vip.network().equals(network))) {
        if (isPredefined(shared, network)) {
          vips.add(new AllocatedAddress(network, null));
        } else {
          next(network, reserved, now)
              .or(
                  () ->
                      shared.ingress().equals(Optional.of(network))
                          ? Optional.of(new AllocatedAddress(network, null))
                          : Optional.empty())
              .ifPresent(vips::add);
        }
      }
    }
    return new ServiceAddresses(vips, PortAllocations.pick(this, id, spec).ports());
  }

  /** Returns a free address in an overlay network; empty if it has none left, or no subnets. */
  public Optional<AllocatedAddress> next(
      NetworkId network, Predicate<AllocatedAddress> reserved, Instant now) {
    return of(network)
        .flatMap(
            there -> there.next(cidr -> reserved.test(new AllocatedAddress(network, cidr)), now))
        .map(cidr -> new AllocatedAddress(network, cidr));
  }

  /** Returns a specific address; empty if it is outside the network or in use. */
  public Optional<AllocatedAddress> wanted(NetworkId network, String ip) {
    return of(network)
        .flatMap(there -> there.free(ip))
        .map(cidr -> new AllocatedAddress(network, cidr));
  }

  /** Records the addresses that were allocated to a service, and releases its other ones. */
  AddressAllocations with(ServiceId id, ServiceAddresses decided, Instant now) {
    ServiceAddresses before = services.getOrDefault(id, ServiceAddresses.NONE);
    return new AddressAllocations(
        exchanged(before.virtualIps(), decided.virtualIps(), now),
        decided.isEmpty() ? services.minus(id) : services.plus(id, decided),
        lastCut,
        lastVxlan,
        PortAllocations.lastOf(lastPorts, before.ports(), decided.ports()));
  }

  /** Replaces the addresses that a task or container held with those that it holds now. */
  AddressAllocations with(List<AllocatedAddress> had, List<AllocatedAddress> has, Instant now) {
    return new AddressAllocations(
        exchanged(had, has, now), services, lastCut, lastVxlan, lastPorts);
  }

  private PMap<NetworkId, NetworkAddresses> exchanged(
      List<AllocatedAddress> before, List<AllocatedAddress> after, Instant now) {
    PMap<NetworkId, NetworkAddresses> all = networks;
    for (AllocatedAddress each : before) {
      NetworkAddresses network = all.get(each.network());
      if (network != null && each.address() != null && !after.contains(each)) {
        all = all.plus(each.network(), network.without(each.address(), now));
      }
    }
    for (AllocatedAddress each : after) {
      NetworkAddresses network = all.get(each.network());
      if (network != null && each.address() != null && !before.contains(each)) {
        all = all.plus(each.network(), network.with(each.address()));
      }
    }
    return all;
  }

  /** Derives a service's addresses from its spec if the event lacks them; null releases them. */
  AddressAllocations with(
      ServiceId id, @Nullable Service found, SharedObjects shared, Instant now) {
    Service service = found != null && Endpoints.canBeReached(found.spec()) ? found : null;
    ServiceAddresses before = services.get(id);
    if (before == null && (service == null || Endpoints.needsNothing(service.spec()))) {
      return this;
    }
    List<AllocatedAddress> had = before == null ? List.of() : before.virtualIps();
    List<NetworkId> wanted =
        service == null ? List.of() : Endpoints.virtualNetworks(service.spec(), shared);
    PMap<NetworkId, NetworkAddresses> left = networks;
    List<AllocatedAddress> vips = new ArrayList<>();
    for (AllocatedAddress vip : had) {
      NetworkAddresses network = left.get(vip.network());
      if (wanted.contains(vip.network())) {
        vips.add(vip);
      } else if (network != null && vip.address() != null) {
        left = left.plus(vip.network(), network.without(vip.address(), now));
      }
    }
    for (NetworkId network : wanted) {
      if (vips.stream().noneMatch(vip -> vip.network().equals(network))) {
        NetworkAddresses addresses = left.get(network);
        Optional<NetworkAddresses.Given> given =
            addresses == null ? Optional.empty() : addresses.give();
        if (given.isPresent()) {
          left = left.plus(network, given.get().left());
          vips.add(new AllocatedAddress(network, given.get().address()));
        } else if (isPredefined(shared, network)) {
          vips.add(new AllocatedAddress(network, null));
        }
      }
    }
    PortAllocations ports = PortAllocations.pick(this, id, service == null ? null : service.spec());
    ServiceAddresses all = new ServiceAddresses(vips, ports.ports());
    return new AddressAllocations(
        left,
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
