package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.address.PublishLabels;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node makes of overlay networks on a real engine, without the kernel's part. */
@EngineTest
final class EngineOverlaysTest {
  private static final String BRIDGE = " -o com.docker.network.bridge.name=";
  private static final String NETWORKS =
      "{{range $k, $v := .NetworkSettings.Networks}}{{$k}} {{end}}";

  /** Its own, as the tests look at all networks of the engine. */
  private static EngineHost host;

  private final DockerEngine engine = new DockerEngine(host.engineUri());
  private final OverlayNetwork web;

  EngineOverlaysTest() throws IOException {
    web = overlay("web", 1, false);
  }

  @BeforeAll
  static void start() {
    host = EngineHost.start("overlays");
  }

  @AfterAll
  static void stop() {
    host.close();
  }

  @AfterEach
  void clear() throws IOException {
    engine.close();
    host.removeContainers();
    docker("network prune -f");
    // Only a restart corrects the engine's count of a network's endpoints.
    if (!docker("network ls -q -f type=custom").isEmpty()) {
      host.stopEngine();
      host.startEngine();
      docker("network prune -f");
    }
  }

  private static OverlayNetwork overlay(String name, int number, boolean internal)
      throws IOException {
    IpamPool pool =
        EngineApi.JSON.readValue(
            "{\"Subnet\":\"10.0.N.0/24\",\"Gateway\":\"10.0.N.1\"}".replace("N", "" + number),
            IpamPool.class);
    return new OverlayNetwork(
        name + "id", name, 4096 + number, List.of(pool), internal, false, Map.of());
  }

  private String docker(String command) {
    return host.docker().ok(command.split(" "));
  }

  private String inside(String container, String script) {
    return host.docker().ok("exec", container, "sh", "-c", script);
  }

  private String networksOf(String container) {
    return host.docker().ok("inspect", "-f", NETWORKS, container).strip();
  }

  private JsonNode network(String name) throws IOException {
    return EngineApi.JSON.readTree(docker("network inspect " + name)).get(0);
  }

  private String task(String name, OverlayNetwork network, int last, boolean mesh)
      throws IOException {
    ContainerSpec spec =
        EngineApi.JSON.readValue(
            """
            {"Image": "busybox", "Args": ["sleep", "1d"],
             "DNSConfig": {"Nameservers": ["192.0.2.53"]}}""",
            ContainerSpec.class);
    String address = "10.0." + (network.vxlan() - 4096) + "." + last + "/24";
    return engine.create(
        new ContainerRequest(
            name,
            Map.of(TaskLabels.TASK_ID, name),
            spec,
            null,
            List.of(),
            null,
            List.of(),
            List.of(),
            List.of(),
            List.of(new OverlayAttachment(network, address)),
            mesh,
            List.of(),
            PublishLabels.NONE,
            DeviceLabel.NONE));
  }

  /** With a published port, {@code hostname -i} gave an address that other nodes cannot reach. */
  @Test
  void aTaskIsKnownByItsOverlayAndLeavesThroughTheGateway() throws IOException {
    engine.start(task("published", web, 5, true));

    assertThat(inside("published", "hostname -i")).isEqualTo("10.0.1.5");
    assertThat(inside("published", "grep -c $HOSTNAME /etc/hosts")).isEqualTo("1");
    assertThat(inside("published", "ip -o -4 addr show eth0")).contains("10.0.1.5/24");
    String gateway = network("docker_gwbridge").at("/IPAM/Config/0/Gateway").asText();
    assertThat(inside("published", "ip route")).contains("default via " + gateway + " ");
    NetworkedContainer seen = engine.networkedContainers().getFirst();
    assertThat(seen.addresses()).containsOnlyKeys("webid", NetworkEngine.MESH_NETWORK_ID);
    assertThat(seen.resolver()).isEqualTo("10.0.1.1");
    assertThat(seen.nameservers()).containsExactly("192.0.2.53");

    assertThat(engine.retainNetworks(Set.of())).isFalse();
    host.removeContainers();
    assertThat(engine.retainNetworks(Set.of())).isTrue();
    assertThat(docker("network ls -f type=custom --format {{.Name}}")).isEqualTo("docker_gwbridge");
    assertThat(engine.leaveNetworks()).isTrue();
    assertThat(docker("network ls -q -f type=custom")).isEmpty();
  }

  /** Each rejected task made the bridge anew, and the engine gave it its next subnet. */
  @ParameterizedTest
  @CsvSource({"web.1, docker_gwbridge", "gateway_web.1, 0-skep-mesh"})
  void aBridgeToTheOutsideKeepsItsSubnet(String task, String bridge) throws IOException {
    docker("network create earlier");
    docker("rm " + task(task, web, 5, false));
    JsonNode first = network(bridge);

    try (DockerEngine restarted = new DockerEngine(host.engineUri())) {
      assertThat(restarted.retainNetworks(Set.of())).isTrue();
    }
    assertThat(network(bridge).path("Id")).isEqualTo(first.path("Id"));

    assertThat(docker("network prune -f")).contains(bridge, "earlier");
    engine.start(task(task, web, 5, false));
    assertThat(network(bridge).path("IPAM")).isEqualTo(first.path("IPAM"));
  }

  /** No node answers first here, as in a container's first moment. */
  @Test
  void theEngineGivesNoAddressInTheGatewayNetworkForAName() throws IOException {
    task("early", web, 5, true);
    engine.start(task("peer", web, 6, false));
    OverlayNetwork other = overlay("other", 2, false);
    engine.ensureOverlay(other);
    docker("create --name plain --hostname Broker --network other --ip 10.0.2.7 busybox sleep 1d");
    engine.reconcileGateway("plain");
    engine.start("plain");

    engine.beforeStart("early", () -> List.of("later"));
    engine.start("early");
    engine.start(task("later", other, 8, false));

    String ask = "for name in %s; do nslookup -timeout=1 -type=a $name.; done; :";
    assertThat(inside("early", ask.formatted("peer"))).contains("10.0.1.6");
    assertThat(inside("early", ask.formatted("peer plain broker Broker BROKER later")))
        .doesNotContain("Address: 172.");
    assertThat(inside("early", "ip route")).contains("default via 172.");
    assertThat(engine.networkedContainers()).allSatisfy(each -> assertThat(each.links()).isEmpty());
  }

  @Test
  void anInternalNetworkHasAWayOutOnlyForPublishedPorts() throws IOException {
    OverlayNetwork closed = overlay("closed", 2, true);
    assertThat(networksOf(task("quiet", closed, 5, false))).isEqualTo("closed");
    assertThat(networksOf(task("loud", closed, 6, true))).isEqualTo("closed docker_gwbridge");
  }

  /** The engine takes such a container out of {@code docker_gwbridge}, or fails to start it. */
  @Test
  void aStackNamedGatewayHasAWayOut() throws IOException {
    engine.start(task("gateway_proxy.1", web, 5, false));
    assertThat(inside("gateway_proxy.1", "ip route")).contains("default via");
  }

  @Test
  void aUsersGatewayNetworkKeepsItsSettingsAndComesBack() throws IOException {
    docker(
        "network create --subnet 192.168.77.0/24 --gateway 192.168.77.9 --label mine=1"
            + " -o com.docker.network.driver.mtu=1300 docker_gwbridge");
    JsonNode before = network("docker_gwbridge");
    docker("create --name user --network docker_gwbridge busybox");
    assertThatThrownBy(() -> task("first", web, 5, false))
        .hasMessageContaining("lacks the option com.docker.network.bridge.name=docker_gwbridge");
    docker("rm user");

    engine.start(task("first", web, 5, false));
    assertThat(inside("first", "ip route; ip link")).contains("via 192.168.77.9", "mtu 1300");

    host.removeContainers();
    assertThat(engine.leaveNetworks()).isTrue();
    JsonNode after = network("docker_gwbridge");
    for (String field : List.of("IPAM", "Options", "Labels")) {
      assertThat(after.path(field)).isEqualTo(before.path(field));
    }
  }

  @Test
  void anOverlayWithTheOldLayoutStaysWhileAContainerNeedsIt() throws IOException {
    docker(
        "network create --subnet 10.0.1.0/24 --label io.skep.network.id=webid web"
            + BRIDGE
            + "ov4097");
    docker("create --name old --network web busybox");
    String dns = "inspect -f {{.HostConfig.Dns}} ";

    assertThat(networksOf(task("beside", web, 5, false))).isEqualTo("web");
    assertThat(docker(dns + "beside")).isEqualTo("[169.254.53.53]");

    host.removeContainers();
    assertThat(networksOf(task("after", web, 5, false))).isEqualTo("docker_gwbridge web");
    assertThat(docker(dns + "after")).isEqualTo("[10.0.1.1 192.0.2.53]");
  }

  @Test
  void localNetworksInAnOverlaysWayStayAsTheyAre() throws IOException {
    String local = docker("network create --subnet 10.0.2.128/25 web");

    assertThat(networksOf(task("twin", web, 5, false))).isEqualTo("docker_gwbridge web-webid");
    assertThatThrownBy(() -> engine.ensureOverlay(overlay("db", 2, false)))
        .hasMessageContaining(
            "10.0.2.0/24 of network db overlaps 10.0.2.128/25 of the network web");
    assertThat(network("web").path("Id").asText()).isEqualTo(local);
  }

  @Test
  void aRemovedOverlayGivesWayDespiteItsStoppedContainers() throws IOException {
    engine.ensureOverlay(web);
    docker("create --name stopped --network web --ip 10.0.1.5 busybox");

    assertThat(engine.ensureOverlay(overlay("next", 1, false)).name()).isEqualTo("next");
    assertThat(networksOf("stopped")).isEmpty();
  }

  @Test
  void aPlainContainerHasTheGatewayOnlyWhileItNeedsIt() {
    engine.ensureOverlay(web);
    assertThat(engine.retainNetworks(Set.of())).as("reserved for the container").isFalse();
    docker("run -d --name plain busybox sleep 1d");
    docker("network connect --ip 10.0.1.5 web plain");
    engine.reconcileGateway("plain");
    assertThat(networksOf("plain")).isEqualTo("bridge web");

    docker("network disconnect bridge plain");
    engine.reconcileGateway("plain");
    assertThat(networksOf("plain")).isEqualTo("docker_gwbridge web");

    assertThat(engine.leaveNetworks()).isTrue();
    assertThat(networksOf("plain")).isEmpty();
    assertThat(docker("network ls -q -f type=custom")).isEmpty();
  }
}
