package io.skep.agent.network.probe;

import io.skep.agent.engine.HostAddresses;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Neighbour;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.network.datapath.MeshAddresses;
import io.skep.agent.network.datapath.MeshDnatRules;
import io.skep.agent.network.datapath.RoutingMesh;
import io.skep.agent.network.datapath.RulesSnapshot.TableRef;
import io.skep.agent.network.datapath.Shell;
import io.skep.agent.network.datapath.VirtualIps;
import io.skep.model.address.PublishScope;
import io.skep.protocol.AgentAnswer.PortRoutes;
import io.skep.protocol.AgentAnswer.Routes;
import io.skep.protocol.AgentQuestion.ReadPort;
import io.skep.protocol.AgentQuestion.ReadRoutes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads where this node's kernel actually sends connections, for network diagnostics. */
public final class RouteInspector {
  /** A DNAT target in a rule, as in {@code dnat ip to 10.0.1.7:80} or {@code 1 : 10.0.1.8}. */
  private static final Pattern TARGET =
      Pattern.compile("(?:\\d :|dnat ip to) ([0-9]+(?:\\.[0-9]+){3})");

  /** An IPv6 DNAT target, for a port that is published on IPv6 addresses only. */
  private static final Pattern TARGET6 =
      Pattern.compile("(?:\\d :|dnat ip6 to) \\[?([0-9a-f]+:[0-9a-f:]+)");

  /** A map element or rule that dispatches a port or port range to its chain. */
  private static final Pattern PORT_DISPATCH =
      Pattern.compile("(tcp|udp|sctp) (?:\\.|dport) (\\d+)(?:-(\\d+))? (?:: )?goto (all_\\w+)");

  /** Reads how a container reaches other addresses and a virtual IP in an overlay network. */
  Routes read(ReadRoutes request, List<NetworkedContainer> containers)
      throws IOException, InterruptedException {
    Optional<Link> device;
    List<Neighbour> entries;
    try (Netlink kernel = Netlink.open(0, Netlink.NETLINK_ROUTE)) {
      device = Links.read(kernel).named(OverlayNames.vxlanDevice(request.vxlan()));
      entries = Neighbour.read(kernel, device.map(link -> Set.of(link.index())).orElse(Set.of()));
    }
    Map<String, String> macs = new HashMap<>();
    Map<String, String> remotes = new HashMap<>();
    for (Neighbour each : entries) {
      switch (each.table()) {
        case ARP_ND -> macs.put(each.address(), each.mac()); // the ARP and NDP table
        case VXLAN -> remotes.put(each.mac(), each.address());
        case BRIDGE -> {}
      }
    }
    Map<String, String> nodes = new TreeMap<>();
    for (String address : request.addresses()) {
      String mac = OverlayNames.mac(address);
      if (mac.equals(macs.get(address)) && remotes.containsKey(mac)) {
        nodes.put(address, remotes.get(mac));
      }
    }
    List<NetworkedContainer> clients =
        containers.stream()
            // request.container() is the client container's IP address
            .filter(each -> each.addresses().containsValue(request.container()))
            .toList();
    List<String> backends = new ArrayList<>();
    if (!request.virtualIp().isEmpty() && !clients.isEmpty()) {
      TableRef table = new TableRef(clients.getFirst().pid(), VirtualIps.TABLE);
      String vip = request.virtualIp();
      Pattern task = Pattern.compile("\\b" + Pattern.quote(vip) + " \\. \\w+ : ([0-9.]+)");
      backends.addAll(addresses(task, listIfMapped(table, "vips", vip, "map %s tasks")));
    }
    boolean up = device.filter(Link::isUp).isPresent();
    return new Routes(!clients.isEmpty(), up, backends, nodes);
  }

  /** Reads where connections to a published port go. */
  public PortRoutes read(ReadPort request) throws InterruptedException {
    List<String> localTargets = new ArrayList<>();
    List<Integer> nodes = new ArrayList<>();
    String listDispatch =
        "nft get element %s %s '{ %s . %d }'; nft list chain %s %s\n"
            .formatted(
                RoutingMesh.TABLE,
                MeshDnatRules.PUBLISHED,
                request.protocol(),
                request.port(),
                RoutingMesh.TABLE,
                MeshDnatRules.PUBLISHED_RANGES);
    Optional<String> chain =
        MeshDnatRules.PROTOCOLS.contains(request.protocol())
            ? PORT_DISPATCH
                .matcher(Shell.run(listDispatch).text())
                .results()
                .filter(dispatch -> coversPort(dispatch, request))
                .map(dispatch -> dispatch.group(4))
                .findFirst()
            : Optional.empty();
    if (chain.isPresent()) {
      String rules = Shell.run("nft list chain " + RoutingMesh.TABLE + " " + chain.get()).text();
      List<String> ipv4 = addresses(TARGET, rules);
      for (String target : ipv4.isEmpty() ? addresses(TARGET6, rules) : ipv4) {
        MeshAddresses.nodeNumber(target) // the routing mesh numbers the nodes
            .ifPresentOrElse(nodes::add, () -> localTargets.add(target));
      }
    }
    boolean withoutAddress = // blocks: the subnets on which the port is published
        !request.blocks().isEmpty()
            && HostAddresses.within(
                    new PublishScope(request.blocks()), HostAddresses.of(device -> true))
                .isEmpty();
    return new PortRoutes(localTargets, nodes, withoutAddress);
  }

  private static boolean coversPort(MatchResult dispatch, ReadPort port) {
    long first = Long.parseLong(dispatch.group(2));
    long last = dispatch.group(3) == null ? first : Long.parseLong(dispatch.group(3));
    return dispatch.group(1).equals(port.protocol()) && port.port() >= first && port.port() <= last;
  }

  /**
   * Runs {@code nft list} with the arguments, in which {@code %s} stands for the table, provided
   * that the given nftables map has the key.
   */
  private String listIfMapped(TableRef table, String map, String key, String listArguments)
      throws InterruptedException {
    String element = "nft get element %s %s '{ %s }'".formatted(table.table(), map, key);
    String list = "nft list " + listArguments.formatted(table.table());
    Shell.Output output =
        Shell.run(
            "{ %s; } >/dev/null && %s\n"
                .formatted(table.inNamespace(element), table.inNamespace(list)));
    return output.text();
  }

  private static List<String> addresses(Pattern pattern, String text) {
    return pattern.matcher(text).results().map((MatchResult found) -> found.group(1)).toList();
  }
}
