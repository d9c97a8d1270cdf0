package io.skep.agent.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.dns.NameServer.DnsData;
import io.skep.agent.network.standin.NameRecords;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a container learns about names depends on its networks, and on who is ready. */
final class NameTableTest {
  private static OverlayNetwork network(String id, String subnet) {
    IpamPool pool = new IpamPool(subnet, null, null, null).withGateway();
    return new OverlayNetwork(id, id, 4097, List.of(pool), false, false, Map.of());
  }

  private static TaskEndpoint task(String id, String service, String node, boolean ready) {
    return new TaskEndpoint(
        id, service + "." + id, List.of(), service, node, Map.of("back", "10.0.1." + id), ready);
  }

  private static final NetworkState STATE =
      NetworkState.NONE.with(
          new NetworkUpdate(
              7,
              true,
              false,
              4789,
              List.of(
                  new Peer("n1", "one", "192.0.2.1", 1, false, ""),
                  new Peer("n2", "two", "192.0.2.2", 2, true, "")),
              List.of(network("back", "10.0.1.0/24"), network("front", "10.0.2.0/24")),
              List.of(
                  new ServiceEndpoint(
                      "db",
                      "db",
                      Map.of("back", "10.0.1.2"),
                      Map.of("back", List.of("store")),
                      List.of(),
                      false),
                  new ServiceEndpoint(
                      "rr", "RoundRobin", Map.of(), Map.of("back", List.of()), List.of(), false)),
              List.of(
                  task("3", "db", "n1", true),
                  task("4", "db", "n1", false),
                  task("5", "db", "n2", true),
                  task("6", "rr", "n1", true)),
              List.of()));

  private static final NameTable TABLE =
      new NameTable(new Endpoints(STATE), List.of("back", "front"));

  private static List<String> find(String name, String... networks) {
    return TABLE.find(List.of(networks), name).stream()
        .flatMap(found -> found.addresses().stream())
        .toList();
  }

  @Test
  void aServiceHasItsVirtualIpAndAliases() {
    assertThat(find("db", "back")).containsExactly("10.0.1.2");
    assertThat(find("STORE", "back")).containsExactly("10.0.1.2");
    assertThat(find("db.back", "back")).containsExactly("10.0.1.2");
  }

  @Test
  void tasksThatAreNotReadyOrOnANodeThatIsDownHaveNoName() {
    assertThat(find("tasks.db", "back")).containsExactly("10.0.1.3");
    assertThat(find("roundrobin", "back")).containsExactly("10.0.1.6");
    assertThat(find("db.5", "back")).isEmpty();
  }

  /** While the daemon does not run, another process answers from this file. */
  @Test
  void namesAreTheSameAfterTheyWereStored(@TempDir Path folder) throws IOException {
    NetworkedContainer client =
        new NetworkedContainer(
            "c",
            "c",
            "3",
            7,
            Map.of("back", "10.0.1.3"),
            Map.of(),
            Map.of(),
            Set.of("10.0.1.3", "172.17.0.2"),
            true,
            List.of(),
            Map.of(),
            "169.254.53.53",
            List.of(),
            List.of());
    List<OverlayNetwork> present = List.of(network("back", "10.0.1.0/24"));
    NameRecords records = NameRecords.of(STATE, present, List.of(client), Set.of("169.254.53.53"));
    Path file = folder.resolve("names.json");
    records.write(file);
    assertThat(NameRecords.read(file)).isEqualTo(records);
    // The stand-in of 0.2.0 reads it after a way back, and refuses fields that it does not know.
    assertThat(file).content().doesNotContain("links", "resolver", "gatewayNames", "localNetworks");
    DnsData read = NameRecords.read(file).toDnsData();
    assertThat(read.clients()).containsOnlyKeys("10.0.1.3", "172.17.0.2");
    assertThat(read.names().find(List.of("back"), "tasks.db").getFirst().addresses())
        .containsExactly("10.0.1.3");
  }

  @Test
  void aContainerLearnsOnlyNamesOfItsNetworks() {
    assertThat(TABLE.find(List.of("front"), "db")).isEmpty();
  }

  /** An empty answer says that the name exists, so clients do not look elsewhere. */
  @Test
  void aServiceWithoutReadyTasksStillExists() {
    NetworkState idle =
        STATE.with(
            new NetworkUpdate(
                8,
                false,
                false,
                4789,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of("3", "5", "6")));
    NameTable table = new NameTable(new Endpoints(idle), List.of("back"));
    assertThat(table.find(List.of("back"), "roundrobin"))
        .singleElement()
        .satisfies(found -> assertThat(found.addresses()).isEmpty());
  }
}
