package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.Mount;
import io.skep.orchestrator.move.DataGroup;
import io.skep.orchestrator.move.LivePasses;
import io.skep.orchestrator.move.MovePlan;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which volumes move together, where to, and what keeps them. */
final class MovePlanTest extends LawBench {
  private static final long GIB = 1L << 30;

  private final NodeId from = swarm.join("n1", 8, Map.of());
  private final Map<NodeId, Long> free = new HashMap<>();
  private final Map<NodeId, Map<String, List<VolumeSurvey.User>>> present = new HashMap<>();
  private final Map<NodeId, List<String>> paths = new HashMap<>();
  private boolean leavesPaths;

  private static Mount reading(String volume) {
    return new Mount("volume", volume, "/" + volume, true, null, null, null, null, null, null);
  }

  private void serve(ServiceSpec... specs) {
    Stream.of(specs).forEach(swarm::create);
    swarm.settle(LONG);
  }

  private NodeId join(String name, long cpus, long room) {
    NodeId node = swarm.join(name, cpus, Map.of());
    free.put(node, room * GIB);
    return node;
  }

  /** Each volume of the old node has one GiB. */
  private List<String> plan() {
    SwarmView view = swarm.view();
    MovePlan plan = new MovePlan(view, from, DataGroup.neededOn(view, from), null, leavesPaths);
    Map<NodeId, VolumeSurvey> surveys = new HashMap<>();
    for (NodeId node : Stream.concat(Stream.of(from), plan.candidates().stream()).toList()) {
      Map<String, List<VolumeSurvey.User>> has = present.getOrDefault(node, Map.of());
      List<VolumeSurvey.Volume> volumes = new ArrayList<>();
      for (String name : plan.volumes()) {
        boolean exists = node.equals(from) || has.containsKey(name);
        volumes.add(
            new VolumeSurvey.Volume(
                name, exists, !exists, GIB, 1, "", has.getOrDefault(name, List.of())));
      }
      surveys.put(node, new VolumeSurvey(volumes, free.getOrDefault(node, 0L), 100, ""));
    }
    return plan.entries(surveys, paths).stream()
        .map(
            entry ->
                entry.part() == null
                    ? entry.refusal()
                    : entry.part().slotNames()
                        + " "
                        + entry.part().volumes()
                        + " "
                        + entry.part().to().hostname())
        .toList();
  }

  @Test
  void slotsMoveTogetherIfAChainOfVolumesLinksThem() {
    serve(
        Specs.replicated("db", 2).mounting(Specs.volume("db-{{.Task.Slot}}")),
        Specs.replicated("web", 1).mounting(Specs.volume("uploads"), Specs.volume("jobs")),
        Specs.replicated("proxy", 1).mounting(reading("uploads")),
        Specs.replicated("worker", 1).mounting(Specs.volume("jobs")),
        Specs.replicated("cache", 1)
            .mounting(Specs.volume("pages"))
            .withLabel(DataPolicy.LABEL, "freely"));
    join("n2", 8, 10);

    assertThat(plan())
        .containsExactly(
            "[db.1] [db-1] n2",
            "[db.2] [db-2] n2",
            "[proxy.1, web.1, worker.1] [jobs, uploads] n2");
  }

  @Test
  void theRoomOfANodeCountsOnce() {
    serve(Specs.replicated("db", 3).mounting(Specs.volume("db-{{.Task.Slot}}")));
    join("n2", 8, 2);

    assertThat(plan()).last().isEqualTo("no node fits (n2: it has room for 0 B of 1.0 GiB)");
    join("n3", 8, 1);
    assertThat(plan()).hasSize(3).noneMatch(words -> words.contains("no node"));
  }

  @Test
  void theReservationsOfAllSlotsMustFitTogether() {
    serve(Specs.replicated("db", 2).reserving(3_000_000_000L, 0).mounting(Specs.volume("data")));
    join("n2", 4, 10);

    assertThat(plan())
        .singleElement()
        .asString()
        .contains("n2: insufficient resources", "for db.2");
  }

  @Test
  void aReplicaNeverTakesThePlaceOfAnotherOnesData() {
    join("n2", 8, 10);
    serve(Specs.replicated("db", 2).mounting(Specs.volume("data")));

    assertThat(plan()).singleElement().asString().contains("has its own volume data there");
  }

  @Test
  void aVolumeThatIsOnlyReadGoesAlongUnlessTheNewNodeHasIt() {
    serve(Specs.replicated("db", 1).mounting(Specs.volume("data"), reading("certs")));
    NodeId other = join("n2", 8, 10);

    assertThat(plan()).containsExactly("[db.1] [certs, data] n2");
    present.put(other, Map.of("certs", List.of()));
    assertThat(plan()).containsExactly("[db.1] [data] n2");
  }

  @Test
  void aContainerThatStaysKeepsTheVolume() {
    serve(Specs.replicated("db", 1).mounting(Specs.volume("data")));
    join("n2", 8, 10);

    present.put(from, Map.of("data", List.of(new VolumeSurvey.User("psql", "", false, true))));
    assertThat(plan()).containsExactly("[db.1] [data] n2");
    present.put(from, Map.of("data", List.of(new VolumeSurvey.User("psql", "", true, false))));
    assertThat(plan()).containsExactly("volume data is in use by the container psql");
  }

  @Test
  void aSlotThatIsTiedToAPathMovesOnlyOnRequestAndToANodeWithThatPath() {
    swarm
        .commands()
        .cluster(Administrator.initialization("s1", Release.CURRENT.format()), swarm.user());
    Mount logs = new Mount("bind", "/srv/logs", "/logs", false, null, null, null, null, null, null);
    serve(
        Specs.replicated("db", 1)
            .mounting(Specs.volume("data"), logs)
            .withLabel(DataHosts.LABEL, "n1"),
        Specs.replicated("tail", 1).mounting(logs).withLabel(DataHosts.LABEL, "n1"));
    NodeId other = join("n2", 8, 10);
    String stays = "tail.1 is tied to /srv/logs on its host, and only volumes are copied";

    assertThat(plan().getFirst()).startsWith("db.1 is tied to /srv/logs").endsWith("--leave-paths");
    leavesPaths = true;
    assertThat(plan()).containsExactly("no node fits (n2: it lacks the path /srv/logs)", stays);
    paths.put(other, List.of("/srv/logs"));
    assertThat(plan()).containsExactly("[db.1] [data] n2", stays);
  }

  @ParameterizedTest
  @CsvSource({
    "'1000', false",
    "'100000000', true",
    "'100000000 1000', false",
    "'100000000 50000000', true",
    "'100000000 50000000 49000000', false",
    "'6400000000 3200000000 1600000000 800000000 400000000 200000000', false"
  })
  void copiesBesideRunningTasksGoOnWhileTheyGetShorter(String sent, boolean another) {
    assertThat(LivePasses.needsAnother(Stream.of(sent.split(" ")).map(Long::valueOf).toList()))
        .isEqualTo(another);
  }
}
