package io.skep.agent.network.state;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** What managers tell of the nodes a and b, and of a service whose one task runs on b. */
public final class MeshSwarm {
  /** Its number puts its rules for replies into a group. */
  static final Peer A = new Peer("a", "a", "192.0.2.1", 700, false, "");

  public static final Peer B = new Peer("b", "b", "192.0.2.2", 2, false, "");

  private MeshSwarm() {}

  public static PortConfig port(String protocol, int published, int target) {
    return new PortConfig(null, protocol, target, published, "ingress");
  }

  public static List<PortConfig> range(String protocol, int first, int count, int firstTarget) {
    return IntStream.range(0, count)
        .mapToObj(i -> port(protocol, first + i, firstTarget + i))
        .toList();
  }

  public static NetworkState publishing(List<PortConfig> ports, Map<String, String> labels) {
    return of(new ServiceEndpoint("s", "s", Map.of(), Map.of(), ports, false, labels));
  }

  public static NetworkState of(ServiceEndpoint service) {
    TaskEndpoint task = new TaskEndpoint("t", "s.1", List.of(), "s", "b", Map.of(), true);
    return NetworkState.NONE.with(
        new NetworkUpdate(
            1,
            true,
            false,
            4789,
            List.of(A, B),
            List.of(),
            List.of(service),
            List.of(task),
            List.of()));
  }

  /** The task's container. */
  public static NetworkedContainer container() {
    return new NetworkedContainer(
        "c",
        "c",
        "t",
        1,
        Map.of(NetworkEngine.MESH_NETWORK_ID, "172.18.0.2"),
        Map.of(NetworkEngine.MESH_NETWORK_ID, "fd53:6b65:7002::2"),
        Map.of(),
        Set.of(),
        true,
        List.of(),
        Map.of(),
        "",
        List.of(),
        List.of());
  }
}
