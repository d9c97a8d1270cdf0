package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a user does on one node with the stock {@code docker} command. */
@EngineTest
final class OneNodeTest {

  private static final ObjectMapper JSON = new ObjectMapper();

  private static EngineHost machine;
  private static SkepDaemon daemon;
  private static DockerCli docker;
  private static String initSaid;

  @BeforeAll
  static void startDaemonAndSwarm(EngineHost host) {
    machine = host;
    daemon = SkepDaemon.start(host);
    docker = daemon.docker();
    initSaid = docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
  }

  @AfterAll
  static void stopDaemon() {
    daemon.close();
  }

  @Test
  void initPrintsTheJoinCommandWithAToken() {
    assertThat(initSaid)
        .startsWith("Swarm initialized: current node (")
        .containsPattern("docker swarm join --token SWMTKN-1-[0-9a-z]{50}-[0-9a-z]{25} 127\\.0\\.");
  }

  @Test
  void aSecondInitIsRefused() {
    Ran again = docker.run("swarm", "init", "--advertise-addr", "127.0.0.1");
    assertThat(again.exit()).isEqualTo(1);
    assertThat(again.err()).contains("This node is already part of a swarm");
  }

  @Test
  void theNodeIsReadyActiveAndLeader() {
    await()
        .untilAsserted(
            () ->
                assertThat(
                        docker.ok(
                            "node",
                            "ls",
                            "--format",
                            "{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}"))
                    .isEqualTo("node1 Ready Active Leader"));
  }

  @Test
  void createRunsTheClisProgressThroughToConverged() {
    String said = create("progress", "--replicas", "2");
    assertThat(said).contains("converged");
    assertThat(running("progress")).hasSize(2);
    assertThat(docker.ok("service", "ls", "--filter", "name=progress", "--format", "{{.Replicas}}"))
        .isEqualTo("2/2");
  }

  @Test
  void psAndInspectSayWhatRuns() {
    create("shown", "--label", "team=bees", "--env", "A=b");
    assertThat(
            docker.ok(
                "service",
                "ps",
                "shown",
                "--format",
                "{{.Name}} {{.Image}} {{.Node}} {{.DesiredState}}"))
        .isEqualTo("shown.1 alpine:latest node1 Running");
    assertThat(docker.ok("service", "inspect", "--pretty", "shown"))
        .contains("Name:\t\tshown", "team=bees", "Replicas:\t1", "A=b");
    assertThat(docker.run("service", "inspect", "nobody").err())
        .contains("no such service: nobody");
  }

  @Test
  void scaleGoesUpAndDown() {
    create("scaled");
    assertThat(docker.ok("service", "scale", "scaled=3")).contains("converged");
    List<String> three = running("scaled");
    assertThat(three).hasSize(3);
    docker.ok("service", "scale", "scaled=1");
    await().untilAsserted(() -> assertThat(running("scaled")).hasSize(1));
    assertThat(three).containsAll(running("scaled"));
  }

  @Test
  void anUpdateReplacesTheTaskAndKeepsItsHistory() {
    create("updated");
    List<String> before = running("updated");
    assertThat(docker.ok("service", "update", "--env-add", "MARK=two", "updated"))
        .contains("converged");
    List<String> after = running("updated");
    assertThat(after).hasSize(1).doesNotContainAnyElementsOf(before);
    assertThat(docker.ok("exec", after.getFirst(), "sh", "-c", "echo $MARK")).isEqualTo("two");
    assertThat(docker.lines("service", "ps", "updated", "--format", "{{.DesiredState}}"))
        .containsExactly("Running", "Shutdown");
  }

  @Test
  void logsComeFromTheContainers() {
    docker.ok(
        "service",
        "create",
        "--name",
        "speaks",
        "--no-resolve-image",
        "alpine",
        "sh",
        "-c",
        "echo one; echo two >&2; sleep 1000");
    await()
        .untilAsserted(
            () -> {
              Ran logs = docker.run("service", "logs", "speaks");
              assertThat(logs.out()).containsPattern("speaks\\.1\\.[0-9a-z]{12}@node1 +\\| one");
              assertThat(logs.err()).containsPattern("speaks\\.1\\.[0-9a-z]{12}@node1 +\\| two");
            });
  }

  @Test
  void execAndRunPassThroughToTheEngine() {
    create("entered");
    assertThat(docker.ok("exec", running("entered").getFirst(), "echo", "in")).isEqualTo("in");
    assertThat(docker.ok("run", "--rm", "alpine", "echo", "plain")).isEqualTo("plain");
  }

  @Test
  void whyNamesWhoEndedAContainerOrSaysThatItWasTheEngine() {
    create("ended", "--restart-delay", "100ms");
    String first = running("ended").getFirst();
    docker.ok("rm", "-f", first);
    awaitWhy(first, System.getProperty("user.name") + " removed the container of");
    String second = running("ended").getFirst();
    docker.ok("kill", second);
    awaitWhy(second, System.getProperty("user.name") + " killed the container of");
    String third = running("ended").getFirst();
    machine.docker().ok("kill", third);
    awaitWhy(third, "was killed at the engine itself");
    docker.ok("run", "--rm", "-v", "orders:/d", "alpine", "touch", "/d/x");
    docker.ok("volume", "rm", "orders");
    await()
        .untilAsserted(
            () ->
                assertThat(daemon.skep("log", "--commands", "--object", "orders").orThrow())
                    .contains("created: image alpine, volume orders", "removed on node1"));
    assertThat(daemon.skep("log", "--commands", "--service", "ended").orThrow())
        .contains("removed: force, on node1", "kill");
  }

  private static void awaitWhy(String replaced, String words) {
    await().untilAsserted(() -> assertThat(running("ended")).hasSize(1).doesNotContain(replaced));
    await()
        .untilAsserted(() -> assertThat(daemon.skep("why", "ended.1").orThrow()).contains(words));
  }

  @Test
  void aTaskThatDiesIsReplacedInItsSlot() {
    create("reborn", "--restart-delay", "100ms");
    List<String> before = running("reborn");
    machine.docker().ok("kill", before.getFirst());
    await()
        .untilAsserted(
            () -> assertThat(running("reborn")).hasSize(1).doesNotContainAnyElementsOf(before));
    assertThat(docker.lines("service", "ps", "reborn", "--format", "{{.Name}}"))
        .hasSize(2)
        .allMatch(name -> name.endsWith("reborn.1"));
  }

  /**
   * If a registry does not respond, the engine waits for up to 50 s. This must not delay tasks
   * whose image is on the host.
   */
  @Test
  void aTaskWhoseImageIsThereDoesNotWaitForASilentRegistry() throws IOException {
    String image = "198.51.100.9:5000/silent:1";
    Process route =
        machine
            .inside(
                List.of(
                    "sh",
                    "-c",
                    "ip link set far0 up 2>/dev/null; ip neigh replace 10.201.1.254 lladdr"
                        + " 02:00:00:00:00:01 dev eth0 nud permanent && ip route replace"
                        + " 198.51.100.0/24 via 10.201.1.254"))
            .inheritIO()
            .start();
    assertThat(route.onExit().join().exitValue()).isZero();
    machine.docker().ok("tag", "alpine:latest", image);
    docker.ok(
        "service", "create", "--name", "silent", "--no-resolve-image", image, "sleep", "1000");
    String task = docker.ok("service", "ps", "-q", "--no-trunc", "silent");
    assertThat(docker.ok("inspect", "--type", "task", "-f", "{{.Status.Message}}", task))
        .isEqualTo("started (the registry did not answer: with the image that was on the node)");
  }

  @Test
  void aRemovedServiceTakesItsContainersAlong() {
    create("brief", "--replicas", "2");
    docker.ok("service", "rm", "brief");
    await().untilAsserted(() -> assertThat(all("brief")).isEmpty());
    assertThat(docker.run("service", "ps", "brief").err()).contains("no such service: brief");
  }

  /** The port must be checked when it is the command's turn, or all fifty services would get it. */
  @Test
  void ofManyWhoWantOnePublishedPortOneGetsIt() {
    List<CompletableFuture<Ran>> asked =
        IntStream.range(0, 10)
            .mapToObj(
                each ->
                    CompletableFuture.supplyAsync(
                        () -> publish("wants" + each), Thread::startVirtualThread))
            .toList();
    List<Ran> answers = asked.stream().map(CompletableFuture::join).toList();
    assertThat(answers).filteredOn(answer -> answer.exit() == 0).hasSize(1);
    assertThat(answers)
        .filteredOn(answer -> answer.exit() != 0)
        .allSatisfy(
            answer ->
                assertThat(answer.err())
                    .contains("port '8088' is already in use by service 'wants")
                    .contains("as an ingress port"));
  }

  private static Ran publish(String name) {
    return docker.run(
        "service",
        "create",
        "-d",
        "--no-resolve-image",
        "--replicas",
        "0",
        "--publish",
        "8088:80",
        "--name",
        name,
        "busybox");
  }

  @Test
  void whyLeadsFromTheTaskBackToTheCommandAndWhoGaveIt() throws IOException {
    create("asked");
    String task = docker.ok("service", "ps", "-q", "--no-trunc", "asked");
    JsonNode chain = JSON.readTree(daemon.skep("why", "--json", task).orThrow());
    assertThat(chain.size()).isGreaterThan(2);
    JsonNode asked = chain.get(0);
    assertThat(asked.path("kind").asText()).isEqualTo("task");
    assertThat(asked.path("id").asText()).isEqualTo(task);
    JsonNode root = chain.get(chain.size() - 1);
    assertThat(root.path("cause").asText()).startsWith("command:");
    assertThat(root.path("principal").asText()).startsWith("user:root(0)");
    chain.forEach(
        event ->
            assertThat(event.properties().stream().map(Map.Entry::getKey))
                .contains("index", "time", "principal", "kind", "id", "event", "cause"));
  }

  @Test
  void theLogTellsWhatHappenedToAService() {
    create("told");
    assertThat(daemon.skep("log", "--service", "told").orThrow())
        .containsPattern("root +service told +created: image ");
    assertThat(daemon.skep("health").exit()).isZero();
  }

  /** The tasks must not start in the default network instead. */
  @Test
  void aSwarmsNetworkOfALocalDriverIsMadeOnTheNodeWhileATaskIsInIt() {
    docker.ok("network", "create", "--config-only", "--subnet", "10.77.0.0/24", "here");
    docker.ok(
        "network", "create", "--scope", "swarm", "-d", "bridge", "--config-from", "here", "lan");
    create("inside", "--network", "name=lan,alias=known");
    create("beside", "--network", "lan");
    assertThat(docker.ok("exec", running("beside").getFirst(), "ping", "-c1", "known"))
        .contains("(10.77.0.");
    String id = docker.ok("network", "ls", "-q", "--no-trunc", "--filter", "name=lan");
    assertThat(docker.ok("network", "inspect", "lan", "--format", "{{.Id}} {{len .Containers}}"))
        .isEqualTo(id + " 2");

    // The container of an ended task is kept, and would keep the node's network in use.
    docker.ok("service", "rm", "beside");
    docker.ok("service", "update", "-q", "--no-resolve-image", "--network-rm", "lan", "inside");
    docker.ok("network", "rm", "lan", "here");
    await()
        .untilAsserted(
            () ->
                assertThat(machine.docker().lines("network", "ls", "--format", "{{.Name}}"))
                    .doesNotContain("lan"));
  }

  /** The error must come before the container is created, and not when it is started. */
  @Test
  void aContainerThatMayNotBeInAnOverlayIsRefusedBeforeItIsMade() {
    docker.ok("network", "create", "-d", "overlay", "closed");
    Ran refused = docker.run("run", "-d", "--name", "stray", "--network", "closed", "alpine");
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains("network closed not manually attachable");
    assertThat(docker.lines("ps", "-aq", "--filter", "name=stray")).isEmpty();
    docker.ok("network", "rm", "closed");
  }

  @Test
  void anOverlayShowsItsContainersAndGoesWithoutThem() {
    docker.ok("network", "create", "-d", "overlay", "--attachable", "span");
    docker.ok("run", "-d", "--name", "guest", "--network", "span", "alpine", "sleep", "1000");
    assertThat(
            docker.ok("network", "inspect", "span", "-f", "{{range .Containers}}{{.Name}}{{end}}"))
        .isEqualTo("guest");
    docker.ok("rm", "-f", "guest");
    docker.ok("network", "rm", "span");
  }

  private static String create(String name, String... options) {
    List<String> command = new ArrayList<>(List.of("service", "create", "--name", name));
    command.addAll(List.of("--no-resolve-image", "--stop-signal", "KILL"));
    command.addAll(List.of(options));
    command.addAll(List.of("alpine:latest", "sleep", "1000"));
    return docker.ok(command.toArray(String[]::new));
  }

  private static List<String> running(String service) {
    return machine.docker().lines("ps", "-q", "--no-trunc", "--filter", named(service));
  }

  private static List<String> all(String service) {
    return machine.docker().lines("ps", "-aq", "--filter", named(service));
  }

  private static String named(String service) {
    return "label=com.docker.swarm.service.name=" + service;
  }
}
