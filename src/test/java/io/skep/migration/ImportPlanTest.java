package io.skep.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.migration.ImportStep.CreateNetwork;
import io.skep.migration.ImportStep.CreateService;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.IpBlock;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ImportPlanTest {
  private final Inventory source = empty();
  private final Inventory target = empty();

  /** Only equal subnets were found, so the swarm refused what was planned. */
  @ParameterizedTest
  @CsvSource({
    "10.1.0.0/16, 10.1.2.0/24, false",
    "10.1.2.0/24, 10.1.0.0/16, false",
    "10.1.2.0/24, 10.1.2.0/24, false",
    "10.1.2.0/24, 10.1.3.0/24, true",
    "fd00::/48, fd00:0:0:7::/64, false",
    "FD00:0:0:7:0::/64, fd00:0:0:7::/64, false",
    "fd00:0:0:8::/64, fd00:0:0:7::/64, true",
    "::/0, 10.1.2.0/24, true"
  })
  void aSubnetIsKeptUnlessItOverlaps(String own, String present, boolean kept) {
    network(source, "copy", "overlay", own);
    network(target, "other", "overlay", present);
    assertThat(networks()).containsExactly(kept ? "copy " + own : "copy ");
  }

  @Test
  void overlapMeansWhatItMeansForTheSwarm() {
    Random random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      List<String> pair =
          Stream.generate(
                  () ->
                      "10.0.%d.%d/%d"
                          .formatted(
                              random.nextInt(4), random.nextInt(256), 21 + random.nextInt(12)))
              .limit(2)
              .toList();
      assertThat(IpBlock.overlap(pair.get(0), pair.get(1)))
          .as("%s", pair)
          .isEqualTo(
              Ipv4Block.parse(pair.get(0))
                  .orElseThrow()
                  .overlaps(Ipv4Block.parse(pair.get(1)).orElseThrow()));
    }
  }

  /** Created first, "a" would get the next free subnet, which is that of "b". */
  @Test
  void aNetworkThatNeedsAnotherSubnetComesAfterThoseThatKeepTheirs() {
    network(target, "ingress", "overlay", "10.0.0.0/24");
    network(source, "a", "overlay", "10.0.0.0/24", "fd00::/64");
    network(source, "b", "overlay", "10.0.1.0/24");
    network(source, "c", "overlay", "10.0.1.128/25");
    network(source, "d", "macvlan", "10.0.0.0/24");
    network(source, "e", "overlay", "10.0.5.0/24", "fd00::/56");
    assertThat(networks())
        .containsExactly("b 10.0.1.0/24", "d 10.0.0.0/24", "e 10.0.5.0/24", "a fd00::/64", "c ");
    assertThat(rows(Set.of(), Set.of()))
        .contains(
            "CREATE a: with another subnet, as its own is in use: 10.0.0.0/24",
            "CREATE e: without the subnets that are in use: fd00::/56");
  }

  @Test
  void whatCouldDoHarmByRunningTwiceIsCopiedOnlyByName() throws IOException {
    String mount = "{'TaskTemplate':{'ContainerSpec':{'Mounts':[{'Source':'%s'}]}}}";
    service("db", mount.formatted("data"));
    service("job", "{'Mode':{'GlobalJob':{}}}");
    service("proxy", mount.formatted("/var/run/docker.sock"));
    assertThat(rows(Set.of(), Set.of()))
        .map(row -> row.replaceFirst(":.*", ""))
        .containsExactly("SKIP db", "SKIP job", "CREATE proxy");
    assertThat(rows(Set.of(), Set.of("db", "job")))
        .containsExactly("CREATE db: ", "CREATE job: ", "SKIP proxy: is not named");
  }

  @Test
  void aServiceWaitsForItsSecrets() throws IOException {
    source.secrets().put("key", new PayloadSpec("key", null, null, null));
    service("web", "{'TaskTemplate':{'ContainerSpec':{'Secrets':[{'SecretName':'key'}]}}}");
    assertThat(rows(Set.of(), Set.of())).last().isEqualTo("WAIT web: needs secret key");
    assertThat(rows(Set.of("key"), Set.of())).containsExactly("CREATE key: ", "CREATE web: ");
    target.secrets().putAll(source.secrets());
    assertThat(rows(Set.of(), Set.of()))
        .containsExactly("KEEP key: is there already", "CREATE web: ");
  }

  @Test
  void aCopyHasNamesForIdsAndThePortsThatWereChosen() throws IOException {
    source
        .nodes()
        .add(new Inventory.Node("n1", "alpha", false, Map.of(), "active", "", "linux", null));
    String old =
        "{'Networks':[{'Target':'id'}],'TaskTemplate':{'Placement':{'Constraints':['node.id != n1','a==b']}}}";
    source
        .services()
        .put(
            "web",
            new Inventory.Service(
                "web",
                spec(old),
                List.of(new PortConfig(null, null, 80, 30_001, null)),
                List.of()));
    assertThat(
            new ImportPlan(source, target, Set.of(), new ImportScope.HostByHost(Set.of(), Set.of()))
                .steps(FoundData.EMPTY)
                .getLast()
                .work())
        .isEqualTo(
            new CreateService(
                spec(
                    "{'TaskTemplate':{'Networks':[{'Target':'back'}],"
                        + "'Placement':{'Constraints':['node.hostname!=alpha','a==b']}},"
                        + "'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':30001}]}}")));
  }

  @Test
  void aNodeGetsItsLabelsOnceItHasJoined() {
    for (String name : List.of("absent", "done", "fresh")) {
      source
          .nodes()
          .add(
              new Inventory.Node(
                  "old-" + name, name, false, Map.of("zone", "a"), "active", "", "linux", null));
    }
    target
        .nodes()
        .add(new Inventory.Node("1", "absent", true, Map.of(), "active", "", "linux", null));
    target
        .nodes()
        .add(
            new Inventory.Node(
                "2", "done", false, Map.of("zone", "b"), "active", "", "linux", null));
    target
        .nodes()
        .add(new Inventory.Node("3", "fresh", false, Map.of(), "active", "", "linux", null));
    assertThat(rows(Set.of(), Set.of()))
        .containsExactly(
            "WAIT absent: has not joined yet", "KEEP done: has all labels", "LABEL fresh: ");
  }

  @ParameterizedTest
  @CsvSource({
    "single, none, active, '', false, WAIT, the old swarm uses it",
    "single, none, pause, a, true, WAIT, the old swarm uses it",
    "multi, onewriter, drain, a, false, WAIT, still attached to a",
    "multi, onewriter, drain, a, true, CREATE, the same storage",
    "single, all, drain, '', false, CREATE, the same storage",
    "multi, all, active, a, false, CREATE, the same storage"
  })
  void aVolumeIsNeverInTwoSwarmsUnlessItCanBeShared(
      String scope,
      String sharing,
      String availability,
      String node,
      boolean detached,
      ImportStep.Action action,
      String note)
      throws IOException {
    ClusterVolumeSpec cluster =
        new ClusterVolumeSpec(
            "g",
            new AccessMode(scope, sharing, null, new AccessMode.BlockVolume()),
            null,
            null,
            null,
            availability);
    VolumeSpec spec = new VolumeSpec("data", "store", Map.of("a", "b"), null, cluster);
    source
        .volumes()
        .put("data", new Inventory.Volume(spec, "v1", node.isEmpty() ? List.of() : List.of(node)));
    service(
        "db",
        "{'TaskTemplate':{'ContainerSpec':{'Mounts':[{'Type':'cluster','Source':'group:g'}]}}}");
    ImportPlan plan =
        new ImportPlan(
            source,
            target,
            Set.of(),
            new ImportScope.HostByHost(Set.of("db"), detached ? Set.of("data") : Set.of()));
    assertThat(plan.steps(FoundData.EMPTY))
        .map(ImportStep::action)
        .containsExactly(action, ImportStep.Action.CREATE);
    assertThat(plan.steps(FoundData.EMPTY).getFirst().note()).contains(note);
    assertThat(plan.steps(FoundData.EMPTY).getFirst().work())
        .isEqualTo(
            action == ImportStep.Action.WAIT
                ? null
                : new ImportStep.CreateVolume(
                    spec.withClusterSpec(cluster.withAvailability("active"))));

    target.volumes().put("data", new Inventory.Volume(spec, "v2", List.of()));
    assertThat(plan.steps(FoundData.EMPTY))
        .map(ImportStep::note)
        .containsExactly("has the storage v2 here, but v1 in the old swarm", "needs volume data");
  }

  private static Inventory empty() {
    return new Inventory(
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new ArrayList<>(),
        Map.of("id", "back"),
        new TreeMap<>());
  }

  private static void network(Inventory swarm, String name, String driver, String... subnets) {
    List<IpamPool> pools =
        Stream.of(subnets).map(each -> new IpamPool(each, null, null, null)).toList();
    swarm
        .networks()
        .put(
            name,
            new NetworkSpec(
                name, null, driver, null, false, false, false, false, null, null, pools, false,
                null));
  }

  private void service(String name, String json) throws IOException {
    source.services().put(name, new Inventory.Service(name, spec(json), List.of(), List.of()));
  }

  private static ServiceSpec spec(String json) throws IOException {
    return SpecJson.read(new JsonMapper().readTree(json.replace('\'', '"')), ServiceSpec.class);
  }

  private List<String> rows(Set<String> supplied, Set<String> named) {
    return new ImportPlan(source, target, supplied, new ImportScope.HostByHost(named, Set.of()))
        .steps(FoundData.EMPTY).stream()
            .map(step -> step.action() + " " + step.name() + ": " + step.note())
            .toList();
  }

  /** The planned networks, each with its subnets. */
  private List<String> networks() {
    return new ImportPlan(source, target, Set.of(), new ImportScope.HostByHost(Set.of(), Set.of()))
        .steps(FoundData.EMPTY).stream()
            .map(step -> ((CreateNetwork) step.work()).spec())
            .map(
                spec ->
                    spec.name()
                        + " "
                        + String.join(
                            ",",
                            Stream.ofNullable(spec.pools())
                                .flatMap(List::stream)
                                .map(IpamPool::subnet)
                                .toList()))
            .toList();
  }
}
