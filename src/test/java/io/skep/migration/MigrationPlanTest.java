package io.skep.migration;

import static io.skep.migration.OldSwarm.WHOLE;
import static io.skep.migration.OldSwarm.replicas;
import static io.skep.migration.OldSwarm.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.DataHosts;
import io.skep.model.spec.PayloadSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What would be lost is refused before anything stops, and the way back finds the data. */
final class MigrationPlanTest {
  private final OldSwarm old = new OldSwarm();

  private MigrationPlan plan() {
    return MigrationPlan.of(old.source, Set.of("known"), WHOLE);
  }

  @Test
  void oneRunShowsAllRefusals() {
    old.source.nodes().add(OldSwarm.node("w1", false));
    old.source
        .nodes()
        .add(new Inventory.Node("x", "win", false, Map.of(), "active", "", "windows", null));
    old.source.secrets().put("known", new PayloadSpec("known", null, null, null));
    old.source.secrets().put("lost", new PayloadSpec("lost", null, null, null));
    old.add("perNode", "app", volume("d-{{.Node.ID}}"), "1@w1:running");
    old.addWith(
        "odd",
        "app",
        "'Secrets':[{'SecretID':'1','SecretName':'lost','File':{'Name':'a'}}]",
        "{'Labels':{'io.skep.cron':'often'}}");
    assertThat(plan().refusals())
        .satisfiesExactlyInAnyOrder(
            it -> assertThat(it).startsWith("2 hosts are called w1"),
            it -> assertThat(it).startsWith("host win runs windows"),
            it -> assertThat(it).contains("not saved: lost."),
            it -> assertThat(it).startsWith("service odd: ").contains("io.skep.cron"),
            it -> assertThat(it).startsWith("service perNode: d-{{.Node.ID}} would be empty"));
  }

  @Test
  void anEarlierNodeOfAHostIsNoObstacle() {
    old.source.nodes().add(OldSwarm.node("w1", true));
    old.source.nodes().add(OldSwarm.node("w9", true));
    assertThat(plan().refusals()).isEmpty();
    assertThat(plan().warnings()).singleElement().asString().endsWith("has moved: w9");
  }

  @Test
  void whatHasRunOnceDoesNotRunAgain() {
    String once = "'TaskTemplate':{'RestartPolicy':{'Condition':'none'}}";
    old.addWith("seed", "app", "", "{" + once + "}", "1@w1:complete");
    old.addWith("prune", "app", "", "{'Mode':{'Global':{}}," + once + "}", "0@w1:complete");
    old.addWith("busy", "app", "", "{" + once + "}", "1@w1:running");
    assertThat(old.copy("seed").replicas()).contains(0L);
    assertThat(old.copy("busy").replicas()).contains(1L);
    assertThat(plan().warnings()).singleElement().asString().endsWith("runs one: prune");
  }

  @ParameterizedTest
  @CsvSource({
    "none, 1, failed, false",
    "on-failure, 0, complete, false",
    "on-failure, 1, complete, false",
    "on-failure, 1, failed, true",
    "any, 1, complete, true"
  })
  void aGlobalServiceThatHasEndedStaysSoOrIsRefused(
      String condition, int attempts, String end, boolean isRefused) {
    old.addWith(
        "once",
        "app",
        "",
        "{'Mode':{'Global':{}},'TaskTemplate':{'RestartPolicy':{'Condition':'%s','MaxAttempts':%d}}}"
            .formatted(condition, attempts),
        "0@w1:" + end,
        "0@w1:failed");
    assertThat(plan().refusals())
        .hasSize(isRefused ? 1 : 0)
        .allMatch(it -> it.contains("would run again"));
    assertThat(
            ReturnPlan.of(old.source, WHOLE, old.source, Map.of())
                .servicesToReset(old.source, old.source))
        .isEmpty();
  }

  @Test
  void theWayBackFillsOneSlotAfterTheOtherOnItsNode() {
    old.add("db", "app", volume("data"), "1@w2:running");
    old.addWith(
        "kv",
        "app",
        volume("d{{.Task.Slot}}"),
        replicas(4),
        "1@w1:running",
        "2@w2:running",
        "3@w2:running",
        "4@w1:running");
    old.add("web", "app", "", "1@w1:running");
    ReturnPlan plan = ReturnPlan.of(old.source, WHOLE, old.source, Map.of());
    assertThat(plan.rounds())
        .map(round -> round.node() + round.replicas())
        .containsExactly("idw2{db=1}", "idw1{kv=1}", "idw2{kv=3}", "idw1{kv=4}");
    assertThat(plan.replicas()).isEqualTo(Map.of("db", 1L, "kv", 4L));
    assertThat(plan.incomplete()).isEmpty();
  }

  /** Docker Swarm had restarted the database on an empty volume, and the plan tied it to that. */
  @Test
  void aSlotThatHasLeftAHostWhichIsDownNeedsTheOperatorsChoice() {
    String[] tasks = {"1@m1:running", "1@w1:shutdown"};
    old.add("db", "app", volume("data"), tasks);
    assertThat(whole().refusals()).isEmpty();
    assertThat(whole().warnings()).anyMatch(it -> it.contains("on m1, and before on w1"));

    old.source.nodes().set(1, OldSwarm.node("w1", true));
    assertThat(whole().refusals())
        .singleElement()
        .asString()
        .contains("service db: slot 1", "io.skep.data.on=1=HOST");
    assertThat(old.copy("db").label(DataHosts.LABEL)).contains("1=unknown");

    for (String label : List.of("'io.skep.data.on':'w1'", "'io.skep.data.move':'freely'")) {
      old.addWith("db", "app", volume("data"), "{'Labels':{%s}}".formatted(label), tasks);
      assertThat(whole().refusals()).as(label).isEmpty();
    }
    old.addWith("db", "app", volume("data"), "{'Labels':{'io.skep.data.on':'w1'}}", tasks);
    assertThat(whole().warnings()).anyMatch(it -> it.contains("slot 1 leaves its data on m1"));
    for (String wrong : List.of("w9", "1=")) {
      String more = "{'Labels':{'io.skep.data.on':'%s'}}".formatted(wrong);
      old.addWith("db", "app", volume("data"), more, tasks);
      assertThat(whole().refusals())
          .anyMatch(it -> it.contains("io.skep.data.on: ") && it.contains(wrong));
    }
  }

  private MigrationPlan whole() {
    return MigrationPlan.of(old.source, Set.of(), WHOLE);
  }

  @Test
  void theWayBackStartsNoSlotThatItCannotPutBesideItsData() {
    old.add("db", "app", volume("data"), "1@w2:running");
    old.addWith(
        "gap", "app", volume("d{{.Task.Slot}}"), replicas(2), "1@w1:running", "3@m1:running");
    old.addWith("same", "app", volume("d"), replicas(2), "1@w1:running", "3@m1:running");
    Inventory back = old.source.withNodes(old.source.nodes().subList(0, 2));
    ReturnPlan plan = ReturnPlan.of(old.source, WHOLE, back, Map.of());
    assertThat(plan.replicas()).isEqualTo(Map.of("db", 0L, "gap", 1L, "same", 2L));
    assertThat(plan.incomplete())
        .isEqualTo(
            Map.of(
                "db", "slot 1 has its data on w2, which is down",
                "gap", "slot 3 has its data on m1, but Docker Swarm would fill slot 2 first"));
  }

  @Test
  void whatWouldNotRunAsItDoesIsRefused() {
    String once = "'TaskTemplate':{'RestartPolicy':{'Condition':'none'}}";
    old.source
        .nodes()
        .replaceAll(it -> it.hostname().equals("w2") ? it.withAvailability("pause") : it);
    old.addWith("job", "app", "", "{'Mode':{'ReplicatedJob':{}}}", "0@w1:running");
    old.add("paused", "app", volume("p"), "1@w2:running");
    old.add("free", "app", "", "1@w2:running");
    old.addWith(
        "half", "app", "", "{'Mode':{'Global':{}}," + once + "}", "0@w1:running", "0@m1:failed");
    assertThat(plan().refusals())
        .satisfiesExactlyInAnyOrder(
            it -> assertThat(it).startsWith("service job is a job that still runs"),
            it ->
                assertThat(it)
                    .startsWith("service paused runs on w2")
                    .endsWith("--availability active w2'"),
            it -> assertThat(it).startsWith("service half has tasks that have ended"));
  }

  @Test
  void theRaftPortFollowsFromTheControlPort() {
    old.source
        .nodes()
        .add(new Inventory.Node("x", "m2", false, Map.of(), "active", "m2:12377", "linux", null));
    assertThat(plan().warnings()).singleElement().asString().endsWith("TCP port 2378, 63074");
  }
}
