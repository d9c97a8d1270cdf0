package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The containers of a project go through the same life under Docker Compose and under Skep. */
@EngineTest
@Tag("exhaustive")
final class ComposeLifeTest {
  /**
   * Each container counts its starts in a file outside of any volume, and answers with the peer.
   */
  private static final String PROJECT =
      """
      x-server: &server
        image: busybox
        init: true
        restart: always
        command:
          - sh
          - -c
          - >-
            echo >>/starts; echo start $$(wc -l </starts); mkdir -p /www/cgi-bin;
            printf '#!/bin/sh\\necho; echo $$REMOTE_ADDR' >/www/cgi-bin/peer; chmod +x /www/cgi-bin/peer;
            httpd -h /www -p $${BIND:-80} && { [ -z "$$SELF" ] || nslookup -type=a $$SELF | grep -q ^Name; } || exit 2;
            until rm /crash 2>/dev/null; do sleep 0.2; done; exit 1
      services:
        app:
          <<: *server
          environment: {RELEASE: "NUMBER", SELF: app}
          ports: ["8080:80"]
          networks: [default, back]
          secrets: [key]
          volumes: ["data:/data"]
          healthcheck: {test: "wget -qO- app/cgi-bin/peer && test ! -e /slow", interval: 1s, start_period: 1h}
        pair: {<<: *server, scale: 2}
        host: {<<: *server, network_mode: host, environment: {BIND: "8081"}}
      networks: {back: {internal: true}}
      volumes: {data: {}}
      secrets: {key: {file: key.txt}}
      """;

  private final Map<String, Integer> starts =
      new TreeMap<>(Map.of("app 1", 1, "pair 1", 1, "pair 2", 1, "host 1", 1));
  private EngineHost host;
  private SkepDaemon daemon;
  private Path file;

  @ParameterizedTest
  @ValueSource(strings = {"compose", "skep"})
  void aContainerKeepsItsFilesUntilItsSettingsChange(String side) throws IOException {
    try (EngineHost machine = EngineHost.start("life");
        SkepDaemon skep = side.equals("skep") ? SkepDaemon.start(machine) : null) {
      host = machine;
      daemon = skep;
      file = Files.createDirectories(host.folder().resolve("shop")).resolve("compose.yaml");
      Files.writeString(file.resolveSibling("key.txt"), "sesame");
      if (daemon != null) {
        daemon
            .docker()
            .ok("swarm", "init", "--advertise-addr", "127.0.0.1", "--task-history-limit=1");
      }
      // While the engine has this namesake, the stack's network has another name there.
      if (daemon != null) {
        host.docker().ok("network", "create", "shop_default");
      }
      up(1);
      check("up");
      if (daemon != null) {
        host.docker().ok("network", "rm", "shop_default");
      }
      String address = exec("pair 1", "nslookup -type=a app | sed -n 's/^Address: //p' | tail -1");
      assertThat(host.docker().ok("volume", "ls", "-qf", "label=com.docker.compose.volume=data"))
          .isEqualTo("shop_data");

      Path followed = host.folder().resolve("followed");
      if (daemon != null) {
        // It ends with the daemon.
        daemon
            .docker()
            .prepare("service", "logs", "-f", "--raw", "shop_app")
            .redirectOutput(followed.toFile())
            .start();
      }
      for (String slot : List.of("app 1", "app 1", "pair 2", "host 1")) {
        exec(slot, "touch /crash");
        starts.merge(slot, 1, Integer::sum);
        check("a crash of " + slot);
      }
      if (daemon != null) {
        assertThat(daemon.docker().lines("service", "logs", "--raw", "shop_app"))
            .containsExactlyInAnyOrder("start 1", "start 2", "start 3");
        await()
            .untilAsserted(
                () ->
                    assertThat(Files.readAllLines(followed))
                        .containsExactly("start 1", "start 2", "start 3"));
        String newest = daemon.docker().lines("service", "ps", "-q", "shop_app").getFirst();
        assertThat(daemon.docker().ok("service", "logs", "--raw", newest)).endsWith("start 3");
      }

      // The container is restarted while its health check has no result yet.
      exec("app 1", "touch /slow /crash");
      starts.merge("app 1", 1, Integer::sum);
      check("a crash before a slow start");
      host.docker().ok("restart", container("app 1"));
      exec("app 1", "rm /slow");
      starts.merge("app 1", 1, Integer::sum);
      check("docker restart");
      if (daemon != null) {
        await()
            .untilAsserted(
                () -> assertThat(Files.readAllLines(followed)).hasSize(5).endsWith("start 5"));
      }

      String stopped = container("pair 2");
      host.docker().ok("stop", stopped);
      exec("host 1", "touch /crash");
      starts.merge("host 1", 1, Integer::sum);
      awaitStarts("host 1");
      assertThat(host.docker().ok("inspect", "-f", "{{.State.Status}}", stopped))
          .isEqualTo("exited");
      host.docker().ok("start", stopped);
      starts.merge("pair 2", 1, Integer::sum);
      check("docker stop and start");

      host.docker().ok("stop", container("app 1"));
      if (daemon != null) {
        await()
            .untilAsserted(
                () ->
                    assertThat(exec("pair 1", "timeout 5 wget -qO- app 2>&1; true"))
                        .contains("refused"));
        await()
            .untilAsserted(
                () -> assertThat(daemon.skep("why", "shop_app").out()).contains("docker start"));
      }
      up(1);
      starts.merge("app 1", 1, Integer::sum);
      check("up with a stopped container");

      for (String verb : List.of("stop", "start", "restart")) {
        if (daemon == null) {
          compose(verb);
        } else {
          daemon.skep(verb, "shop").orThrow();
        }
        if (!verb.equals("stop")) {
          starts.replaceAll((_, count) -> count + 1);
          check(verb);
        } else if (daemon != null) {
          // The start then creates the network again, under its usual name.
          await().until(() -> !host.docker().ok("network", "ls").contains("shop_default"));
        }
      }

      up(1);
      check("up without a change");
      up(2);
      starts.put("app 1", 1);
      check("up with a change");
      assertThat(exec("pair 1", "wget -qO- " + address + "/cgi-bin/peer")).isNotEmpty();

      host.stopEngine();
      host.startEngine(List.of("--log-opt=max-size=1m", "--default-ipc-mode=shareable"));
      starts.replaceAll((_, count) -> count + 1);
      check("a restart of the engine with other defaults");

      exec("host 1", "sync");
      host.powerOff();
      host.powerOn();
      if (daemon != null) {
        daemon.restart();
      }
      starts.replaceAll((_, count) -> count + 1);
      check("a reboot");
      assertThat(host.docker().lines("network", "ls", "--format={{.Name}}"))
          .contains("shop_default");
    }
  }

  @Test
  void theHistorySaysWhyARestartHasANewContainer() throws IOException {
    try (EngineHost machine = EngineHost.start("life");
        SkepDaemon skep = SkepDaemon.start(machine)) {
      host = machine;
      file = Files.createDirectories(host.folder().resolve("shop")).resolve("compose.yaml");
      Files.writeString(
          file,
          """
          x-sleeper: &sleeper {image: busybox, init: true, restart: always, command: sleep 999}
          services:
            vpn: *sleeper
            client: {<<: *sleeper, network_mode: "service:vpn"}
          """);
      skep.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      skep.skep("deploy", "-c", file.toString(), "--resolve-image=never", "shop").orThrow();
      exec("client 1", "echo 1 >/row");

      String vpn = container("vpn 1");
      skep.skep("stop", "shop").orThrow();
      host.docker().ok("rm", vpn);
      skep.skep("start", "shop").orThrow();

      Pattern kept = Pattern.compile("shared namespace changed; .* stay in ([\\w.]+)");
      String history = skep.skep("log").orThrow();
      assertThat(history).contains("in a new container, as the previous one was removed");
      String previous = kept.matcher(history).results().findFirst().orElseThrow().group(1);
      skep.docker().ok("cp", previous + ":/row", file.getParent().toString());
      assertThat(file.resolveSibling("row")).hasContent("1");
    }
  }

  private void up(int release) throws IOException {
    Files.writeString(file, PROJECT.replace("NUMBER", Integer.toString(release)));
    if (daemon == null) {
      compose("up", "-d", "--wait");
    } else {
      daemon.skep("deploy", "-c", file.toString(), "--resolve-image=never", "shop").orThrow();
    }
  }

  private void compose(String... arguments) {
    List<String> command =
        new ArrayList<>(List.of(ComposeTools.directory() + "/docker-compose", "-f", "" + file));
    command.addAll(List.of(arguments));
    ProcessBuilder prepared = new ProcessBuilder(command);
    prepared.environment().put("DOCKER_HOST", host.engineUri().toString());
    Ran.of(prepared).orThrow();
  }

  /** Checks the files of all containers, and that names lead to the addresses that peers see. */
  private void check(String step) {
    starts.keySet().forEach(this::awaitStarts);
    if (daemon != null) {
      // Traffic would correct a wrong entry, but only after seconds without an answer.
      String wrong = "grep '^10\\.0\\..* 0x2 ' /proc/net/arp | grep -v ' 02:42:'; true";
      await("the MAC addresses that a peer knows after " + step)
          .untilAsserted(() -> assertThat(exec("pair 1", wrong)).isEmpty());
    }
    String lookUp = "nslookup -type=a %s | sed -n '/^Name/,$s/^Address: //p' | sort";
    await("after " + step)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertThat(exec("app 1", "cat /run/secrets/key")).isEqualTo("sesame");
              List<String> pair = new ArrayList<>();
              for (int slot = 1; slot <= 2; slot++) {
                pair.add(exec("app 1", lookUp.formatted("shop-pair-" + slot)));
                assertThat(exec("pair " + slot, "wget -qO- shop-pair-1/cgi-bin/peer"))
                    .contains(pair.getLast() + "]");
              }
              assertThat(exec("pair 1", lookUp.formatted("pair")).lines())
                  .containsExactlyInAnyOrderElementsOf(pair);
              assertThat(exec("app 1", "wget -qO- pair/cgi-bin/peer"))
                  .contains(exec("pair 1", lookUp.formatted("app")) + "]");
            });
  }

  private void awaitStarts(String slot) {
    await(slot + " has started " + starts.get(slot) + " times")
        .ignoreExceptions()
        .untilAsserted(
            () -> assertThat(exec(slot, "wc -l </starts")).isEqualTo("" + starts.get(slot)));
  }

  private String exec(String slot, String script) {
    return host.docker().ok("exec", container(slot), "sh", "-c", script).strip();
  }

  /** Finds a running container as other programs do, by the labels of Compose. */
  private String container(String slot) {
    String label = "--filter=label=com.docker.compose.";
    String[] parts = slot.split(" ", 2);
    DockerCli docker = host.docker();
    return docker.ok(
        "ps",
        "-q",
        label + "project=shop",
        label + "service=" + parts[0],
        label + "container-number=" + parts[1]);
  }
}
