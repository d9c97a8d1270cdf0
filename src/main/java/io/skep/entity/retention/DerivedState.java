package io.skep.entity.retention;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the swarm's state that cannot be replayed once the events of removed objects are
 * gone: how often tasks were restarted, and which addresses and ports are allocated next.
 *
 * @param removals the index of the event that removed a service or node, by its persistence id
 * @param services the addresses of services, by id
 * @param lastSubnet the end of the subnet that was allocated last
 * @param lastVxlan the VXLAN network identifier that was allocated last
 * @param lastPorts the port that was assigned last, by protocol
 * @param homes the nodes on which slots have local volumes; null in events of earlier versions
 * @param clockOffset the sum of wall-clock jumps, in milliseconds, that the restart times refer to
 * @param volumes the records of local volumes; null in events of earlier versions
 */
public record DerivedState(
    List<Restarts> restarts,
    Map<String, Long> removals,
    List<Network> networks,
    Map<String, ServiceAddresses> services,
    long lastSubnet,
    long lastVxlan,
    Map<String, Long> lastPorts,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Homes> homes,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long clockOffset,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<VolumeRecord> volumes) {
  public DerivedState {
    restarts = List.copyOf(restarts);
    removals = Map.copyOf(removals);
    networks = List.copyOf(networks);
    services = Map.copyOf(services);
    lastPorts = Map.copyOf(lastPorts);
    homes = Immutable.list(homes);
    volumes = Immutable.list(volumes);
  }

  /** The nodes ("homes") with the local volumes of one slot (replica) of the named service. */
  public record Homes(String service, long slot, SlotData data) {}

  /** The restarts in a slot (on a node, if the service is global), in nanoseconds since 1970. */
  public record Restarts(
      ServiceId service, long slot, @Nullable NodeId node, long revision, List<Long> times) {
    public Restarts {
      times = List.copyOf(times);
    }
  }

  /** The addresses of an overlay network, and the smallest MTU of the hosts at its creation. */
  public record Network(
      NetworkId id,
      List<Subnet> subnets,
      List<Long> vxlans,
      List<IpamPool> ipv6,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int hostMtu) {
    public Network {
      subnets = List.copyOf(subnets);
      vxlans = List.copyOf(vxlans);
      ipv6 = List.copyOf(ipv6);
    }
  }

  /**
   * An IPv4 subnet; addresses are numbers.
   *
   * @param last the address that was allocated last
   * @param released the release time of each address that is still free, in nanoseconds since 1970
   */
  public record Subnet(IpamPool pool, long last, List<Long> used, Map<String, Long> released) {
    public Subnet {
      used = List.copyOf(used);
      released = Map.copyOf(released);
    }
  }

  /** Estimates the serialized size, in units of one number (about ten bytes). */
  public long estimatedSize() {
    return restarts.stream().mapToLong(each -> each.times().size() + 5L).sum()
        + networks.stream()
            .flatMap(network -> network.subnets().stream())
            .mapToLong(subnet -> subnet.used().size() + 2L * subnet.released().size() + 10)
            .sum()
        + (homes == null
            ? 0
            : homes.stream().mapToLong(each -> each.data().homes().size() * 15L + 5).sum())
        + (volumes == null
            ? 0
            : volumes.stream()
                .mapToLong(each -> 20L + 10L * (each.users().size() + each.owner().size()))
                .sum())
        + services.size() * 10L
        + removals.size() * 4L;
  }
}
