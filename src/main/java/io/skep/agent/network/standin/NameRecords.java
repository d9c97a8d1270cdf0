package io.skep.agent.network.standin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.dns.NameServer.DnsData;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Everything needed to serve DNS on this node. The Skep daemon stores it as JSON for the {@link
 * StandIn}, the process that answers while the daemon is down. A container's {@code resolver} is
 * the address it has for this node's DNS server; {@code resolved} is whether it uses that server.
 *
 * @param swarm the part of the swarm's state that concerns this node's networks
 * @param addresses the host's addresses at which the name server listens
 */
public record NameRecords(
    NetworkUpdate swarm, List<NetworkedContainer> containers, Set<String> addresses) {
  /** Newer fields are optional: after an upgrade or downgrade, another release reads the file. */
  private static final ObjectMapper JSON =
      JsonMapper.builder().addMixIn(NetworkedContainer.class, OptionalFields.class).build();

  private interface OptionalFields {
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    Map<String, String> links();

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    String resolver();

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    List<String> gatewayNames();

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    List<String> localNetworks();
  }

  public NameRecords {
    containers = List.copyOf(containers);
    addresses = Set.copyOf(addresses);
  }

  public static NameRecords of(
      NetworkState state,
      List<OverlayNetwork> networks,
      List<NetworkedContainer> containers,
      Set<String> addresses) {
    Set<String> ids = new HashSet<>();
    networks.forEach(network -> ids.add(network.id()));
    return new NameRecords(
        new NetworkUpdate( // a complete state, in a single part
            state.version(),
            true,
            false,
            state.port(),
            List.copyOf(state.nodes().values()),
            networks,
            state.services().values().stream()
                .filter(service -> !Collections.disjoint(service.aliases().keySet(), ids))
                .map(NameRecords::withoutPorts)
                .toList(),
            state.tasks().values().stream()
                .filter(task -> !Collections.disjoint(task.addresses().keySet(), ids))
                .toList(),
            List.of()),
        containers,
        addresses);
  }

  private static ServiceEndpoint withoutPorts(ServiceEndpoint service) {
    return new ServiceEndpoint(
        // no ports, no masquerading
        service.id(), service.name(), service.virtualIps(), service.aliases(), List.of(), false);
  }

  public DnsData toDnsData() {
    NetworkState state = NetworkState.NONE.with(swarm);
    return DnsData.of(new Endpoints(state), swarm.networks(), containers);
  }

  public void write(Path file) throws IOException {
    // Omits a resolver on the host: that is implied, and release 0.2.0 cannot read the field.
    NameRecords stored =
        withResolvers(each -> addresses.contains(each.resolver()) ? "" : each.resolver());
    StandInState.replace(file, JSON.writeValueAsString(stored));
  }

  public static NameRecords read(Path file) throws IOException {
    NameRecords stored = JSON.readValue(file.toFile(), NameRecords.class);
    boolean onHost = !stored.addresses.isEmpty();
    return stored.withResolvers(
        each ->
            onHost && each.resolved() && each.resolver().isEmpty()
                ? OverlayNames.NAME_SERVER
                : each.resolver());
  }

  private NameRecords withResolvers(Function<NetworkedContainer, String> resolver) {
    return new NameRecords(
        swarm,
        containers.stream().map(each -> each.withResolver(resolver.apply(each))).toList(),
        addresses);
  }
}
