package io.skep.agent.network;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.Mesh.PublishedPort;
import io.skep.files.AtomicFile;
import io.skep.protocol.NetworkUpdate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a daemon leaves to its {@link StandInWatch}. It is apart from the {@link NameRecords}, which
 * earlier releases must be able to read.
 *
 * @param self the id of this node
 * @param swarm all that the leader has told this node
 * @param takenPorts the published ports that other programs keep
 */
record StandInState(
    String self, NetworkUpdate swarm, List<NetworkedContainer> containers, Set<String> takenPorts) {
  private static final Path FILE = Path.of("/run/skep-networks.json");

  /** Across an upgrade or a way back, writer and reader are of different releases. */
  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  StandInState {
    containers = List.copyOf(containers);
    takenPorts = Set.copyOf(takenPorts);
  }

  static StandInState of(
      String self,
      NetworkState state,
      List<NetworkedContainer> containers,
      Collection<PublishedPort> taken) {
    return new StandInState(
        self,
        new NetworkUpdate(
            state.version(),
            true,
            false,
            state.port(),
            List.copyOf(state.nodes().values()),
            List.copyOf(state.networks().values()),
            List.copyOf(state.services().values()),
            List.copyOf(state.tasks().values()),
            List.of()),
        containers,
        taken.stream().map(StandInState::name).collect(Collectors.toSet()));
  }

  private static String name(PublishedPort port) {
    return port.number() + "/" + port.protocol() + " " + port.scope().blocks();
  }

  /** Whether no other program on this node uses a port. */
  boolean mayTake(PublishedPort port) {
    return !takenPorts.contains(name(port));
  }

  void write() throws IOException {
    replace(FILE, JSON.writeValueAsString(this));
  }

  static StandInState read() throws IOException {
    return JSON.readValue(FILE.toFile(), StandInState.class);
  }

  /** Replaces a file in one step, without a sync: it is of no use after a restart of the host. */
  static void replace(Path file, String content) throws IOException {
    try (AtomicFile next = AtomicFile.open(file, AtomicFile.PRIVATE)) {
      next.out().write(content.getBytes(StandardCharsets.UTF_8));
      next.rename();
    }
  }

  static void delete() throws IOException {
    Files.deleteIfExists(FILE);
    Files.deleteIfExists(WatchedTasks.FILE);
  }
}
