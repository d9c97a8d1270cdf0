package io.skep.migration;

import static io.skep.migration.OldSwarm.HOST_BY_HOST;
import static io.skep.migration.OldSwarm.WHOLE;
import static io.skep.migration.OldSwarm.created;
import static io.skep.migration.OldSwarm.replicas;
import static io.skep.migration.OldSwarm.swarm;
import static io.skep.migration.OldSwarm.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.DataHosts;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No slot of an imported service starts away from its data. */
final class SlotHostsTest {
  private final OldSwarm old = new OldSwarm();
  private final Inventory joined = swarm("m1", "w1", "w2");

  private static String hosts(ServiceSpec spec) {
    return spec.label(DataHosts.LABEL).orElse("");
  }

  @ParameterizedTest
  @CsvSource({
    "data, 1@w1:running, 1=w1",
    "data, 1@w2:running 1@w1:shutdown, 1=w2",
    "data, 1@:pending 1@w1:shutdown, 1=w1",
    "data, 1@w2:failed 1@m1:failed 1@w1:shutdown, 1=w1",
    "data, 1@w2:rejected 1@w1:failed, 1=w1",
    "data, 1@w2:failed 1@w1:failed, 1=unknown",
    "data, 4@w2:running, 4=w2",
    "/srv/db, 1@w1:running, 1=w1",
    "/mnt/nfs/db, 1@w1:running, ''",
    "/mnt/nfs2, 1@w1:running, 1=w1",
    "/etc/localtime, 1@w1:running, ''",
    "/var/run/docker.sock, 1@w1:running, ''",
    "tmp-{{.Task.ID}}, 1@w1:running, ''"
  })
  void theTasksTellWhereTheDataAre(String source, String tasks, String label) {
    old.add("db", "app", volume(source), tasks.split(" ", -1));
    assertThat(hosts(old.copy("db"))).isEqualTo(label);
  }

  @ParameterizedTest
  @CsvSource({"w1, '1=w1,2=w1'", "1=idw1, '1=w1,2=m1'", "none, none"})
  void theOperatorsLabelCountsBeforeTheTasks(String given, String label) {
    String more =
        "{'Mode':{'Replicated':{'Replicas':2}},'Labels':{'io.skep.data.on':'%s'}}".formatted(given);
    old.addWith("db", "app", volume("data"), more, "1@w2:running", "2@m1:running");
    assertThat(hosts(old.copy("db"))).isEqualTo(label);
  }

  /** The hosts answer what they have of what the plan asks. */
  private FoundData ask(Inventory target, Map<String, List<String>> present) {
    Map<String, List<String>> answers = new HashMap<>();
    new ImportPlan(old.source, target, Set.of(), WHOLE)
        .dataToLocate()
        .forEach(name -> answers.put(name, present.getOrDefault(name, List.of())));
    return new FoundData(answers, List.of());
  }

  @ParameterizedTest
  @CsvSource({"w2, 1=w2", "w1 w2, 1=unknown", "'', ''"})
  void theNodesTellWhereAStoppedServiceHasItsData(String holders, String label) {
    old.addWith("db", "app", volume("data"), replicas(0));
    FoundData found =
        ask(joined, holders.isEmpty() ? Map.of() : Map.of("data", List.of(holders.split(" ", -1))));
    assertThat(hosts(created(old.step("db", joined, WHOLE, found)))).isEqualTo(label);
  }

  @Test
  void eachSlotOfAStoppedServiceFindsItsOwnVolume() {
    old.addWith("db", "app", volume("d{{.Task.Slot}}"), replicas(0));
    FoundData found = ask(joined, Map.of("d1", List.of("w2"), "d3", List.of("w2")));
    assertThat(hosts(created(old.step("db", joined, WHOLE, found)))).isEqualTo("1=w2,3=w2");
  }

  @Test
  void aSlotThatNeverRanDoesNotTakeTheVolumeOfAnother() {
    old.addWith("db", "app", volume("data"), replicas(2), "1@w1:running", "2@:pending");
    FoundData found = ask(joined, Map.of("data", List.of("w1")));
    assertThat(hosts(created(old.step("db", joined, WHOLE, found)))).isEqualTo("1=w1");
  }

  /** Slot 1 got the only port, and did not find the data that slot 2 had kept under its name. */
  @Test
  void onOneHostTheSlotThatRanHasTheFirstChoice() {
    old.source.nodes().removeIf(node -> !node.hasManagerRole());
    old.addWith("mq", "app", volume("data"), replicas(2), "1@:pending", "2@m1:running");
    old.addWith("off", "app", volume("data"), replicas(0));
    assertThat(hosts(old.copy("mq"))).isEqualTo("2=m1");
    assertThat(hosts(old.copy("off"))).isEqualTo("1=m1");
  }

  @Test
  void aSlotWaitsUntilAllHostsHaveAnsweredAndALaterImportReleasesIt() {
    old.addWith("db", "app", volume("data"), replicas(0));
    Inventory early = swarm("m1", "w1");
    ServiceSpec copy =
        created(old.step("db", early, WHOLE, ask(early, Map.of("data", List.of("w1")))));
    assertThat(hosts(copy)).isEqualTo("1=unknown");

    joined.services().put("db", new Inventory.Service("new", copy, List.of(), List.of()));
    FoundData found = ask(joined, Map.of());
    assertThat(old.step("db", joined, WHOLE, new FoundData(found.hosts(), List.of("w2"))).work())
        .isNull();
    assertThat(old.step("db", joined, WHOLE, found).work())
        .isEqualTo(new ImportStep.LabelService("new", DataHosts.LABEL, "none"));
  }

  @Test
  void aDatabaseOnTheLastManagerIsCopiedAtOnceAndOthersByName() {
    old.add("db", "app", volume("data"), "1@m1:running");
    old.add("other", "app", volume("more"), "1@w2:running");
    Inventory target = swarm("w1");
    assertThat(hosts(created(old.step("db", target, HOST_BY_HOST, FoundData.EMPTY))))
        .isEqualTo("1=m1");
    assertThat(old.step("m1", target, HOST_BY_HOST, FoundData.EMPTY).note())
        .contains("last manager");
    assertThat(old.step("other", target, HOST_BY_HOST, FoundData.EMPTY).work()).isNull();
    ImportScope named = new ImportScope.HostByHost(Set.of("other"), Set.of());
    assertThat(hosts(created(old.step("other", target, named, FoundData.EMPTY)))).isEqualTo("1=w2");
  }

  @Test
  void aSlotThatADrainHasSentToAnEmptyVolumeWaitsForTheOperator() {
    old.add("db", "app", volume("data"), "1@w2:running", "1@w1:shutdown");
    ImportScope named = new ImportScope.HostByHost(Set.of("db"), Set.of());
    assertThat(hosts(created(old.step("db", swarm("w1"), named, FoundData.EMPTY))))
        .isEqualTo("1=unknown");
  }

  @Test
  void aVolumeKeepsTheNameThatTheServicesIdHasGivenIt() {
    old.add("db", "app", volume("d-{{ .Service.ID }}"), "1@w1:running");
    assertThat(LocalVolumes.writable(old.copy("db").taskTemplate())).containsExactly("d-sdb");
  }
}
