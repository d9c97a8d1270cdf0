package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.UrlText;
import io.skep.testbed.Advice;
import io.skep.testbed.ComposeTools;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What users of Docker Compose type keeps working, or names its replacement, after a take-over.
 * {@code -Dskep.test.compose=PROGRAM} tries another version of Compose.
 */
@EngineTest
final class ComposeHabitsTest {
  private static final String PROJECT =
      """
      services:
        db:
          image: busybox
          container_name: inn-database
          command: [sh, -c, "echo db on $$(hostname); echo rooms >/d/index.html; exec httpd -f -h /d"]
          healthcheck: {test: "true", interval: 1s}
          stop_signal: SIGKILL
          volumes: ["data:/d"]
        web:
          image: busybox
          command: [sh, -c, "echo web on $$(hostname); exec httpd -f"]
          stop_signal: SIGKILL
          ports: ["127.0.0.1:8081:80"]
          depends_on: [db]
        tool:
          image: busybox
          profiles: [tools]
          command: wget -qO- http://db/
      volumes: {data: {}}
      """;

  private EngineHost host;
  private SkepDaemon daemon;
  private DockerCli docker;
  private Path file;
  private String oldDatabase;

  @BeforeEach
  void takeOver(EngineHost given) throws IOException {
    host = given;
    file = Files.createDirectories(host.folder().resolve("inn")).resolve("compose.yaml");
    Files.writeString(file, PROJECT);
    Ran.of(compose(host.engineUri(), "up -d")).orThrow();
    oldDatabase = host.docker().ok("ps", "-qf", "name=inn-database");
    daemon = SkepDaemon.start(host);
    docker = daemon.docker();
    docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
    deploy("--take-over");
  }

  @AfterEach
  void leave() {
    docker.run("swarm", "leave", "--force");
    daemon.close();
    Ran.of(compose(host.engineUri(), "down -v"));
  }

  private void deploy(String option) {
    daemon
        .skep(
            Duration.ofMinutes(3),
            "deploy",
            "-c",
            file.toString(),
            "--resolve-image=never",
            option,
            "inn")
        .orThrow();
  }

  private ProcessBuilder compose(URI socket, String words) {
    ProcessBuilder compose =
        new ProcessBuilder(
            System.getProperty(
                "skep.test.compose",
                ComposeTools.directory().resolve("docker-compose").toString()));
    compose.command().addAll(List.of(words.split(" ")));
    compose.environment().put("DOCKER_HOST", socket.toString());
    return compose.directory(file.getParent().toFile());
  }

  private Ran compose(String words) {
    return Ran.of(compose(daemon.uri(), words));
  }

  private String docker(String words) {
    return docker.ok(words.split(" "));
  }

  private String task(String service) {
    return host.docker().ok("ps", "-qf", "name=inn_" + service);
  }

  /** All that the engine has, with the states of the containers. */
  private List<String> everything() {
    return List.of(
        host.docker().ok("ps", "-a", "--format", "{{.ID}} {{.Names}} {{.State}}"),
        host.docker().ok("network", "ls", "-q"),
        host.docker().ok("volume", "ls", "-q"),
        host.docker().ok("image", "ls", "-q"));
  }

  private String refused(String words, String remedy) {
    List<String> before = everything();
    Ran ran = compose(words);
    assertThat(ran.exit()).as("%s: %s", words, ran).isNotZero();
    assertThat(ran.err()).as(words).contains("inn is a stack", remedy);
    assertThat(everything()).as(words).isEqualTo(before);
    return ran.err();
  }

  @Test
  void aNameThatTwoStacksHaveMeansNeither() throws IOException {
    Path other = Files.createDirectories(host.folder().resolve("test")).resolve("compose.yaml");
    Files.writeString(
        other,
        "services: {db: {image: busybox, container_name: inn-database, command: sleep 999, init: true}}");
    daemon.skep("deploy", "-c", other.toString(), "--resolve-image=never", "test").orThrow();
    for (String command : List.of("exec inn-database true", "stop inn-database")) {
      assertThat(docker.run(command.split(" ")).err()).contains("several services have it");
    }
    assertThat(docker("exec inn_db.1 cat /d/index.html")).isEqualTo("rooms");
  }

  @Test
  void theContainerOfAStoppedServiceIsNotStartedByItself() {
    daemon.skep("stop", "inn").orThrow();
    assertThat(docker.run("start", "inn-database").err()).contains("skep start inn_db");
    daemon.skep("start", "inn_db").orThrow();
    assertThat(docker("exec inn-database cat /d/index.html")).isEqualTo("rooms");
  }

  @Test
  void theOldNamesMeanTheTasks() {
    String db = task("db");
    assertThat(docker("exec inn-database hostname")).isEqualTo(db);
    assertThat(docker("run --rm --network inn_default busybox wget -qO- http://db/"))
        .isEqualTo("rooms");
    assertThat(docker("logs inn-web-1")).isEqualTo("web on " + task("web"));
    assertThat(docker("ps -q --filter name=^/inn-database$")).isEqualTo(db);
    assertThat(docker("run --rm --volumes-from inn-database:ro busybox cat /d/index.html"))
        .isEqualTo("rooms");
    assertThat(
            docker(
                "run --rm --network container:inn_db.1 --pid container:inn-database busybox"
                    + " wget -qO- 127.0.0.1"))
        .isEqualTo("rooms");
    docker("update --cpu-shares 512 inn-database");
    String events = "events --since 1 --until 0s -f container=inn-database -f event=update";
    await().untilAsserted(() -> assertThat(docker(events)).contains(db));
    assertThat(
            docker(
                "run --rm --network inn_default --link inn-database:store busybox wget -qO- store"))
        .isEqualTo("rooms");
    docker("network connect bridge inn-database");
    assertThat(docker("run --rm --link inn-database busybox wget -qO- inn-database"))
        .isEqualTo("rooms");
    docker("network disconnect bridge inn-database");
    docker("network create side");
    docker("network connect side inn-database");
    assertThat(docker("inspect -f {{.HostConfig.CpuShares}},{{.NetworkSettings.Networks}} " + db))
        .contains("512,", "side");
    docker("network disconnect side inn_db.1");
    docker("network rm side");
    docker("commit inn-web-1 inn-copy");
    assertThat(docker("inspect -f {{.Config.Cmd}} inn-copy")).contains("web on");
    assertThat(daemon.skep("why", "inn-database").orThrow()).contains("inn_db.1");

    SocketClient.create(daemon, host, "backup", SocketClient.MOUNT)
        .soonSays("docker pause inn-database; docker unpause inn_db.1 && echo dumped", "dumped");

    for (String verb : List.of("start", "restart")) {
      assertThat(docker.run(verb, oldDatabase).err()).contains("skep restart inn_db");
    }
    docker("rm inn-database");
    assertThat(host.docker().run("inspect", oldDatabase).exit()).isNotZero();
    assertThat(task("db")).isEqualTo(db);

    String plain = docker("create --name inn-database busybox true");
    assertThat(docker("inspect -f {{.Id}} inn-database")).isEqualTo(plain);
    docker("rm inn-database");

    String web = task("web");
    docker("stop inn-web-1");
    assertThat(task("web")).isEmpty();
    docker("start inn_web.1");
    assertThat(task("web")).isEqualTo(web);
    await()
        .untilAsserted(
            () ->
                assertThat(daemon.skep("log", "--service", "inn_web").orThrow())
                    .containsPattern("root .*inn_web\\.1.* stop"));
  }

  @Test
  void composeShowsTheStackAndCannotChangeIt() throws IOException {
    String db = task("db");
    await()
        .untilAsserted(
            () ->
                assertThat(
                        compose("ps -a --format {{.Name}},{{.Service}},{{.State}},{{.Health}}")
                            .orThrow()
                            .lines())
                    .containsExactly("inn-database,db,running,healthy", "inn-web-1,web,running,"));
    assertThat(compose("port web 80").orThrow()).contains("127.0.0.1:8081");
    assertThat(compose("exec -T db hostname").orThrow()).contains(db);
    assertThat(compose("logs").orThrow())
        .containsPattern("inn-database +\\| db on " + db)
        .containsPattern("web-1 +\\| web on " + task("web"))
        .doesNotContain(oldDatabase);
    assertThat(compose("top db").orThrow()).contains("httpd");
    assertThat(compose("images").orThrow().lines()).hasSize(3);
    assertThat(compose("stats --no-stream").orThrow()).contains(db);
    assertThat(compose("ls").orThrow()).containsPattern("inn +running\\(2\\)");
    compose("cp db:/d/index.html copy").orThrow();
    assertThat(file.resolveSibling("copy")).hasContent("rooms");
    assertThat(compose("run --rm -T tool").orThrow()).contains("rooms");

    refused("up -d", "skep deploy inn");
    refused("scale web=2", "skep deploy inn");
    refused("restart db", "skep restart inn");
    for (String words : List.of("stop", "kill", "pause", "rm -fs")) {
      refused(words, "skep stop inn");
    }
    refused("kill -s HUP web", "docker kill");
    String ofProject = UrlText.encode("{\"label\":[\"com.docker.compose.project=inn\"]}");
    for (String path : List.of("/networks/inn_default", "/containers/json?filters=" + ofProject)) {
      List<String> asCompose1 =
          List.of(
              "curl",
              "-sA",
              "docker-compose/1.29.2",
              "--unix-socket",
              daemon.uri().getPath(),
              "http://localhost" + path);
      assertThat(Ran.of(asCompose1).orThrow()).contains("Compose 1 cannot show it");
    }
    refused("run --rm -T web true", "--no-deps");
    assertThat(compose("run --rm -T --no-deps web wget -qO- db").orThrow()).contains("rooms");

    String advice = Advice.command(refused("down -v", "docker stack rm inn"), "docker -H");
    Path plugins = Files.createDirectories(host.folder().resolve("client/cli-plugins"));
    Files.createSymbolicLink(
        plugins.resolve("docker-compose"), ComposeTools.directory().resolve("docker-compose"));
    ProcessBuilder asPlugin = compose(daemon.uri(), "");
    asPlugin.environment().put("DOCKER_CONFIG", plugins.getParent().toString());
    Ran.of(asPlugin.command(advice.split(" "))).orThrow();
    assertThat(host.docker().run("inspect", oldDatabase).exit()).isNotZero();
    assertThat(Ran.of(asPlugin.command("docker", "compose", "ps", "-q", "db")).orThrow())
        .startsWith(db);
    assertThat(compose("run --rm -T tool").orThrow()).contains("rooms");

    docker("service scale -d inn_db=0 inn_web=0");
    await().until(() -> host.docker().ok("ps", "-aqf", "name=inn_").isEmpty());
    await().until(() -> !host.docker().ok("network", "ls").contains("inn_default"));
    assertThat(refused("down -v --rmi all", "docker stack rm inn")).doesNotContain("docker -H");
    refused("down -v", "docker stack rm inn");
    refused("up -d", "skep deploy inn");
  }

  @Test
  void otherProjectsAndARemovedStackAreComposesOwn() throws IOException {
    Files.writeString(
        file.resolveSibling("guest.yaml"),
        """
        name: guest
        services:
          app: {image: busybox, command: sleep 999, stop_signal: SIGKILL, volumes: ["own:/o"]}
        volumes: {own: {}}
        networks: {default: {name: hall, external: true}}
        """);
    docker("network create -d overlay --attachable --label com.docker.stack.namespace=inn hall");
    for (String words : List.of("up -d", "restart", "exec -T app true", "down -v")) {
      compose("-f guest.yaml " + words).orThrow();
    }
    assertThat(everything().toString()).doesNotContain("guest");

    daemon.skep("upgrade", "defaults", "--of=0.4.0", "--yes").orThrow();
    assertThat(compose("ps -aq db").orThrow()).startsWith(oldDatabase);
    assertThat(compose("restart db").err()).contains("skep restart inn_db");
    daemon.skep("upgrade", "defaults", "--yes").orThrow();

    docker.ok(Advice.arguments(refused("down", "docker stack rm"), "docker stack rm"));
    await().until(() -> host.docker().ok("ps", "-aqf", "name=inn_").isEmpty());
    compose("up -d").orThrow();
    assertThat(compose("ps -q db").orThrow()).startsWith(oldDatabase);
  }
}
