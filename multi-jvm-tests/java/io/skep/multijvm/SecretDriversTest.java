package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static io.skep.testbed.Wait.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Secrets from a managed plugin, whose answers {@code plugin/secrets/driver.sh} lists. */
@EngineTest
@Tag("exhaustive")
final class SecretDriversTest {
  private static final String IMPATIENT = "skep.secret-drivers.timeout = 8s";

  /** How all values of the plugin begin. */
  private static final String VALUE = "hush-";

  private static final String STACK =
      """
      version: "3.8"
      services:
        app:
          image: busybox
          command: sleep 9999
          stop_grace_period: 0s
          secrets: [request]
      secrets:
        request:
          driver: vault
          driver_opts: {edition: "%d"}
      """;

  @TempDir Path folder;

  @BeforeEach
  void makeThePlugin() {
    Ran.of(List.of("sh", "src/test/resources/plugin/make.sh", folder + "/p", "secrets")).orThrow();
  }

  @Test
  void thePluginIsAskedAsSwarmAsksItAndItsSecretsAreImported() {
    try (Lan lan = Lan.start();
        EngineHost old = EngineHost.start("old", lan, "", 0);
        EngineHost host = EngineHost.start("asked", lan, "", 0)) {
      install(old.docker());
      install(host.docker());
      SkepDaemon skep = SkepDaemon.start(host);
      List<String> ofSwarm = observed(old.docker(), old);

      assertThat(String.join("\n", ofSwarm)).contains("ServiceHostname", "PublishMode", "disabled");
      assertThat(observed(skep.docker(), host)).containsExactlyElementsOf(ofSwarm);

      old.docker().ok("secret", "create", "-d", "vault", "plain");
      create(old.docker(), "moved", "--secret plain");
      skep.skep("import-swarm", "--from", old.engineUri().toString(), "--yes").orThrow();
      assertThat(awaitFiles(host, "moved", "plain", 1).getFirst()).startsWith(VALUE);
    }
  }

  /** Returns refusals, specs and the plugin's requests, with names in place of ids. */
  private static List<String> observed(DockerCli docker, EngineHost host) {
    docker.ok("swarm", "init", "--advertise-addr", host.address());
    List<String> seen = new ArrayList<>();
    seen.add(docker.run("secret", "create", "-d", "nope", "x").err());
    docker.ok("plugin", "disable", "--force", "vault");
    seen.add(docker.run("secret", "create", "-d", "vault", "x").err());
    docker.ok("plugin", "enable", "vault");
    List<String> services =
        List.of(
            "-l l=m --hostname h{{.Task.Slot}} -p 8080:80 -p 53/udp -p mode=host,target=81",
            "--mode global --endpoint-mode dnsrr",
            "--replicas 1");
    for (int i = 0; i < services.size(); i++) {
      // Swarm gives all tasks of a node the same value of a secret, so each has its own.
      String name = "s" + i;
      String secret = name + "-request";
      docker.ok("secret", "create", "-d", "vault", "-l", "a=b", secret);
      seen.add(docker.ok("secret", "inspect", "-f", "{{json .Spec}}", secret));
      create(docker, name, "--secret " + secret + " " + services.get(i));
      seen.add(
          awaitFiles(host, name, secret, 1)
              .getFirst()
              .replace(docker.ok("service", "inspect", "-f", "{{.ID}}", name), "SERVICE")
              .replace(docker.ok("service", "ps", "-q", "--no-trunc", name), "TASK")
              .replace(docker.ok("node", "ls", "-q"), "NODE"));
      docker.ok("service", "rm", name);
    }
    return seen;
  }

  @Test
  void tasksGetValuesOrTheReasonAndNoValueIsStored() throws IOException {
    try (Swarm swarm = Swarm.start("driven", 2, IMPATIENT)) {
      DockerCli docker = swarm.docker(0);
      EngineHost worker = swarm.host(1);
      install(swarm.host(0).docker());
      docker.ok("node", "update", "--availability", "drain", "driven0");
      Stream.of("plain", "once", "denied", "empty", "hangs")
          .forEach(name -> docker.ok("secret", "create", "-d", "vault", name));
      Stream.of("template", "broken")
          .forEach(
              name ->
                  docker.ok("secret", "create", "-d", "vault", "--template-driver=golang", name));
      Path refers = Files.writeString(folder.resolve("refers"), "pw={{secret \"plain\"}}");
      docker.ok("config", "create", "--template-driver=golang", "refers", refers.toString());

      create(docker, "hangs", "--secret hangs --replicas 3");
      create(
          docker,
          "web",
          "--replicas 2 --secret plain --secret once --secret template"
              + " --config source=refers,target=/run/secrets/refers");
      List<String> plain = awaitFiles(worker, "web", "plain", 2);
      assertThat(plain).doesNotHaveDuplicates().allMatch(value -> value.startsWith(VALUE));
      assertThat(awaitFiles(worker, "web", "once", 2)).doesNotHaveDuplicates();
      assertThat(awaitFiles(worker, "web", "template", 2)).containsOnly("for web");
      assertThat(awaitFiles(worker, "web", "refers", 2))
          .containsExactlyElementsOf(plain.stream().map(value -> "pw=" + value).toList());
      assertThat(swarm.daemon(0).skep("run", "web", "--", "cat", "/run/secrets/once").orThrow())
          .contains(VALUE);

      Stream.of("denied", "empty", "broken")
          .forEach(name -> create(docker, name, "--secret " + name));
      awaitError(docker, "hangs", "waiting for the leader to get its secrets");
      awaitError(docker, "hangs", "secret hangs: driver vault did not answer in 8 s");
      awaitError(docker, "denied", "secret denied: driver vault failed: the vault is sealed");
      awaitError(docker, "empty", "secret empty: driver vault sent no value");
      awaitError(docker, "broken", "the template of secret target broken cannot be expanded");
      assertThat(swarm.daemon(0).skep("why", "denied.1").orThrow()).contains("the vault is sealed");
      docker.ok("service", "rm", "hangs", "denied", "empty", "broken");

      docker.ok("plugin", "disable", "--force", "vault");
      create(docker, "late", "--secret plain");
      awaitError(docker, "late", "secret plain: driver vault is disabled on the leader");
      docker.ok("plugin", "enable", "vault");
      assertThat(awaitFiles(worker, "late", "plain", 1)).doesNotContainAnyElementsOf(plain);

      assertThat(awaitFiles(worker, "web", "plain", 2)).isEqualTo(plain);
      assertNothingIsStored(swarm, plain);
    }
  }

  @Test
  void runningTasksKeepTheirValuesWhoeverLeads() throws IOException {
    try (Swarm swarm = Swarm.start("led", 2, IMPATIENT)) {
      EngineHost first = swarm.host(0);
      install(first.docker());
      swarm.docker(0).ok("secret", "create", "-d", "vault", "plain");
      create(swarm.docker(0), "web", "--secret plain --constraint node.hostname==led0");
      List<String> before = awaitFiles(first, "web", "plain", 1);
      String task = swarm.docker(0).ok("service", "ps", "-q", "web");

      DockerCli next = swarm.docker(1);
      swarm.docker(0).ok("node", "promote", "led1");
      eventually(() -> assertThat(swarm.docker(0).ok("node", "ls")).contains("Reachable"));
      eventually(() -> assertThat(next.run("node", "demote", "led0").exit()).isZero());
      eventually(() -> assertThat(next.run("node", "ls").out()).containsPattern("led1 .*Leader"));
      swarm.daemon(0).kill9();
      swarm.daemon(0).restart();
      create(next, "late", "--secret plain --constraint node.hostname==led0");
      awaitError(next, "late", "secret plain: driver vault is not installed on the leader");
      install(swarm.host(1).docker());

      assertThat(awaitFiles(first, "late", "plain", 1)).isNotEqualTo(before);
      assertThat(awaitFiles(first, "web", "plain", 1)).isEqualTo(before);
      assertThat(next.ok("service", "ps", "-q", "web")).isEqualTo(task);
      assertNothingIsStored(swarm, before);
    }
  }

  @Test
  void stacksDeclareDriversAndComeBackAfterAReboot() throws IOException {
    try (Swarm swarm = Swarm.start("stacked", 1)) {
      EngineHost host = swarm.host(0);
      SkepDaemon skep = swarm.daemon(0);
      install(host.docker());
      String file = Files.writeString(folder.resolve("a.yaml"), STACK.formatted(1)).toString();
      skep.docker().ok("stack", "deploy", "--resolve-image=never", "-c", file, "shop");
      awaitFiles(host, "shop_app", "request", 1);
      skep.skep("deploy", "-c", file, "shop").orThrow();
      assertThat(skep.docker().lines("secret", "ls", "-q")).hasSize(1);

      Files.writeString(Path.of(file), STACK.formatted(2));
      skep.skep("deploy", "-c", file, "shop").orThrow();
      eventually(
          () ->
              assertThat(awaitFiles(host, "shop_app", "request", 1).getFirst())
                  .contains("\"SecretName\":\"shop_request\"", "io.skep.version-of"));

      skep.docker().ok("secret", "create", "-d", "vault", "plain");
      skep.docker().ok("secret", "rm", "plain");
      String removal =
          skep.skep("log", "--json", "--commands")
              .orThrow()
              .replaceFirst("(?s).*command:(\\S+) DELETE.*", "$1");
      skep.skep("undo", "--yes", removal).orThrow();
      skep.docker()
          .ok(
              "service",
              "create",
              "-d",
              "--no-resolve-image",
              "--name=slow",
              "--secret=plain",
              "--restart-delay=20s",
              "busybox",
              "sh",
              "-c",
              "until [ -e /end ]; do sleep 1; done");
      awaitFiles(host, "slow", "plain", 1);
      host.docker().run("exec", host.docker().ok("ps", "-q", "-f", "name=^slow"), "touch", "/end");
      eventually(() -> assertThat(states(skep.docker(), "slow")).contains("Ready"));
      List<String> tasks = skep.docker().lines("service", "ps", "-q", "slow");
      host.powerOff();
      host.powerOn();
      skep.restart();

      assertThat(awaitFiles(host, "slow", "plain", 1).getFirst()).startsWith(VALUE);
      assertThat(skep.docker().lines("service", "ps", "-q", "slow")).isEqualTo(tasks);
      assertThat(awaitFiles(host, "shop_app", "request", 1).getFirst()).contains("shop_request");
    }
  }

  /** The journal is encrypted, so its events are searched as the API shows them, too. */
  private static void assertNothingIsStored(Swarm swarm, List<String> values) throws IOException {
    List<String> forms = new ArrayList<>(List.of(VALUE, base64(VALUE).substring(0, 6)));
    values.forEach(value -> forms.add(base64(value)));
    String[] forbidden = forms.toArray(String[]::new);
    for (SkepDaemon daemon : swarm.daemons()) {
      if (daemon.docker().run("node", "ls").exit() == 0) {
        assertThat(daemon.skep("log", "--json", "--reveal", "--after", "0").orThrow())
            .contains("driver vault")
            .doesNotContain(forbidden);
      }
      assertThat(daemon.log()).isNotEmpty().doesNotContain(forbidden);
      var _ = daemon.stop();
      try (Stream<Path> files = Files.walk(daemon.dataFolder())) {
        List<Path> all = files.filter(Files::isRegularFile).toList();
        assertThat(all).isNotEmpty();
        for (Path file : all) {
          String bytes = Files.readString(file, ISO_8859_1);
          assertThat(forms).as("in %s", file).noneMatch(bytes::contains);
        }
      }
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(ISO_8859_1));
  }

  private void install(DockerCli engine) {
    engine.ok("plugin", "create", "vault", folder + "/p");
    engine.ok("plugin", "enable", "vault");
  }

  private static void create(DockerCli docker, String name, String options) {
    docker.ok(
        "service create -d --no-resolve-image --stop-grace-period 0s --name %s %s busybox sleep 9999"
            .formatted(name, options)
            .split(" "));
  }

  /** Returns a secret of each container of a service, once that many run on the host. */
  private static List<String> awaitFiles(EngineHost host, String service, String file, int count) {
    DockerCli engine = host.docker();
    return await()
        .until(() -> engine.lines("ps", "-q", "-f", "name=^" + service), all -> all.size() == count)
        .stream()
        .map(
            container -> engine.run("exec", container, "cat", "/run/secrets/" + file).out().strip())
        .toList();
  }

  private static String states(DockerCli docker, String service) {
    return docker.ok(
        "service", "ps", "--no-trunc", "--format", "{{.CurrentState}} {{.Error}}", service);
  }

  private static void awaitError(DockerCli docker, String service, String error) {
    eventually(() -> assertThat(states(docker, service)).contains(error));
  }
}
