package io.skep.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.PrivateRegistry;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Images that are built on the one host of a swarm, and tags that a real registry lacks. */
@EngineTest
@Tag("exhaustive")
final class BuiltImageTest {
  private static final String QUICK =
      "update_config: {monitor: 1ms}, rollback_config: {monitor: 1ms}";

  private record Shop(EngineHost host, SkepDaemon daemon) {
    void build(String version) {
      DockerCli engine = host.docker();
      engine.ok(
          "run",
          "--name=step",
          "--network=none",
          "--stop-signal=KILL",
          "busybox",
          "sh",
          "-c",
          "echo " + version + " >/v");
      engine.ok("commit", "-c", "CMD [\"sleep\", \"999\"]", "step", "shop");
      engine.ok("rm", "step");
    }

    ProcessBuilder deploying(String stack, String image, String... options) throws IOException {
      String file = "services: {web: {image: '%s', deploy: {%s}}}".formatted(image, QUICK);
      Path path = Files.writeString(host.folder().resolve("stack.yaml"), file);
      ProcessBuilder command = daemon.prepareSkep("deploy", "-c", path.toString(), stack);
      command.command().addAll(List.of(options));
      return command;
    }

    Ran deploy(String image) throws IOException {
      return Ran.of(deploying("shop", image));
    }

    String container() {
      return host.docker().ok("ps", "-q", "-f", "name=shop_web");
    }

    String version() {
      return host.docker().ok("exec", container(), "cat", "/v");
    }
  }

  @Test
  void aRebuildIsDeployedAndAnImageThatNobodyHasStopsNothing(EngineHost host) throws IOException {
    try (PrivateRegistry registry = new PrivateRegistry(host, "right");
        SkepDaemon daemon = SkepDaemon.start(host)) {
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      Shop shop = new Shop(host, daemon);
      rebuilds(shop);
      refusals(shop, registry);
      teams(shop);
    }
  }

  /** The second deployment said "needs no change", and the old code kept running. */
  private static void rebuilds(Shop shop) throws IOException {
    shop.build("one");
    assertThat(shop.deploy("shop").orThrow())
        .contains("image shop:latest\n")
        .doesNotContain("@sha256:", "reach their nodes");
    assertThat(shop.deploy("shop").orThrow()).contains("needs no change");
    shop.build("two");
    assertThat(shop.deploy("shop").orThrow())
        .containsPattern("image shop:latest-skep-\\w+ -> shop:latest-skep-");
    assertThat(shop.version()).isEqualTo("two");

    shop.host().docker().ok("container", "prune", "-f");
    shop.host().docker().ok("image", "prune", "-f");
    shop.daemon().skep("undo", "--yes", "--stack", "shop").orThrow();
    assertThat(shop.version()).isEqualTo("one");
  }

  /** The running task was stopped, although the registry had just said that it lacks the tag. */
  private static void refusals(Shop shop, PrivateRegistry registry) throws IOException {
    String pushed = registry.push("web:1");
    String container = shop.container();
    assertThat(refusal(shop.deploy(pushed))).contains("wants a login", "--with-registry-auth");
    for (String password : List.of("wrong", "right")) {
      ProcessBuilder command =
          shop.deploying("shop", PrivateRegistry.ADDRESS + "/web:9", "--with-registry-auth");
      command.environment().put("DOCKER_CONFIG", registry.loggedIn(password).toString());
      assertThat(refusal(Ran.of(command)))
          .contains(password.equals("right") ? "manifest unknown" : "refuses the login");
    }
    assertThat(shop.container()).isEqualTo(container);
  }

  private static void teams(Shop shop) throws IOException {
    SkepDaemon daemon = shop.daemon();
    String pinned = daemon.docker().ok("service", "ls", "--format", "{{.Image}}");
    String reference =
        daemon
            .docker()
            .ok(
                "service",
                "inspect",
                "-f",
                "{{.Spec.TaskTemplate.ContainerSpec.Image}}",
                "shop_web");
    assertThat(reference).startsWith(pinned + "@sha256:");
    daemon.skep("access", "enable").orThrow();
    daemon
        .skep(
            "access",
            "role",
            "b",
            "*:service,network:com.docker.stack.namespace=b",
            "use:image:name=b-*")
        .orThrow();
    daemon.skep("access", "grant", "bob", "b").orThrow();
    String token =
        daemon.skep("access", "token", "bob").orThrow().lines().findFirst().orElseThrow();

    assertThat(refusal(as(token, shop.deploying("b", reference)))).contains("lacks use:image");
    assertThat(as(token, shop.deploying("b", "b-" + reference)).out())
        .contains("no node has the image b-" + pinned);
    assertThat(as(token, shop.deploying("b", "shop", "--dry-run")).orThrow())
        .doesNotContain("pinned by its ID");
    shop.host().docker().ok("tag", "shop", "b-shop");
    assertThat(as(token, shop.deploying("b", "b-shop")).orThrow())
        .contains("image b-shop:latest\n", "pinned by its ID");
  }

  private static Ran as(String token, ProcessBuilder command) {
    command.environment().put("SKEP_TOKEN", token);
    return Ran.of(command);
  }

  private static String refusal(Ran ran) {
    assertThat(ran.exit()).as(ran.toString()).isEqualTo(1);
    return ran.out() + ran.err();
  }
}
