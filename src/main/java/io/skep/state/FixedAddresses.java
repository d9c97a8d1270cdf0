package io.skep.state;

import io.skep.model.NetworkId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Static IP addresses, which every task of a service gets. Each is an auxiliary address of its
 * network ({@code --aux-address}), so it is never allocated to anything else, not even between two
 * tasks. {@link SharedObjects} is the part of the swarm's state that has the networks.
 */
public final class FixedAddresses {
  private FixedAddresses() {}

  public static List<String> requestedBy(@Nullable TaskSpec task) {
    String value = ContainerOption.of(task).get(ContainerOption.IP);
    return value == null ? List.of() : List.of(value.split(",", -1));
  }

  public static Optional<AllocatedAddress> inNetwork(
      SharedObjects shared, @Nullable TaskSpec task, NetworkId network) {
    return requestedBy(task).stream()
        .flatMap(
            ip -> subnets(shared, network).flatMap(subnet -> subnet.cidrIfAuxiliary(ip).stream()))
        .findFirst()
        .map(cidr -> new AllocatedAddress(network, cidr));
  }

  /** Reads the subnets from the spec, because a dry run's networks may have no allocation. */
  private static Stream<Subnet> subnets(SharedObjects shared, NetworkId id) {
    return Optional.ofNullable(shared.networks().get(id)).stream()
        .map(network -> network.value().spec())
        .filter(NetworkSpec::usesOverlayDriver)
        .flatMap(spec -> Stream.ofNullable(spec.pools()))
        .flatMap(List::stream)
        .flatMap(pool -> Subnet.of(pool).stream());
  }

  public static List<AllocatedAddress> of(SharedObjects shared, ServiceSpec spec) {
    return Endpoints.networks(spec).stream()
        .flatMap(each -> Stream.ofNullable(Endpoints.findNetworkId(each.target(), shared)))
        .flatMap(network -> inNetwork(shared, spec.taskTemplate(), network).stream())
        .toList();
  }
}
