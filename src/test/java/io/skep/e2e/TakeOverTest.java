package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A project that runs under Docker Compose moves to {@code skep deploy}, on a real engine. */
@EngineTest
final class TakeOverTest {
  /** The database notes each start and each graceful end in all of its four kinds of storage. */
  private static final String PROJECT =
      """
      services:
        db:
          image: database
          restart: always
          environment: {RELEASE: "%s"}
          command:
            - sh
            - -c
            - >-
              note() { echo $$1 | tee -a /named/log /bound/log /anonymous/log /image/log; };
              note open; trap 'note close; exit' TERM; sleep 600 & wait
          volumes: ["data:/named", "./data:/bound", /anonymous]
        web:
          image: busybox
          command: %s
          stop_signal: SIGKILL
          ports: ["8080:80"]
          volumes: [%s]
          depends_on: [db]
      volumes: {data: {}}
      """;

  private static final String SERVES = "httpd -f";

  private SkepDaemon daemon;
  private Path file;

  private Ran deploy(String... arguments) {
    List<String> all =
        new ArrayList<>(List.of("deploy", "-c", file.toString(), "--resolve-image=never"));
    all.addAll(List.of(arguments));
    return daemon.skep(Duration.ofMinutes(3), all.toArray(String[]::new));
  }

  private void assertNotes(String container, String... expected) {
    String notes = "for d in named bound anonymous image; do echo $(cat /$d/log); done";
    await()
        .untilAsserted(
            () ->
                assertThat(daemon.docker().run("exec", container, "sh", "-c", notes).out().lines())
                    .hasSize(4)
                    .containsOnly(String.join(" ", expected)));
  }

  private static String state(EngineHost host) {
    return host.docker()
        .ok("inspect", "-f", "{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}", "shop-db-1")
        .strip();
  }

  private static void composeUp(EngineHost host, Path file) {
    host.docker().ok("network", "prune", "-f"); // Other classes have stacks of the same name.
    String id = host.docker().ok("create", "busybox", "true").strip();
    host.docker().ok("commit", "--change", "VOLUME /image", id, "database");
    ProcessBuilder up =
        new ProcessBuilder(
            ComposeTools.directory().resolve("docker-compose").toString(),
            "-f",
            file.toString(),
            "up",
            "-d");
    up.environment().put("DOCKER_HOST", host.engineUri().toString());
    Ran.of(up).orThrow();
  }

  @Test
  void aProjectMovesInWithItsDataOrRunsOnAsBefore(EngineHost host) throws IOException {
    file = Files.createDirectories(host.folder().resolve("shop")).resolve("compose.yaml");
    Files.writeString(file, PROJECT.formatted(1, SERVES, ""));
    composeUp(host, file);
    try (SkepDaemon started = SkepDaemon.start(host)) {
      daemon = started;
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");

      Ran refused = deploy("shop");
      assertThat(refused.exit()).as("%s", refused).isEqualTo(1);
      assertThat(refused.out()).contains("shop-db-1", "shop-web-1", "--take-over");
      assertThat(deploy("--take-over", "other").out())
          .contains("Compose has the data in shop_data");

      Files.writeString(file, PROJECT.formatted(1, "nonsense", ""));
      Ran failed = deploy("--take-over", "shop");
      assertThat(failed.exit()).as("%s", failed).isEqualTo(3);
      assertThat(state(host)).isEqualTo("running always");
      assertNotes("shop-db-1", "open close open close open");

      Files.writeString(file, PROJECT.formatted(1, SERVES, "./new/pages:/pages"));
      assertThat(deploy("--take-over", "--detach", "shop").orThrow())
          .contains("stop   container shop-db-1");
      daemon.kill9();
      daemon.restart();
      assertThat(deploy("--take-over", "--wait", "shop").orThrow()).contains("needs no change");
      assertThat(state(host)).isEqualTo("exited unless-stopped");
      assertThat(file.resolveSibling("new/pages")).isDirectory();
      assertNotes("shop_db.1", "open close open close open close open");
      for (String object : List.of("shop", "shop-db-1")) {
        assertThat(daemon.skep("log", "--object", object).orThrow())
            .containsPattern("root .* started.*(?s:.*)container shop-db-1 on \\S+ is stopped");
      }
      assertThat(daemon.skep("log", "--object", "shop-db-1").orThrow())
          .doesNotContainPattern("container shop-web-1 on \\S+ is stopped");

      Files.writeString(file, PROJECT.formatted(2, SERVES, "./new/pages:/pages"));
      host.docker().ok("rm", "shop-db-1", "shop-web-1");
      deploy("shop").orThrow();
      assertNotes("shop_db.1", "open close open close open close open close open");
    }
  }

  /** The proxy's network and namespace have users in another project, and its tag has moved. */
  @Test
  @Tag("exhaustive")
  void otherProjectsStayConnected(EngineHost host) throws IOException {
    String server = "command: httpd -f -h /etc, stop_signal: SIGKILL, restart: always";
    String edge =
        """
        services: {proxy: {image: edge, %s, container_name: tunnel, networks: [front]}}
        networks: {front: {name: front%s}}
        """;
    Path blog = Files.createDirectories(host.folder().resolve("blog")).resolve("compose.yaml");
    Files.writeString(
        blog,
        """
        services:
          blog: {image: busybox, %s, networks: [front]}
          client: {image: busybox, command: sleep 999, init: true, network_mode: "container:tunnel"}
        networks: {front: {external: true}}
        """
            .formatted(server));
    file = Files.createDirectories(host.folder().resolve("edge")).resolve("compose.yaml");
    Files.writeString(file, edge.formatted(server, ""));
    host.docker().ok("tag", "busybox", "edge");
    composeUp(host, file);
    composeUp(host, blog);
    host.docker().ok("exec", "tunnel", "touch", "/etc/newer");
    host.docker().ok("commit", "tunnel", "edge");
    try (SkepDaemon started = SkepDaemon.start(host)) {
      daemon = started;
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      Ran refused = deploy("--take-over", "edge");
      assertThat(refused.exit()).as("%s", refused).isEqualTo(1);
      assertThat(refused.out())
          .containsPattern("network front: .*blog-blog-1.*external: true")
          .containsPattern("container tunnel: .*blog-client-1");

      Files.writeString(file, edge.formatted(server, ", external: true"));
      host.docker().ok("stop", "blog-client-1");
      assertThat(deploy("--take-over", "edge").orThrow())
          .contains("files outside of its volumes (/etc/newer)");
      daemon.docker().ok("exec", "edge_proxy.1", "wget", "-qO-", "blog/passwd");
      host.docker().ok("exec", "blog-blog-1", "wget", "-qO-", "proxy/passwd");
      assertThat(daemon.docker().ok("exec", "edge_proxy.1", "ls", "/etc")).doesNotContain("newer");

      file = blog;
      deploy("--take-over", "blog").orThrow();
      daemon.docker().ok("exec", "blog_client.1", "wget", "-qO-", "localhost/passwd");
    } finally {
      host.removeContainers();
    }
  }

  /** The first deployment leaves a volume that the engine has named, as release 0.3.0 did. */
  @Test
  void aServiceThatBeginsToKeepItsVolumesGoesOnWithThoseItHas(EngineHost host) throws IOException {
    String stack =
        """
        services:
          db:
            image: busybox
            command: [sh, -c, "echo %s >>/d/log; sleep 600"]
            stop_signal: SIGKILL
            volumes: [%s]
            deploy: {labels: {%s}}
        """;
    file = Files.createDirectories(host.folder().resolve("shop")).resolve("compose.yaml");
    try (SkepDaemon started = SkepDaemon.start(host)) {
      daemon = started;
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      String missing = "{type: bind, source: ./none, target: /d, bind: {create_host_path: false}}";
      Files.writeString(file, stack.formatted(0, missing, ""));
      host.docker().ok("network", "create", "--subnet", "10.55.0.0/16", "old");
      Files.writeString(
          file,
          "networks: {default: {ipam: {config: [{subnet: 10.55.1.0/24}]}}}",
          StandardOpenOption.APPEND);
      assertThat(deploy("shop").out()).contains("none is on no node", "10.55.1.0/24 is in use");

      Files.writeString(file, stack.formatted(1, "/d", "io.skep.volumes.anonymous: discard"));
      deploy("shop").orThrow();
      Files.writeString(file, stack.formatted(2, "/d", ""));
      assertThat(deploy("shop").orThrow()).contains("keeps the anonymous volume at /d");
      assertThat(daemon.docker().lines("exec", "shop_db.1", "cat", "/d/log"))
          .containsExactly("1", "2");
    }
  }
}
