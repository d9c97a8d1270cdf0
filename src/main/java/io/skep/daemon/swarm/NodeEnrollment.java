package io.skep.daemon.swarm;

import io.skep.agent.engine.EngineException;
import io.skep.api.gate.SwarmJoin;
import io.skep.ca.Credentials;
import io.skep.model.ClusterId;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.input.AddressText;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.AddressSource;
import io.skep.node.AddressUse;
import io.skep.node.AdvertiseAddress;
import io.skep.node.ListenPorts;
import io.skep.node.NodeKeys;
import io.skep.node.OwnAddress;
import io.skep.node.SwarmState;
import io.skep.transport.ControlClient;
import io.skep.transport.JoinClient.JoinData;
import io.skep.transport.JoinedNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prepares a machine's request to join a swarm, and stores the result. */
final class NodeEnrollment {
  private final SwarmJoin request;
  private final AdvertiseAddress.HostPort listen;
  private final AdvertiseAddress.HostPort advertise;
  private final Map<AddressUse, AddressSource> addressSources; // how each address was chosen

  private NodeEnrollment(
      SwarmJoin request,
      AdvertiseAddress.HostPort listen,
      AdvertiseAddress.HostPort advertise,
      Map<AddressUse, AddressSource> addressSources) {
    this.addressSources = addressSources;
    this.request = request;
    this.listen = listen;
    this.advertise = advertise;
  }

  /** Advertises the given address, or else the local one that leads to the first manager. */
  static NodeEnrollment of(SwarmJoin request, @Nullable String defaultAdvertise)
      throws AdvertiseAddress.InvalidAddressException {
    AdvertiseAddress.HostPort listen =
        new AdvertiseAddress.HostPort(request.listenHost(), request.listenPort());
    String given = request.advertiseHost() == null ? defaultAdvertise : request.advertiseHost();
    AdvertiseAddress.HostPort advertise =
        given != null && !given.isEmpty()
            ? AdvertiseAddress.choose(given, null, listen)
            : new AdvertiseAddress.HostPort(
                sourceAddressFor(request.managers().getFirst()), listen.port());
    int port = request.advertiseHost() == null ? listen.port() : request.advertisePort();
    return new NodeEnrollment(
        request,
        listen,
        new AdvertiseAddress.HostPort(advertise.host(), port),
        AddressSources.of(request.interfaces(), request.advertiseHost(), defaultAdvertise));
  }

  /** The local address used for connections to a manager. Sends no packet. */
  private static String sourceAddressFor(String manager)
      throws AdvertiseAddress.InvalidAddressException {
    try {
      InetSocketAddress to = ControlClient.address(manager);
      return AddressText.withoutZone(
          SourceAddress.byRoute(to.getHostString(), to.getPort()).getHostAddress());
    } catch (SocketException | IllegalArgumentException e) {
      throw new AdvertiseAddress.InvalidAddressException(
          "could not find this machine's address towards "
              + manager
              + ": "
              + e.getMessage()
              + " - specify one with --advertise-addr");
    }
  }

  String advertisedHost() {
    return advertise.host();
  }

  List<String> managers() {
    return request.managers();
  }

  /** The data for the join request, with the engine's description if the engine responds. */
  JoinData joinData(io.skep.agent.engine.Engine engine) {
    NodeDescription description;
    try {
      description = engine.describe().withRelease(Release.CURRENT);
    } catch (EngineException unavailable) {
      description = null;
    }
    return new JoinData(
        request.token(),
        request.availability(),
        advertise.host(),
        advertise.toString(),
        description);
  }

  /** Stores the node's credentials and addresses, and returns its initial state. */
  SwarmState store(JoinedNode joinedNode, Path directory) throws IOException {
    Files.createDirectories(directory);
    new OwnAddress(directory).recordSources(addressSources);
    NodeKeys nodeKeys = NodeKeys.createEmpty(directory);
    var _ = Credentials.create(nodeKeys.keyStore(), joinedNode.certificate());
    ListenPorts listenPorts = ListenPorts.choose(listen, advertise.host());
    List<String> managers = new ArrayList<>(joinedNode.response().managers());
    request.managers().stream().filter(each -> !managers.contains(each)).forEach(managers::add);
    return new SwarmState(
        new ClusterId(joinedNode.response().cluster()),
        new NodeId(joinedNode.response().node()),
        NodeRole.of(joinedNode.response().role()),
        false, // not a member of the Raft group
        advertise.host(),
        listen.toString(),
        advertise.port(),
        listenPorts.raft(),
        listenPorts.gossip(),
        managers,
        request.dataPathHost());
  }
}
