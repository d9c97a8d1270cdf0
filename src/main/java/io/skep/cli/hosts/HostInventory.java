package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.SwarmContext;
import io.skep.cli.tunnel.SshAddress;
import io.skep.membership.hosts.AddressChoice;
import io.skep.membership.hosts.HostFacts;
import io.skep.membership.hosts.IpAddress;
import io.skep.membership.hosts.ListedNode;
import io.skep.membership.hosts.SetupPlan;
import io.skep.membership.hosts.SetupPlan.Swarm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Logs in to the hosts of {@code skep setup}, and collects facts about them and their swarm. */
final class HostInventory implements AutoCloseable {
  private static final int MAX_PROBED_ADDRESSES = 4;

  private final String contextName;
  private final @Nullable SwarmContext existingContext;
  private final List<RemoteHost> allHosts = new ArrayList<>();

  /** The facts of the hosts that responded, those of the existing Docker context first. */
  private final Map<RemoteHost, HostFacts> factsByHost = new LinkedHashMap<>();

  private final List<String> notes = new ArrayList<>();
  private @Nullable Swarm swarm;
  private @Nullable FailoverClient managers;

  HostInventory(String contextName, @Nullable SwarmContext existingContext) {
    this.contextName = contextName;
    this.existingContext = existingContext;
  }

  /** Inspects the hosts. Those that the user named must respond; others may be skipped. */
  void collect(List<SshAddress> named) {
    List<SshAddress> contextHosts =
        existingContext == null
            ? List.of()
            : existingContext.hosts().stream().map(SwarmContext.Host::address).toList();
    List<RemoteHost> reached = new ArrayList<>();
    // Log in sequentially, because ssh and sudo may prompt.
    for (SshAddress address :
        Stream.concat(contextHosts.stream(), named.stream()).distinct().toList()) {
      RemoteHost host = new RemoteHost(address);
      allHosts.add(host);
      try {
        host.open();
        reached.add(host);
      } catch (CommandFailed failure) {
        if (named.contains(address)) {
          throw failure;
        }
        notes.add("Left out: " + failure.getMessage());
      }
    }
    List<HostFacts> inspected = HostPolling.inParallel(reached, RemoteHost::inspect);
    IntStream.range(0, reached.size())
        .forEach(i -> factsByHost.put(reached.get(i), inspected.get(i)));
    findSwarm();
    Swarm currentSwarm = swarm;
    if (existingContext != null
        && (currentSwarm == null || !currentSwarm.id().equals(existingContext.swarmId()))) {
      // The context's swarm was not found. Go on only if the user is setting its hosts up anew.
      boolean isRebuilt =
          currentSwarm == null
              ? reached.size() == allHosts.size()
              : named.stream().anyMatch(contextHosts::contains);
      if (!isRebuilt || named.stream().noneMatch(contextHosts::contains)) {
        throw new CommandFailed(
            ("no manager of the context %s answers. Name one, give a new swarm another --context,"
                    + " or run docker context rm %1$s if that swarm is gone. %s")
                .formatted(contextName, String.join(" ", notes))
                .strip());
      }
    }
    factsByHost.forEach(
        (host, facts) -> {
          if (!named.contains(host.address()) && !facts.hasFact(HostFacts.NODE_ID)) {
            notes.add(
                "Left out: "
                    + host.userAndHost()
                    + ": it has left the swarm, or its Docker or Skep does not answer");
          }
        });
    // Drop unnamed hosts that left the swarm, or that the user named by another address (boot ID).
    Set<String> bootIds =
        factsByHost.entrySet().stream()
            .filter(each -> named.contains(each.getKey().address()))
            .map(each -> each.getValue().get("boot"))
            .collect(Collectors.toSet());
    factsByHost
        .entrySet()
        .removeIf(
            each ->
                !named.contains(each.getKey().address())
                    && (bootIds.contains(each.getValue().get("boot"))
                        || currentSwarm == null
                        || currentSwarm.node(each.getValue().get(HostFacts.NODE_ID)).isEmpty()));
  }

  private void findSwarm() {
    for (RemoteHost host : factsByHost.keySet()) {
      if (!facts(host).get(HostFacts.NODE_STATE).equals("active")
          || !host.swarmInfo().path("ControlAvailable").asBoolean()) {
        continue;
      }
      try {
        JsonNode cluster = host.call(api -> api.get("/swarm"));
        Map<String, String> labels = new HashMap<>();
        cluster.at("/Spec/Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
        List<ListedNode> nodes =
            host.call(api -> api.get("/nodes")).valueStream().map(ListedNode::of).toList();
        swarm = new Swarm(cluster.path("ID").asText(), labels, nodes, dataLocations(host));
        managers = new FailoverClient(List.of(host));
        return;
      } catch (CommandFailed failure) {
        notes.add(failure.getMessage());
      }
    }
  }

  /** Finds the private addresses at which another host sees each new host's SSH host key. */
  void probeAddresses(AddressChoice choice) {
    List<RemoteHost> hosts = List.copyOf(factsByHost.keySet());
    for (RemoteHost host : hosts) {
      HostFacts hostFacts = facts(host);
      RemoteHost prober =
          managers != null
              ? managers.lastResponder()
              : hosts.get((hosts.indexOf(host) + 1) % hosts.size());
      List<IpAddress> addresses =
          choice.hosts().contains(hostFacts) ? choice.addressesToProbe(hostFacts) : List.of();
      for (IpAddress address : addresses.stream().limit(MAX_PROBED_ADDRESSES).toList()) {
        String keys =
            prober.run(
                "ssh-keyscan -T 3 -t ed25519,ecdsa -p %d %s 2>/dev/null; true"
                    .formatted(host.shell().serverPort(), address));
        if (hostFacts.all("host-key").stream().anyMatch(keys::contains)) {
          factsByHost.put(host, facts(host).withValue(HostFacts.REACHED_AT, address.text()));
        }
      }
    }
  }

  /** Returns which nodes hold the local volumes of which replicas; empty before Skep 0.5.0. */
  private static List<SetupPlan.SlotData> dataLocations(RemoteHost manager) {
    List<SetupPlan.SlotData> slots = new ArrayList<>();
    try {
      for (JsonNode volume : manager.call(api -> api.get("/skep/v1/data")).path("volumes")) {
        volume
            .path("users")
            .valueStream()
            .filter(user -> user.path("exists").asBoolean() && user.path("slot").asLong() > 0)
            .forEach(
                user ->
                    slots.add(
                        new SetupPlan.SlotData(
                            user.path("name").asText(),
                            volume.at("/node/id").asText(),
                            volume.path("policy").asText())));
      }
    } catch (CommandFailed failure) {
      if (failure.status() != 404) {
        throw failure;
      }
    }
    return slots.stream().distinct().toList();
  }

  HostFacts facts(RemoteHost host) {
    return Objects.requireNonNull(factsByHost.get(host));
  }

  List<HostFacts> facts() {
    return List.copyOf(factsByHost.values());
  }

  RemoteHost host(HostFacts facts) {
    return factsByHost.keySet().stream()
        .filter(it -> it.userAndHost().equals(facts.userAndHost()))
        .findFirst()
        .orElseThrow();
  }

  @Nullable Swarm swarm() {
    return swarm;
  }

  Optional<FailoverClient> managers() {
    return Optional.ofNullable(managers);
  }

  List<SwarmContext.Host> contextHosts() {
    return existingContext == null ? List.of() : existingContext.hosts();
  }

  List<String> notes() {
    return notes;
  }

  @Override
  public void close() {
    allHosts.forEach(RemoteHost::close);
  }
}
