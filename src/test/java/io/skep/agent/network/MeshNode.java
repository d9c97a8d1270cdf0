package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.KernelReading.Section;
import io.skep.agent.network.KernelReading.TablePlace;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The routing mesh of one node, in a namespace whose firewall is like that of an engine. */
final class MeshNode implements AutoCloseable {
  final BareHost host = new BareHost();
  final PublishedPorts ports = new PublishedPorts();
  final Map<String, NetworkedContainer> containers = new HashMap<>();

  private final String id;
  private Ruleset written = Ruleset.NONE;

  MeshNode(String id) throws Exception {
    this.id = id;
    host.run(
        """
        ip link add docker_gwbridge up type bridge
        ip addr add 172.18.0.1/16 dev docker_gwbridge
        echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter
        for tool in iptables ip6tables; do
          $tool -N DOCKER-USER; $tool -A FORWARD -j DOCKER-USER; $tool -P FORWARD DROP
        done
        """);
  }

  /** Brings the kernel in line with a swarm, and returns the differences that there were. */
  List<String> align(NetworkState state) throws Exception {
    Alignment alignment =
        host.call(
            () -> {
              ports.hold(Mesh.ports(state));
              Mesh mesh =
                  new Mesh(new Endpoints(state), state.nodes().get(id), containers, ports::has);
              String reading = KernelReading.script(EnumSet.allOf(Section.class), List.of());
              Alignment all =
                  new Alignment(KernelReading.parse(new Shell().run(reading).text()), 4789);
              all.devices(List.of(mesh.device(state.nodes().get(id).address())));
              all.settings(KernelSetting.MESH);
              all.ownPorts();
              all.replyRoutes(true);
              all.passage();
              Ruleset table = mesh.table(NodeLayout.NONE, 4789);
              String commands = table.changesFrom(written);
              if (!commands.isEmpty()) {
                all.table(new TablePlace(0, Mesh.TABLE), commands, "table");
              }
              written = table;
              return all;
            });
    host.run(alignment.script());
    return alignment.differences();
  }

  /** Forgets what was written, as a new daemon does not know it. */
  void restart() {
    written = Ruleset.NONE;
  }

  void leave() throws Exception {
    ports.close();
    host.run("ip link del vxm\n" + host.call(Removal::mesh));
  }

  @Override
  public void close() throws IOException {
    ports.close();
    host.close();
  }
}
