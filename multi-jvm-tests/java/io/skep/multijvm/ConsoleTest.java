package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Browser;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.PortForward;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * The stock client and a browser reach the tasks of a worker through a manager that does not lead.
 */
@EngineTest
@Tag("exhaustive")
final class ConsoleTest {
  private static Swarm swarm;
  private static DockerCli docker;

  @TempDir static Path folder;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("node", 3, "skep.tls.listen = \":2376\"", "skep.autoscale.interval = 1s");
    swarm.docker(0).ok("node", "promote", "node1");
    docker = swarm.docker(1);
    await().until(() -> docker.run("node", "ls").out().contains("Reachable"));
    service(
        "web --constraint node.role==worker --reserve-cpu 0.5 --label team=a",
        "while :; do echo GET /cart 200; sleep 1; done");
    service("agent --mode global", "sleep 9999");
    await()
        .until(
            () ->
                docker
                    .lines("service", "ls", "--format", "{{.Replicas}}")
                    .equals(List.of("3/3", "1/1")));
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @Test
  void theStockClientWorksOnTasksOfOtherNodes() throws IOException {
    String id = swarm.host(2).docker().ok("ps", "-qf", "name=web");
    assertThat(docker.ok("ps", "-q")).doesNotContain(id);
    assertThat(skep("ps")).containsPattern(id + " +web.1 .* node2");
    assertThat(docker.ok("exec", "web.1", "hostname")).isEqualTo(id);
    for (String node : List.of("node0", "node1", "node2")) {
      assertThat(docker.run("exec", "agent." + node, "sh", "-c", "exit 7").exit()).isEqualTo(7);
    }
    assertThat(swarm.docker(0).ok("inspect", "-f", "{{.Name}}", id)).startsWith("/web.1.");
    assertThat(docker.ok("logs", id)).contains("GET /cart");
    assertThat(docker.ok("top", "web.1")).contains("while");
    assertThat(docker.ok("stats", "--no-stream", "web.1")).contains(id);
    byte[] bytes = new byte[8 << 20];
    new Random(1).nextBytes(bytes);
    Files.write(folder.resolve("sent"), bytes);
    shell(
            "docker cp sent web.1:/tmp; docker cp web.1:/tmp/sent back; docker exec -i web.1 cat <back | (sleep 4; cmp - sent)")
        .orThrow();
    assertThat(
            shell(
                    "sleep 6 | script -qc 'stty rows 31 cols 99; docker exec -it web.1 sh -c \"sleep 3; stty size\"' /dev/null")
                .out())
        .contains("31 99");
    assertThat(shell("docker attach --no-stdin --sig-proxy=false web.1 | head -n 1").out())
        .contains("GET /cart");
    assertThat(skep("log --service web --principal root"))
        .contains("exec: hostname", "attach", "copy to: /tmp");
  }

  /** Terraform waits for each container of a service that it has removed, but not for long. */
  @Test
  void aSlotThatWaitsForItsRestartHasTheLogOfItsLastRun() {
    service("crash --restart-delay 1h", "echo no database; exit 1");
    await()
        .until(
            () ->
                docker
                    .ok("service", "ps", "--format", "{{.CurrentState}}", "crash")
                    .contains("Ready"));
    String log = docker.ok("logs", "crash.1");
    docker.ok("service", "rm", "crash");
    assertThat(log).isEqualTo("no database");
  }

  @Test
  void nobodyWaitsForTheContainerOfARemovedServiceOnAnotherNode() {
    service("slow --constraint node.role==worker --stop-grace-period 1m", "sleep 9999");
    await().until(() -> docker.run("top", "slow.1").exit() == 0);
    String id = swarm.host(2).docker().ok("ps", "-qf", "name=slow");
    docker.ok("service", "rm", "slow");
    assertThat(docker.run("wait", id).err()).contains("No such container");
    swarm.host(2).docker().ok("kill", id);
  }

  @Test
  void dashboardsReadWhatDockerSwarmWouldShow() {
    String managers = "{{range .Swarm.RemoteManagers}}{{println .NodeID}}{{end}}";
    assertThat(swarm.docker(2).lines("info", "-f", managers))
        .containsExactlyInAnyOrderElementsOf(docker.lines("node", "ls", "-qf", "role=manager"));

    docker.ok("network", "create", "-d", "overlay", "--attachable", "shown");
    docker.ok("run", "-d", "--name", "plain", "--network", "shown", "busybox", "sleep", "9999");
    String objects = "{{json .Labels}} {{len .Containers}} {{len .Peers}} ";
    String plain = "{{range (index .Services \"\").Tasks}}{{.Name}}{{end}}";
    await()
        .untilAsserted(
            () ->
                assertThat(docker.ok("network", "inspect", "-v", "-f", objects + plain, "shown"))
                    .isEqualTo("{} 1 1 plain"));
    assertThat(docker.ok("network", "inspect", "-f", objects + "{{json .Containers}}", "ingress"))
        .isEqualTo("{} 0 3 {}");
    docker.ok("rm", "-f", "plain");
  }

  @Test
  void anotherHostGetsInByCertificateAndOtherUsersNeedARole() throws IOException {
    skep("access enable");
    skep("access role team read,create,update,delete,use,exec:service,network,secret:team=a");
    skep("access grant alice team");
    String alice =
        skep("access certificate alice --out " + folder + "/alice").strip()
            + " DOCKER_HOST=tcp://"
            + swarm.host(1).address()
            + ":2376; ";
    assertThat(shell(alice + "echo half | docker exec -i web.1 cat").orThrow()).isEqualTo("half\n");
    assertThat(shell(alice + "docker service ls --format {{.Name}}").orThrow()).isEqualTo("web\n");
    assertThat(
            shell(alice + "SKEP_NO_BUILD=1 " + Path.of("skep").toAbsolutePath() + " access whoami")
                .orThrow())
        .startsWith("alice: ");
    for (String command :
        List.of("exec agent.node2 true", "exec --privileged web.1 true", "run busybox true")) {
      assertThat(shell(alice + "docker " + command).err())
          .contains("authorization denied: alice lacks");
    }
    Files.writeString(
        folder.resolve("stack.yaml"),
        """
        version: "3.9"
        services: {app: {image: busybox, secrets: [word], deploy: {replicas: 0, labels: [team=a]}}}
        networks: {default: {labels: [team=a]}}
        secrets: {word: {file: stack.yaml, labels: [team=a]}}
        """);
    shell(
            alice
                + "docker stack deploy -c stack.yaml own; docker stack deploy -c stack.yaml own; docker stack rm own")
        .orThrow();
    String bob =
        "setpriv --reuid nobody --inh-caps +dac_override --ambient-caps +dac_override docker node ls";
    assertThat(shell(bob).err()).contains("unix:nobody lacks read:node");
    skep("access grant unix:nobody viewer");
    assertThat(shell(bob).orThrow()).contains("node2");
  }

  @Test
  void aBusyServiceOnAnotherNodeIsScaled() {
    service(
        "busy --constraint node.role==worker --limit-cpu 0.1"
            + " -l @max=2 -l @cpu=2 -l @memory=500 -l @cooldown=1s"
                .replace("@", "io.skep.autoscale."),
        "while :; do :; done");
    await().until(() -> docker.ok("service", "ls", "-f", "name=busy").contains("/2"));
    assertThat(skep("log --principal autoscaler")).contains("replicas 1 -> 2", "cpu is");
    docker.ok("service", "rm", "busy");
  }

  @Test
  void aBrokenServiceIsExplainedAndMendedInTheBrowser() throws IOException {
    try (Browser browser = new Browser();
        PortForward port = new PortForward(swarm.host(1))) {
      service(
          "checkout -e DB=db --restart-delay 8s --update-monitor 30s",
          "[ $DB = db ] || { echo \"cannot resolve <b>$DB</b>\"; exit 3; }; sleep 9999");
      String link = skep("ui --port " + port.port()).strip();
      browser.open(link);
      browser.see("[data-service=checkout]", "1/1");
      docker.ok("service", "update", "-d", "--env-add", "DB=bd", "checkout");
      browser.see("[data-service=checkout]", "non-zero exit (3)");
      browser.click("[data-service=checkout]");
      browser.see("aside", "root updated checkout");
      browser.see("#output", "cannot resolve <b>bd</b>");
      browser.resize(390, 760);
      assertThat(browser.overflows()).isFalse();
      browser.resize(1280, 640);
      browser.press("4");
      browser.see("#log", "cannot resolve <b>bd</b>");
      browser.press("5");
      browser.see("#revisions", "env DB db -> bd");
      browser.press("jj");
      browser.click(".roll-back");
      browser.see("dialog", "env DB bd -> db", "start slot 1");
      browser.click("#apply");
      browser.press("1");
      browser.see("[data-service=checkout]", "1/1");
      browser.see("aside .verdict", "healthy");
      browser.see("#scale", "Scale");
      browser.find("[name=replicas]").sendKeys(Keys.ARROW_UP, Keys.ENTER);
      browser.see("dialog", "Scale checkout", "start slot 2");
      browser.click("#apply");
      browser.see("[data-service=checkout]", "2/2");
      browser.click("aside h2");
      lookAround(browser);
      assertThat(browser.errors()).isEmpty();
      browser.click("#sign-out");
      browser.see(".sign-in", "skep ui");
      browser.open(link);
      browser.see(".sign-in", "used or expired");
    }
  }

  private static void lookAround(Browser browser) {
    browser.press("t2");
    browser.see("#events", "checkout");
    browser.press("/exit (3)", Keys.ENTER, "j");
    browser.see("aside", "because", "updated");
    browser.find("[type=range]").sendKeys(Keys.HOME);
    browser.see("#app", "as it was", "0 services");
    browser.press("n3");
    browser.see("#nodes", "node2", "web × 1");
    browser.see("[data-node=node2] .meters", "Load", "Memory", "Disk");
    browser.click(".tile[href$=web]");
    browser.see("main", "on 1 of them");
    browser.click("#rebalance");
    browser.see("dialog", "tasks move");
    browser.press(Keys.ESCAPE);
    browser.press("4");
    browser.see("#log", "GET /cart 200");
    browser.click("#shell");
    browser.see("#terminal", "#");
    browser.press("echo $((6*7))x", Keys.ENTER);
    browser.see("#terminal", "42x");
    browser.click("aside button");
    await()
        .until(() -> docker.lines("top", "web.1").stream().noneMatch(line -> line.endsWith(" sh")));
  }

  private static void service(String options, String script) {
    String words =
        "service create -d --no-resolve-image --stop-grace-period 0s --name "
            + options
            + " busybox sh -c";
    docker.ok(Stream.concat(Stream.of(words.split(" ")), Stream.of(script)).toArray(String[]::new));
  }

  private static String skep(String words) {
    return swarm.daemon(1).skep(words.split(" ")).orThrow();
  }

  /** Runs a script on the first host, with the socket of the second. */
  private static Ran shell(String script) {
    return Ran.of(
        swarm
            .host(0)
            .inside(
                List.of(
                    "sh",
                    "-ec",
                    "cd %s; export DOCKER_HOST=%s; %s".formatted(folder, docker.host(), script))));
  }
}
