package io.skep.simulation;

import static io.skep.simulation.ComposeBench.container;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.compose.ComposeStack;
import io.skep.model.DeploymentId;
import io.skep.model.TaskId;
import io.skep.model.inventory.BoundPort;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.Inventory;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.DataHosts;
import io.skep.model.stack.ProjectOrigin;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.NodeChecks.Hidden;
import io.skep.testbed.LocalDaemon;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the plan of a stack makes of the volumes, directories, containers and ports of the nodes.
 */
final class StackNodesTest {
  private static final String VOLUME = "{type: volume, source: data, target: /d}";
  private static final String EXTERNAL = "{type: volume, source: outer, target: /d}";
  private static final String DIRECTORY = "{type: bind, source: /srv/s/d, target: /d, bind: {}}";
  private static final String FILE =
      "{type: bind, source: /srv/s/f, target: /f, read_only: true, bind: {}}";

  private final ComposeBench bench = new ComposeBench();

  private static String service(String name, String mounts, String more) {
    return "%s: {image: 'web:1', volumes: [%s], %s}\n".formatted(name, mounts, more);
  }

  private static String db(String mounts) {
    return service("db", mounts, "");
  }

  private AbstractStringAssert<?> refusal(String services) {
    return assertThat(String.join("\n", bench.plan(services).problems()));
  }

  @Test
  void aNetworkOfTheHostMustBeWhereTheServiceMayRun() {
    String web =
        "web: {image: 'web:1', labels: {io.skep.option.local-networks: 'proxy web'},"
            + " deploy: {placement: {constraints: ['node.hostname==n1']}}}";
    bench.on("n2").networks.add("proxy");
    refusal(web).contains("proxy is neither in the swarm nor on n1", "constrain the service to n2");
    refusal(web.replace("n1", "n2")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "n1, s_data",
    "n2, s_data",
    "n3, outer",
    "n2, /srv/s/d",
    "n3, /srv/s/d",
    "n1, /srv/s/f",
    "n2, /srv/s/f"
  })
  void aServiceStartsOnTheOneNodeWithItsDataAndIsThenUnchanged(String host, String source) {
    bench.on(host).has(source);
    String files =
        db(
            switch (source) {
              case "s_data" -> VOLUME;
              case "outer" -> EXTERNAL;
              case "/srv/s/d" -> DIRECTORY;
              default -> FILE;
            });
    bench.stacks.deploy(bench.plan(files));
    assertThat(bench.hostsOf("db")).containsExactly(host);
    assertThat(bench.plan(files).changes().hasChanges()).isFalse();
    assertThat(bench.asked.hasNoCriteria()).isTrue();

    bench.stacks.deploy(bench.plan(files.replace("web:1", "web:2")));
    assertThat(bench.hostsOf("db")).containsExactly(host);
  }

  @Test
  void servicesThatShareANewVolumeRunWhereTheFilesAre() {
    bench.on("n3").has("/srv/s");
    bench.stacks.deploy(
        bench.plan(
            db(VOLUME + ", " + DIRECTORY.replace("target: /d", "target: /e"))
                + service(
                    "web", VOLUME.replace("}", ", read_only: true}"), "deploy: {replicas: 2}")));
    assertThat(bench.hostsOf("db")).containsExactly("n3");
    assertThat(bench.hostsOf("web")).containsExactly("n3", "n3");
  }

  @ParameterizedTest
  @CsvSource({"stack", "compose"})
  void aBackupJobIsNotTiedToTheNodeThatHasTheDataToday(String format) {
    bench.format = format;
    bench.stacks.deploy(bench.plan(db(VOLUME)));
    bench.on(bench.hostsOf("db").getFirst()).has("s_data");
    String job = "deploy: {mode: replicated-job, labels: {io.skep.backup: 'true'}}";

    Draft draft =
        bench.plan(db(VOLUME) + service("backup", VOLUME.replace("}", ", read_only: true}"), job));

    assertThat(draft.problems()).isEmpty();
    assertThat(draft.changes().services())
        .filteredOn(step -> step.name().equals("s_backup"))
        .singleElement()
        .satisfies(step -> assertThat(step.toString()).doesNotContain(DataHosts.LABEL));
    assertThat(draft.warnings()).noneMatch(it -> it.contains("stays on"));
  }

  @Test
  void aStackThatIsDeployedAgainKeepsItsFurtherReplicasWithItsVolume() {
    String files = service("db", VOLUME, "deploy: {replicas: 2}");
    bench.stacks.deploy(bench.plan(files));
    String host = bench.hostsOf("db").getFirst();
    bench.on(host).has("s_data");
    bench.stacks.remove("db");
    bench.stacks.swarm.run(Duration.ofMinutes(1));

    bench.stacks.deploy(bench.plan(files));
    bench.stacks.deploy(bench.plan(files.replace("replicas: 2", "replicas: 4")));

    assertThat(bench.hostsOf("db")).containsExactly(host, host, host, host);
  }

  @Test
  void whatMustExistIsRefusedAllAtOnce() {
    refusal(
            db(EXTERNAL + ", {type: bind, source: /a, target: /a, bind: {create_host_path: false}}")
                + service(
                    "web",
                    "{type: bind, source: /b, target: /b, bind: {create_host_path: false}}",
                    ""))
        .contains(
            "the external volume outer is on no node", "/a is on no node", "/b is on no node");
  }

  @Test
  void aStackFileKeepsSwarmsMeaningWithAWarning() {
    bench.format = "stack";
    Draft draft = bench.plan(db(EXTERNAL));
    assertThat(draft.problems()).isEmpty();
    assertThat(draft.warnings()).anyMatch(it -> it.contains("outer is on no node"));
    refusal(db(DIRECTORY)).contains("/srv/s/d is on no node");
  }

  @Test
  void noStackFileLeavesTheDataOfCompose() {
    bench.format = "stack";
    bench.on("n1").volumes.add(new Inventory.Volume("s_data", false, "s"));
    refusal(service("db", VOLUME, "deploy: {placement: {constraints: [node.hostname==n3]}}"))
        .contains("s_data is on n1, and it may run on n3");
  }

  @Test
  void aGlobalServiceNeedsItsFileOnEachNode() {
    bench.on("n1").has("/srv/s/f");
    refusal(service("db", FILE, "deploy: {mode: global}")).contains("/srv/s/f is not on n2, n3");
  }

  @Test
  void aFileOfARemoteClientDoesNotBecomeAnEmptyDirectory() {
    assertThat(bench.plan(db(FILE)).warnings())
        .anyMatch(it -> it.contains("is created empty") && it.contains("configs"));
    bench.origin = new ProjectOrigin("s", "/srv/s", Set.of("/srv/s/f"), "");
    refusal(db(FILE)).contains("/srv/s/f is where this command runs, but on no node", "configs");
  }

  @Test
  void dataOnSeveralNodesNeedAChoice() {
    bench.on("n1").has("s_data");
    bench.on("n2").has("s_data");
    refusal(db(VOLUME)).contains("s_data is on n1, n2", DataHosts.LABEL);
    bench.stacks.deploy(
        bench.plan(service("db", VOLUME, "deploy: {labels: {io.skep.data.on: n2}}")));
    assertThat(bench.hostsOf("db")).containsExactly("n2");
  }

  @Test
  void theLabelsThatAPlanAdvisesLeaveAFileItsMeaning() {
    assertThat(
            ComposeStack.of(
                    "s",
                    LocalDaemon.json(
                        """
                {"compose": {"services": {"db": {"image": "a", "deploy": {"labels": {"io.skep.data.on": "n2"}}}}}}
                """))
                .spec()
                .services())
        .allMatch(each -> ComposeService.hasComposeBehaviour(each.spec().taskTemplate()));
  }

  @Test
  void dataThatNoAllowedNodeHasAreRefused() {
    bench.on("n1").has("s_data");
    bench.on("n2").has("/srv/s/f");
    refusal(db(VOLUME + ", " + FILE)).contains("s_data is on n1", "/srv/s/f is on n2");
    refusal(service("db", VOLUME, "deploy: {placement: {constraints: [node.hostname==n3]}}"))
        .contains("s_data is on n1, and it may run on n3");
  }

  @Test
  void aSilentNodeMayHaveTheDataUntilItIsDrained() {
    bench.on("n2").silent = true;
    refusal(db(VOLUME))
        .contains("n2 could not be asked (it is down), and may have the volume s_data");
    refusal(db("")).isEmpty();
    bench.stacks.availability(bench.stacks.node("n2"), "drain");
    refusal(db(VOLUME)).isEmpty();
  }

  @Test
  void aCopyElsewhereCountsBesideASilentNodeOnlyIfComposeHasMadeIt() {
    bench.on("n2").silent = true;
    bench.on("n1").has("s_data");
    refusal(db(VOLUME))
        .contains("n2 could not be asked (it is down), and may have the volume s_data");
    bench.on("n1").volumes.replaceAll(it -> new Inventory.Volume(it.name(), false, "s"));
    refusal(db(VOLUME)).isEmpty();
  }

  @Test
  void aNodeOfAnEarlierReleaseStopsNoDeployment() {
    bench.on("n2").old = true;
    Draft draft = bench.plan(db(EXTERNAL));
    assertThat(draft.problems()).isEmpty();
    assertThat(draft.warnings()).anyMatch(it -> it.startsWith("n2: not asked"));
  }

  @Test
  void anotherNameOfTheProjectHidesNoData() {
    bench.origin = new ProjectOrigin("shop", "/srv/s", Set.of(), "");
    bench.on("n2").volumes.add(new Inventory.Volume("shop_data", false, "shop"));
    refusal(db(VOLUME)).contains("Compose has the data in shop_data on n2; name the stack shop");
  }

  @Test
  void aProjectThatWasNamedByAnOptionIsFoundByItsDirectory() {
    bench.takesOver = true;
    bench.on("n2").has("x_data").containers.add(container("x", "db", "running no", "x_data:/d"));
    refusal(db(VOLUME)).contains("x-db-1 on n2 has its data in x_data");
  }

  @ParameterizedTest
  @ValueSource(strings = {"running no", "exited always", "exited on-failure:3"})
  void noServiceBecomesASecondWriter(String state) {
    bench
        .on("n2")
        .has("s_data")
        .has("/srv/s/d")
        .containers
        .add(container("", "old", state, "s_data:/x", "/srv/s/d:/y"));
    refusal(db(VOLUME)).contains("the volume s_data beside the container old on n2");
    refusal(db(DIRECTORY)).contains("/srv/s/d beside the container old on n2");
    refusal(db(VOLUME.replace("}", ", read_only: true}"))).isEmpty();
    refusal(service("db", VOLUME, "deploy: {labels: {io.skep.data.move: freely}}")).isEmpty();
  }

  @Test
  void aContainerThatStaysStoppedIsNoWriter() {
    bench
        .on("n2")
        .has("s_data")
        .containers
        .add(container("s", "db", "exited unless-stopped", "s_data:/d"));
    refusal(db(VOLUME)).isEmpty();
  }

  @Test
  void aPortOfAContainerOrOfEachHostIsRefused() {
    String web = service("web", "", "ports: [{target: 80, published: '8080'}]");
    BoundPort port = new BoundPort("8080/tcp", "");
    bench.on("n1").listeners.add(port);
    refusal(web).isEmpty();
    bench.on("n2").listeners.add(port);
    bench.on("n3").listeners.add(port);
    refusal(web).contains("port 8080/tcp is in use by a program on n");
    bench.on("n3").listeners.clear();
    bench
        .on("n3")
        .containers
        .add(
            new FoundContainer(
                "c", "proxy", "p", true, "no", "", "", "", 0, List.of(), List.of(port)));
    refusal(web).contains("the container proxy on n3");
  }

  @Test
  void aLimitedRoleLearnsOnlyWhatIsInItsWay() {
    bench.hidden = Set.of(Hidden.values());
    bench.origin = new ProjectOrigin("secret", "/srv/s", Set.of(), "");
    bench
        .on("n2")
        .has("s_data")
        .containers
        .add(container("secret", "db", "running no", "s_data:/d"));
    refusal(db(VOLUME)).contains("a container outside of the swarm on n2").doesNotContain("secret");
    assertThat(bench.asked.volumes()).containsExactly("s_data");
    assertThat(bench.asked.projects()).isEmpty();
    assertThat(bench.asked.paths()).isEmpty();
  }

  @Test
  void anEarlierServiceKeepsItsAnonymousVolumeFromItsNextChangeOn() {
    String files = db("{type: volume, target: /d}");
    bench.stacks.deploy(bench.plan(files));
    bench.stacks.edit("db", spec -> spec.withoutLabel(AnonymousVolumes.LABEL));
    assertThat(bench.plan(files).changes().hasChanges()).isFalse();

    String host = bench.hostsOf("db").getFirst();
    String volume = "a".repeat(64);
    TaskId task = bench.stacks.swarm.view().tasksOf(bench.stacks.id("db")).iterator().next();
    bench
        .on(host)
        .containers
        .add(
            new FoundContainer(
                "c",
                "s_db.1." + task.value(),
                "web:1",
                true,
                "no",
                "",
                "",
                bench.stacks.id("db").value(),
                1,
                List.of(new FoundContainer.Mounted(volume, "/d", true)),
                List.of()));
    DeploymentId update = bench.stacks.deploy(bench.plan(files.replace("web:1", "web:2")));
    assertThat(bench.hostsOf("db")).containsExactly(host);
    assertThat(bench.plan(files.replace("web:1", "web:2")).changes().hasChanges()).isFalse();

    bench.stacks.deploy(bench.stacks.undo(update));
    assertThat(bench.stacks.service("db").spec().image()).isEqualTo("web:1");
    assertThat(bench.stacks.service("db").spec().label(AnonymousVolumes.LABEL))
        .contains("1:/d=" + volume);
  }

  @Test
  void theRefusalOfAnUnknownDriverNamesItAndItsVolume() {
    bench.stacks.moreVolumes = ", far: {driver: nas}";
    assertThat(bench.stacks.forecast(bench.plan(db(VOLUME.replace("data", "far")))).refusals())
        .singleElement()
        .asString()
        .contains("the volume s_far needs the driver \"nas\"");
  }

  @Test
  void aMountThatIsListedTwiceCountsOnce() {
    bench.format = "stack";
    bench.stacks.deploy(bench.plan(db(VOLUME + ", " + VOLUME)));
    assertThat(bench.stacks.service("db").spec().taskTemplate().containerSpec().mounts())
        .hasSize(1);
  }

  @Test
  void servicesThatThePlanKeepsTogetherGetNoAdviceToConstrainThem() {
    assertThat(bench.plan(db(VOLUME) + service("jobs", VOLUME, "command: [work]")).warnings())
        .noneMatch(warning -> warning.contains("each node has its own"));
  }
}
