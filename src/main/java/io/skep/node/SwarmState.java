package io.skep.node;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.model.ClusterId;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This node's membership in its swarm, as needed before the event journal is open; stored in {@code
 * swarm/state.json}. The file is written last when a swarm is created, so a directory without it is
 * from an interrupted attempt.
 *
 * @param role the role in this node's certificate
 * @param member whether a manager has joined the Raft group
 * @param advertiseAddress the address that other nodes connect to; stored, so that later changes of
 *     the command line options do not affect it
 * @param listenAddress the listen address of the control (node-to-node) port, with the port
 * @param advertisePort the advertised control port
 * @param raftPort the Raft server's port, for both listening and advertising
 * @param gossipPort the gossip port, for both listening and advertising
 * @param managers the last known control addresses of other managers, with ports; empty only on a
 *     manager that has always been the only one
 * @param dataPathAddress the address for container traffic; null for the advertised address
 */
public record SwarmState(
    ClusterId clusterId,
    NodeId nodeId,
    NodeRole role,
    boolean member,
    String advertiseAddress,
    String listenAddress,
    int advertisePort,
    int raftPort,
    int gossipPort,
    List<String> managers,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String dataPathAddress) {
  public SwarmState {
    managers = List.copyOf(managers);
  }

  static final String FILE = "state.json";
  private static final String LOOPBACK = "127.0.0.1";
  static final String LEAVING_FILE = "left.json";
  private static final ObjectMapper MAPPER = new ObjectMapper();

  /**
   * The address to listen on. Falls back to loopback if this host has lost its address, so that the
   * daemon can start and report the problem.
   */
  public String bindHost() {
    return OwnAddress.isLocal(listenHost())
        ? ListenPorts.bindHost(listenHost(), advertiseAddress)
        : LOOPBACK;
  }

  /** The address at which this node reaches its own control port; empty on a worker. */
  public Optional<String> localControlAddress() {
    String host = AdvertiseAddress.isWildcard(bindHost()) ? LOOPBACK : bindHost();
    return isManager()
        ? Optional.of(new AdvertiseAddress.HostPort(host, listenPort()).toString())
        : Optional.empty();
  }

  /**
   * Returns a copy with another advertised address; the listen and data path addresses change too
   * if they were equal to the old one. This host need not have the address; it may be behind NAT.
   */
  SwarmState withAdvertiseAddress(String address) {
    boolean keepListenHost =
        OwnAddress.isLocal(listenHost()) && !listenHost().equals(advertiseAddress);
    String listen = OwnAddress.isLocal(address) ? address : "0.0.0.0";
    return withAddresses(
        address,
        keepListenHost ? listenHost() : listen,
        advertiseAddress.equals(dataPathAddress) ? address : dataPathAddress);
  }

  public SwarmState withAddressesOf(SwarmState other) {
    return withAddresses(other.advertiseAddress, other.listenHost(), other.dataPathAddress);
  }

  SwarmState withAddresses(String advertised, String listenHost, @Nullable String dataPath) {
    return new SwarmState(
        clusterId,
        nodeId,
        role,
        member,
        advertised,
        new AdvertiseAddress.HostPort(listenHost, listenPort()).toString(),
        advertisePort,
        raftPort,
        gossipPort,
        managers,
        dataPath);
  }

  String listenHost() {
    return listenAddress.substring(0, listenAddress.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
  }

  public int listenPort() {
    return Integer.parseInt(listenAddress.substring(listenAddress.lastIndexOf(':') + 1));
  }

  @JsonIgnore
  public boolean isManager() {
    return role == NodeRole.MANAGER;
  }

  public SwarmState withRole(NodeRole newRole, boolean isMember) {
    return new SwarmState(
        clusterId,
        nodeId,
        newRole,
        isMember,
        advertiseAddress,
        listenAddress,
        advertisePort,
        raftPort,
        gossipPort,
        managers,
        dataPathAddress);
  }

  /**
   * Returns a copy with these manager addresses. If no other node is among them, the known ones are
   * kept, because without any address the node could never reach its swarm again.
   */
  public SwarmState withKnownManagers(List<String> reported) {
    List<String> others = reported.stream().filter(each -> !each.equals(controlAddress())).toList();
    return others.isEmpty() ? this : withManagers(others);
  }

  /**
   * Returns these managers, followed by the ones known before. The earlier ones stay because a new
   * manager replays the log from the start, and may first see managers that were removed long ago.
   */
  public List<String> managersWith(List<String> seen) {
    Set<String> all = new LinkedHashSet<>(seen);
    all.addAll(managers);
    return List.copyOf(all);
  }

  private SwarmState withManagers(List<String> others) {
    return new SwarmState(
        clusterId,
        nodeId,
        role,
        member,
        advertiseAddress,
        listenAddress,
        advertisePort,
        raftPort,
        gossipPort,
        others,
        dataPathAddress);
  }

  SwarmState withRaftPort(int port) {
    return new SwarmState(
        clusterId,
        nodeId,
        role,
        member,
        advertiseAddress,
        listenAddress,
        advertisePort,
        port,
        gossipPort,
        managers,
        dataPathAddress);
  }

  public String raftAddress() {
    return new AdvertiseAddress.HostPort(advertiseAddress, raftPort).toString();
  }

  public String controlAddress() {
    return new AdvertiseAddress.HostPort(advertiseAddress, advertisePort).toString();
  }

  /** Reads the state from this directory; empty if there is none or the node is leaving. */
  public static Optional<SwarmState> read(Path swarmDir) {
    return read(swarmDir, FILE);
  }

  public static boolean existsIn(Path swarmDir) {
    return Files.exists(swarmDir.resolve(FILE));
  }

  /** Reads the state of a swarm that this node has started to leave. */
  public static Optional<SwarmState> readLeaving(Path swarmDir) {
    return read(swarmDir, LEAVING_FILE);
  }

  private static Optional<SwarmState> read(Path swarmDir, String name) {
    Path file = swarmDir.resolve(name);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(parse(file));
    } catch (IOException e) {
      throw DamagedFiles.error(swarmDir, file, e);
    }
  }

  static SwarmState parse(Path file) throws IOException {
    SwarmState state = MAPPER.readValue(Files.readAllBytes(file), SwarmState.class);
    if (state == null) {
      throw new IOException(file + " has no state");
    }
    return state;
  }

  /** Records that this node is leaving the swarm. After a crash the daemon continues to leave. */
  public void markLeaving(Path swarmDir) throws IOException {
    Directories.move(swarmDir.resolve(FILE), swarmDir.resolve(LEAVING_FILE));
  }

  /** Writes the state; it is on disk when the method returns. */
  public void write(Path swarmDir) throws IOException {
    AtomicFile.replace(swarmDir.resolve(FILE), MAPPER.writeValueAsBytes(this), AtomicFile.PUBLIC);
    SwarmStateCopy.update(swarmDir); // a spare, in case the file gets damaged
  }
}
