package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.PrivateRegistry;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Logins for a real registry, whose password changes. */
@EngineTest
final class RegistryLoginTest {

  private static String service(String name, String image) {
    return "%s: {image: '%s', deploy: {update_config: {monitor: 1s}}}".formatted(name, image);
  }

  /** A user with a Docker configuration of his own. */
  private record Client(SkepDaemon daemon, Path config) {
    Ran run(ProcessBuilder command) {
      command.environment().put("DOCKER_CONFIG", config.toString());
      return Ran.of(command);
    }

    Ran docker(String... arguments) {
      return run(daemon.docker().prepare(arguments));
    }

    Ran deploy(String services, String... options) throws IOException {
      Path file = Files.writeString(config.resolve("stack.yaml"), "services: {" + services + "}");
      ProcessBuilder command = daemon.prepareSkep("deploy", "-c", file.toString(), "shop");
      command.command().addAll(List.of(options));
      return run(command);
    }
  }

  private static String image(SkepDaemon daemon, String service) {
    return daemon
        .docker()
        .ok("service", "ps", "-f", "desired-state=running", "--format", "{{.Image}}", service);
  }

  @Test
  void aLoginThatWorksIsNeverReplacedByOneThatDoesNot(EngineHost host) throws IOException {
    try (PrivateRegistry registry = new PrivateRegistry(host, "first");
        SkepDaemon daemon = SkepDaemon.start(host)) {
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      String one = registry.push("web:1");
      String two = registry.push("web:2");
      String three = registry.push("web:3");
      String job = registry.push("job:1");
      Client early = new Client(daemon, registry.loggedIn("first"));
      Client late = new Client(daemon, registry.loggedIn("second"));
      Client nobody = new Client(daemon, Files.createTempDirectory(host.folder(), "nobody"));
      early
          .deploy(service("web", one) + "," + service("job", job), "--with-registry-auth")
          .orThrow();
      registry.changePassword("second");
      late.deploy(service("web", two), "--with-registry-auth", "--prune").orThrow();

      registry.cleanHost();
      daemon.skep("undo", "--yes", "--stack", "shop").orThrow();
      assertThat(image(daemon, "shop_web")).startsWith(one);
      assertThat(image(daemon, "shop_job")).startsWith(job);

      Ran expired =
          early.docker(
              "service", "update", "-q", "--with-registry-auth", "--image", three, "shop_web");
      assertThat(expired.orThrow() + expired.err()).contains("so the stored login stays");
      assertThat(image(daemon, "shop_web")).startsWith(three);

      registry.cleanHost();
      nobody
          .docker("service", "update", "-q", "--with-registry-auth", "--image", two, "shop_web")
          .orThrow();
      assertThat(image(daemon, "shop_web")).startsWith(two);

      registry.cleanHost();
      daemon.skep("rollback", "shop_web", "--revision", "1").orThrow();
      awaitRunning(host, one);

      // A failed deployment is taken back, but not the login that it has brought.
      registry.changePassword("third");
      String broken = service("web", two).replace("deploy:", "command: 'false', deploy:");
      Client latest = new Client(daemon, registry.loggedIn("third"));
      assertThat(latest.deploy(broken, "--with-registry-auth").exit()).isEqualTo(3);
      registry.cleanHost();
      Ran stale = late.deploy(service("web", three), "--with-registry-auth");
      assertThat(stale.orThrow() + stale.err()).contains("stored login");
      assertThat(image(daemon, "shop_web")).startsWith(three);

      // A tag that has moved is followed with the stored login; without one, nothing is deployed.
      String before = spec(daemon);
      registry.push("web:3");
      late.deploy(service("web", three), "--with-registry-auth").orThrow();
      assertThat(spec(daemon)).startsWith(three + "@sha256:").isNotEqualTo(before);
      registry.changePassword("fourth");
      Ran refused = late.deploy(service("web", three), "--with-registry-auth");
      assertThat(refused.exit()).as("%s", refused).isOne();
    }
  }

  private static void awaitRunning(EngineHost host, String image) {
    await().until(() -> host.docker().ok("ps", "--format", "{{.Image}}").contains(image));
  }

  @Test
  void aNodeAsksItsCredentialHelperForTheRegistriesThatItIsTold(EngineHost host)
      throws IOException {
    try (PrivateRegistry registry = new PrivateRegistry(host, "first")) {
      Path own = Files.createTempDirectory(host.folder(), "own");
      Path secret = Files.writeString(own.resolve("secret"), "first");
      Files.writeString(own.resolve("config.json"), "{\"credsStore\": \"test\"}");
      Files.setPosixFilePermissions(
          Files.writeString(
              own.resolve("docker-credential-test"),
              "#!/bin/sh\necho '{\"Username\": \"%s\", \"Secret\": \"'$(cat ~/secret)'\"}'"
                  .formatted(PrivateRegistry.USER)),
          PosixFilePermissions.fromString("rwx------"));
      Path settings =
          Files.writeString(
              own.resolve("skep.conf"),
              "skep.node-login { registries = [\"%s/shop\"], docker-config = \"%s\" }"
                  .formatted(PrivateRegistry.ADDRESS, own));
      try (SkepDaemon daemon =
          SkepDaemon.prepared(host, own.resolve("data"), "--config", settings.toString())) {
        daemon.environment("PATH", own + ":" + System.getenv("PATH"));
        daemon.restart();
        daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
        String web = registry.push("shop/web:1");
        String other = registry.push("bank/web:1");
        Client nobody = new Client(daemon, Files.createTempDirectory(host.folder(), "nobody"));

        nobody.deploy(service("web", web)).orThrow();
        assertThat(spec(daemon)).startsWith(web + "@sha256:");

        nobody
            .docker("service", "create", "-d", "--name=bank", "--restart-condition=none", other)
            .orThrow();
        await()
            .untilAsserted(
                () ->
                    assertThat(daemon.docker().ok("service", "ps", "bank"))
                        .contains("Registry login refused")
                        .doesNotContain("No such image"));
        assertThat(daemon.skep("why", "bank.1").out())
            .contains("no basic auth credentials", "--with-registry-auth");
        assertThat(daemon.skep("run", "bank", "--", "true").err())
            .contains("no basic auth credentials");

        registry.build("bank/web:1");
        daemon.docker().ok("service", "update", "-d", "--force", "--args", "sleep 999", "bank");
        await()
            .until(
                () ->
                    daemon
                        .skep("api", "GET", "/tasks")
                        .out()
                        .contains(
                            "started (the registry refused the login: with the image that was"));

        new Client(daemon, registry.loggedIn("first"))
            .docker(
                "service",
                "update",
                "-d",
                "--with-registry-auth",
                "--label-add",
                "io.skep.image.track=1s",
                "shop_web")
            .orThrow();
        String first = spec(daemon);
        registry.changePassword("a-second-secret");
        Files.writeString(secret, "a-second-secret");
        registry.push("shop/web:1");
        await().until(() -> !spec(daemon).equals(first));
        await()
            .until(
                () ->
                    daemon
                        .docker()
                        .ok("service", "inspect", "shop_web")
                        .contains("update completed"));
        assertThat(daemon.log()).doesNotContain("a-second-secret");
      }
    }
  }

  private static String spec(SkepDaemon daemon) {
    return daemon
        .docker()
        .ok("service", "inspect", "-f", "{{.Spec.TaskTemplate.ContainerSpec.Image}}", "shop_web");
  }
}
