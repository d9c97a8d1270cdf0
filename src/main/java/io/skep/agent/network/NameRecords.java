package io.skep.agent.network;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.NameServer.Knowledge;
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
 * All that is needed to answer names on this node, in a form that can be stored.
 *
 * @param swarm the part of the swarm's state that concerns networks on this node
 * @param addresses those of the host at which the name server answers
 */
record NameRecords(
    NetworkUpdate swarm, List<NetworkedContainer> containers, Set<String> addresses) {
  /** Across an upgrade or a way back, writer and reader are of different releases. */
  private static final ObjectMapper JSON =
      JsonMapper.builder().addMixIn(NetworkedContainer.class, OptionalLinks.class).build();

  private interface OptionalLinks {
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

  /** Copies the collections. */
  NameRecords {
    containers = List.copyOf(containers);
    addresses = Set.copyOf(addresses);
  }

  static NameRecords of(
      NetworkState state,
      List<OverlayNetwork> networks,
      List<NetworkedContainer> containers,
      Set<String> addresses) {
    Set<String> ids = new HashSet<>();
    networks.forEach(network -> ids.add(network.id()));
    return new NameRecords(
        new NetworkUpdate(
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
        service.id(), service.name(), service.virtualIps(), service.aliases(), List.of(), false);
  }

  /** Returns them as the name server uses them. */
  Knowledge knowledge() {
    NetworkState state = NetworkState.NONE.with(swarm);
    return Knowledge.of(new Endpoints(state), swarm.networks(), containers);
  }

  /** Replaces the file in one step. */
  void write(Path file) throws IOException {
    // Release 0.2.0 knows no resolver, and its containers have those of the host.
    NameRecords stored = with(each -> addresses.contains(each.resolver()) ? "" : each.resolver());
    StandInState.replace(file, JSON.writeValueAsString(stored));
  }

  static NameRecords read(Path file) throws IOException {
    NameRecords stored = JSON.readValue(file.toFile(), NameRecords.class);
    boolean onHost = !stored.addresses.isEmpty();
    return stored.with(
        each ->
            onHost && each.resolved() && each.resolver().isEmpty()
                ? OverlayNames.NAME_SERVER
                : each.resolver());
  }

  private NameRecords with(Function<NetworkedContainer, String> resolver) {
    return new NameRecords(
        swarm,
        containers.stream().map(each -> each.withResolver(resolver.apply(each))).toList(),
        addresses);
  }
}
