package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.ServedImages;
import io.skep.testbed.SkepDaemon;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Old images leave an engine whose data directory is a file system of 200 MiB. */
@EngineTest
@Tag("exhaustive")
final class ImageCleanupTest {

  private EngineHost host;
  private ServedImages registry;
  private DockerCli docker;
  private final Map<String, String> ids = new LinkedHashMap<>();

  @BeforeEach
  void start() throws IOException {
    host = EngineHost.start("small", null, "docker", 200);
    registry = new ServedImages(host);
  }

  @AfterEach
  void end() throws IOException {
    if (registry != null) {
      registry.close();
    }
    if (host != null) {
      host.close();
    }
  }

  @Test
  void soItIsWithTheStoreOfContainerd() throws IOException {
    Assumptions.assumeTrue(
        host.docker().ok("version", "-f", "{{.Server.APIVersion}}").compareTo("1.50") >= 0,
        "needs API 1.50");
    host.stopEngine();
    host.startEngine(List.of("--feature", "containerd-snapshotter"));
    fillAfterReleases();
  }

  @Test
  void onlyOldImagesOfSkepLeaveTheOldestFirst() throws IOException {
    fillAfterReleases();
  }

  private void fillAfterReleases() throws IOException {
    Path config = Files.writeString(host.folder().resolve("skep.conf"), "");
    try (SkepDaemon daemon = SkepDaemon.start(host, "--config", config.toString())) {
      docker = daemon.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1", "--task-history-limit", "0");
      releases();
      Files.writeString(
          config,
          "skep.image-cleanup { enabled = on, interval = 1s, keep = 2 }",
          StandardOpenOption.APPEND);
      daemon.kill9();
      daemon.restart();
      String saved = host.folder() + "/saved.tar";
      docker.ok("save", "-o", saved, registry.name("loaded"));
      docker.ok("load", "-i", saved);

      fillTo(87);
      await()
          .untilAsserted(
              () ->
                  assertThat(daemon.skep("log", "--object", registry.name("oldest")).orThrow())
                      .contains("removed", "% full"));
      assertThat(gone()).containsExactly("oldest");

      fillTo(97);
      await()
          .untilAsserted(
              () -> assertThat(docker.run("info").err()).contains("no image may be removed"));
      assertThat(gone()).containsExactly("oldest", "twice", "moved");
      assertThat(daemon.skep("health").out())
          .contains("used by containers: 1, needed by services: 2");

      docker.ok("service", "update", "-d", "--replicas", "1", "web");
      deploy("twice");
      Files.delete(disk().resolve("fill87"));
      await().untilAsserted(() -> assertThat(docker.run("info").err()).doesNotContain("% full"));
    }
  }

  /** Each image is named for what happens to it. In the end, the service has no task. */
  private void releases() throws IOException {
    for (String tag :
        List.of("before", "tagged", "retagged", "loaded", "held", "moved", "previous")) {
      registry.push(1, tag);
    }
    registry.push(30, "oldest");
    registry.push(1, "twice", "alias");
    docker.ok("pull", registry.name("before"));
    docker.ok(
        "service",
        "create",
        "-d",
        "--name",
        "web",
        "--update-monitor",
        "1ms",
        "--restart-delay",
        "0s",
        registry.name("before"));
    List.of("before", "tagged", "held", "oldest").forEach(this::deploy);
    List.of("retagged", "loaded", "twice", "alias", "moved")
        .forEach(tag -> deploy(tag, "--no-resolve-image"));
    ids.remove("alias");
    String moved = ids.get("moved");
    deploy("previous");
    registry.push(1, "moved");
    deploy("moved", "--no-resolve-image");
    ids.put("present", ids.put("moved", moved));
    docker.ok("service", "scale", "-d", "web=0");
    await().until(() -> docker.ok("ps", "-aq").isEmpty());
    docker.ok("tag", ids.get("tagged"), "mine");
    docker.ok("tag", ids.get("retagged"), registry.name("retagged"));
    docker.ok("create", ids.get("held"));
  }

  private void deploy(String tag, String... options) {
    docker.ok(
        "service update -d %s --container-label-add tag=%s --image %s web"
            .formatted(String.join(" ", options), tag, registry.name(tag))
            .split(" +"));
    String container =
        await().until(() -> docker.ok("ps", "-q", "-f", "label=tag=" + tag), id -> !id.isEmpty());
    ids.put(tag, docker.ok("inspect", "-f", "{{.Image}}", container));
  }

  private List<String> gone() {
    List<String> there = docker.lines("images", "-aq", "--no-trunc");
    return ids.keySet().stream().filter(tag -> !there.contains(ids.get(tag))).toList();
  }

  private Path disk() {
    return Path.of(host.root() + host.folder().toString(), "docker");
  }

  private void fillTo(int percent) {
    File disk = disk().toFile();
    long bytes = disk.getUsableSpace() - disk.getTotalSpace() * (100 - percent) / 100;
    Ran.of(List.of("fallocate", "-l", Long.toString(bytes), disk + "/fill" + percent)).orThrow();
  }
}
