package io.skep.agent.network.standin;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.datapath.RoutingMesh.PublishedPort;
import io.skep.agent.network.state.NetworkState;
import io.skep.external.files.AtomicFile;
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
 * The state that the Skep daemon saves for its stand-in, a process that keeps the host's packet
 * rules and DNS current while the daemon is down (see {@link StandInWatch}). Separate from {@link
 * NameRecords}, which older releases must be able to read.
 *
 * @param self the ID of this node
 * @param swarm the network state that the leader has sent to this node
 * @param takenPorts the published ports that other programs occupy
 */
public record StandInState(
    String self, NetworkUpdate swarm, List<NetworkedContainer> containers, Set<String> takenPorts) {
  private static final Path FILE = Path.of("/run/skep-networks.json");

  /** Ignores unknown fields: after an upgrade or downgrade, another release reads the file. */
  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  public StandInState {
    containers = List.copyOf(containers);
    takenPorts = Set.copyOf(takenPorts);
  }

  public static StandInState of(
      String self,
      NetworkState state,
      List<NetworkedContainer> containers,
      Collection<PublishedPort> taken) {
    return new StandInState(
        self,
        new NetworkUpdate(
            state.version(),
            true, // complete: replaces all earlier updates
            false, // no more parts follow
            state.port(),
            List.copyOf(state.nodes().values()),
            List.copyOf(state.networks().values()),
            List.copyOf(state.services().values()),
            List.copyOf(state.tasks().values()),
            List.of()),
        containers,
        taken.stream().map(StandInState::portKey).collect(Collectors.toSet()));
  }

  private static String portKey(PublishedPort port) {
    return port.number() + "/" + port.protocol() + " " + port.scope().cidrs();
  }

  boolean canUsePort(PublishedPort port) {
    return !takenPorts.contains(portKey(port));
  }

  void write() throws IOException {
    replace(FILE, JSON.writeValueAsString(this));
  }

  static StandInState read() throws IOException {
    return JSON.readValue(FILE.toFile(), StandInState.class);
  }

  /** Atomically replaces a file. Does not sync, because the file is useless after a reboot. */
  static void replace(Path file, String content) throws IOException {
    try (AtomicFile next = AtomicFile.open(file, AtomicFile.PRIVATE)) {
      next.out().write(content.getBytes(StandardCharsets.UTF_8));
      next.rename();
    }
  }

  static void delete() throws IOException {
    Files.deleteIfExists(FILE);
    Files.deleteIfExists(WatchedTasks.FILE); // the stand-in's list of task processes
  }
}
