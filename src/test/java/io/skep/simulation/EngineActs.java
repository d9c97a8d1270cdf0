package io.skep.simulation;

import io.skep.agent.data.VolumeGate;
import io.skep.agent.engine.ContainerView;
import io.skep.model.ServiceId;
import io.skep.model.data.Program;
import io.skep.model.data.SparedVolumes;
import io.skep.model.data.VolumeWriter;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.state.LocalData;
import io.skep.testdata.Requests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The commands of a {@link CarelessStory} that go to one host's socket.
 *
 * @param wasRemoved the services that the story has removed at some time
 */
record EngineActs(SimulatedSwarm swarm, DataLedger ledger, Set<String> wasRemoved) {
  /**
   * Does {@code docker system prune --all --volumes}. People do not type it within the moment in
   * which a node hears of the command before, so the story waits for that.
   */
  void prune(HostDisk host, boolean throughSkep) {
    swarm.run(Duration.ofSeconds(throughSkep ? 3 : 0));
    if (host.node.isOff()) {
      return;
    }
    host.node.engine().containers().stream()
        .filter(it -> it.phase() != ContainerView.Phase.RUNNING)
        .forEach(it -> host.remove(it.name()));
    for (String name : List.copyOf(host.volumes().keySet())) {
      Set<Long> rows = host.volumes().get(name).rows;
      if (!throughSkep || !new SparedVolumes(host.expected, true).contains(name)) {
        host.removeIfUnused(name);
      }
      if (!host.volumes().containsKey(name)) {
        if (throughSkep && host.node.isReachable()) {
          swarm.trace().word("the prune takes " + name);
          ledger.pruned(rows);
        }
        // Whoever deletes the volume of a removed service asks for a new beginning. So does one who
        // deletes it before the host has reported it for the service that is back.
        Set<String> removed =
            ledger.owners(rows).stream()
                .filter(it -> isUnknownTo(host, name, it))
                .collect(Collectors.toSet());
        ledger.forgive(rows, removed);
        host.pruned.put(name, rows);
      }
    }
  }

  private boolean isUnknownTo(HostDisk host, String volume, String service) {
    Optional<ServiceId> id = swarm.view().serviceNamed(service);
    return id.isEmpty()
        || (wasRemoved.contains(service)
            && new LocalData(swarm.view())
                .find(host.node.id(), volume).stream()
                    .flatMap(record -> record.users().stream())
                    .noneMatch(user -> id.get().equals(user.serviceId())));
  }

  /** Starts the program of shop_db in a plain container, as Compose would. */
  void composeUp(HostDisk host, Specs database, boolean throughSkep) {
    String name = (throughSkep ? "" : DataLedger.UNGATED) + "shop-db-1";
    Map<String, String> labels =
        Map.of(
            "com.docker.compose.project",
            "shop",
            "com.docker.compose.service",
            "db",
            "com.docker.compose.oneoff",
            "False");
    ContainerSpec spec =
        database.mounting(Specs.volume("shop_data")).taskTemplate().containerSpec();
    VolumeGate.Request request =
        new VolumeGate.Request(
            new VolumeWriter(name, labels, Program.of(spec)),
            Map.of("shop_data", true),
            host.expected);
    try {
      if (!host.node.isOff()
          && host.volumes().containsKey("shop_data")
          && host.expected.stream().anyMatch(it -> it.name().equals("shop_data"))
          && (!throughSkep || host.gate.beforeStart(request).isEmpty())) {
        host.remove(name);
        host.node.engine().create(Requests.container(name, labels, spec));
        host.node.engine().start(name);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      host.gate.endStart(request);
    }
  }

  static void composeDown(HostDisk host) {
    host.node.running().stream()
        .map(ContainerView::name)
        .filter(name -> name.endsWith("shop-db-1"))
        .forEach(host::remove);
  }
}
