package io.skep.state;

import io.skep.entity.retention.DerivedState;
import io.skep.model.NetworkId;
import io.skep.model.ServiceId;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.data.VolumeRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;

/**
 * Converts between a view (the swarm state) and a {@link DerivedState}: the parts of the view that
 * cannot be recomputed from the events of the existing objects alone. These are restart histories,
 * address allocations and the "homes" of local volumes (the nodes that hold them), which must
 * survive when old events are removed.
 */
public final class DerivedStates {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private DerivedStates() {}

  public static DerivedState extract(SwarmView view) {
    List<DerivedState.Restarts> restarts = new ArrayList<>();
    for (PMap<Slot, RestartHistory> slots : view.restarts().values()) {
      slots.forEach(
          (slot, history) ->
              restarts.add(
                  new DerivedState.Restarts(
                      slot.service(),
                      slot.number(),
                      slot.node(),
                      history.revision(),
                      history.restarts().stream().map(DerivedStates::toEpochNanos).toList())));
    }
    AddressAllocations addresses = view.shared().addresses();
    Map<String, ServiceAddresses> services = new TreeMap<>();
    addresses.services().forEach((id, allocated) -> services.put(id.value(), allocated));
    List<DerivedState.Homes> homes = new ArrayList<>();
    view.shared()
        .homes()
        .services()
        .forEach(
            (name, slots) ->
                slots.forEach((slot, data) -> homes.add(new DerivedState.Homes(name, slot, data))));
    return new DerivedState(
        restarts,
        view.removals(),
        addresses.networks().entrySet().stream()
            .map(network -> network(network.getKey(), network.getValue()))
            .toList(),
        services,
        addresses.lastCut(), // the last address of the newest subnet from the pools
        addresses.lastVxlan(),
        addresses.lastPorts(),
        homes,
        view.clockOffset(),
        view.shared().localVolumes().all());
  }

  private static DerivedState.Network network(NetworkId id, NetworkAddresses network) {
    return new DerivedState.Network(
        id,
        network.subnets().stream().map(DerivedStates::subnet).toList(),
        network.vxlans(),
        network.ipv6(),
        network.hostMtu());
  }

  private static DerivedState.Subnet subnet(Subnet subnet) {
    Map<String, Long> released = new TreeMap<>();
    subnet
        .released()
        .forEach((address, time) -> released.put(String.valueOf(address), toEpochNanos(time)));
    return new DerivedState.Subnet(
        subnet.pool(), subnet.cursor(), subnet.used().stream().sorted().toList(), released);
  }

  /** Returns the view with its derived parts replaced by the stored ones. */
  static SwarmView restore(SwarmView before, DerivedState derived) {
    // Adjusts the view's timestamps for wall clock jumps between the view and the stored state.
    SwarmView view = ClockShift.shiftTo(before, derived.clockOffset());
    PMap<ServiceId, PMap<Slot, RestartHistory>> restarts = HashTreePMap.empty();
    for (DerivedState.Restarts each : derived.restarts()) {
      ServiceId service = each.service();
      List<Instant> times = each.times().stream().map(DerivedStates::fromEpochNanos).toList();
      restarts =
          restarts.plus(
              service,
              restarts
                  .getOrDefault(service, HashTreePMap.<Slot, RestartHistory>empty())
                  .plus(
                      new Slot(service, each.slot(), each.node()),
                      new RestartHistory(each.revision(), times)));
    }
    PMap<NetworkId, NetworkAddresses> networks = HashTreePMap.empty();
    for (DerivedState.Network each : derived.networks()) {
      List<Subnet> subnets = each.subnets().stream().map(DerivedStates::subnet).toList();
      networks =
          networks.plus(
              each.id(), new NetworkAddresses(subnets, each.vxlans(), each.ipv6(), each.hostMtu()));
    }
    PMap<ServiceId, ServiceAddresses> services = HashTreePMap.empty();
    for (Map.Entry<String, ServiceAddresses> each : derived.services().entrySet()) {
      services = services.plus(new ServiceId(each.getKey()), each.getValue());
    }
    AddressAllocations addresses =
        new AddressAllocations(
            networks,
            services,
            derived.lastSubnet(),
            derived.lastVxlan(),
            HashTreePMap.from(derived.lastPorts()));
    return view.withDerived(
        restarts,
        HashTreePMap.from(derived.removals()),
        view.shared()
            .withAddresses(addresses)
            .withHomes(homes(view, derived))
            .withLocalVolumes(volumeRecords(view, derived)));
  }

  /** Older releases stored no volume records, so missing ones are rebuilt from the homes. */
  private static VolumeRecords volumeRecords(SwarmView view, DerivedState derived) {
    List<VolumeRecord> recorded = derived.volumes();
    if (recorded == null) {
      return view.shared().localVolumes().withMissingFrom(homes(view, derived));
    }
    VolumeRecords records = VolumeRecords.NONE;
    for (VolumeRecord record : recorded) {
      records = records.with(record);
    }
    return records;
  }

  /** Returns the stored homes; if none were stored, those that the view has computed. */
  private static DataHomes homes(SwarmView view, DerivedState derived) {
    List<DerivedState.Homes> recorded = derived.homes();
    if (recorded == null) {
      return view.shared().homes();
    }
    DataHomes homes = DataHomes.NONE;
    for (DerivedState.Homes each : recorded) {
      homes =
          new DataHomes(
              homes
                  .services()
                  .plus(each.service(), homes.of(each.service()).plus(each.slot(), each.data())));
    }
    return homes;
  }

  private static Subnet subnet(DerivedState.Subnet stored) {
    Subnet fresh = Subnet.of(stored.pool()).orElseThrow();
    PMap<Long, Instant> released = HashTreePMap.empty();
    for (Map.Entry<String, Long> each : stored.released().entrySet()) {
      released = released.plus(Long.valueOf(each.getKey()), fromEpochNanos(each.getValue()));
    }
    return new Subnet(
        fresh.pool(),
        fresh.block(),
        fresh.range(),
        stored.last(), // the address that was allocated last
        HashTreePSet.from(stored.used()),
        released);
  }

  private static long toEpochNanos(Instant time) {
    return Math.addExact(
        Math.multiplyExact(time.getEpochSecond(), NANOS_PER_SECOND), time.getNano());
  }

  private static Instant fromEpochNanos(long nanos) {
    return Instant.ofEpochSecond(
        Math.floorDiv(nanos, NANOS_PER_SECOND), Math.floorMod(nanos, NANOS_PER_SECOND));
  }
}
