package io.skep.daemon.recovery;

import static io.skep.daemon.recovery.Hosts.assertWorks;
import static io.skep.testbed.Advice.command;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.ca.RootCa;
import io.skep.ca.UnlockKey;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmState;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose certificates are not valid come back as the same nodes, by what they are told. */
@Tag("integration")
final class ExpiredCertificatesTest {
  private final Hosts hosts;

  ExpiredCertificatesTest(@TempDir Path folder) {
    hosts = new Hosts(folder);
  }

  @AfterEach
  void stop() {
    hosts.close();
  }

  private static void rejoin(Host node, Host manager) {
    node.run(manager.run(command(node.health("certificate"), "docker swarm")));
  }

  /** The only manager was told to leave, and its workers lost their IDs and so their slots. */
  @Test
  void aLockedManagerAndItsWorkerComeBackInTheMiddleOfARotation() {
    Host manager = hosts.first();
    Host worker = hosts.join(manager, "worker");
    assertWorks(manager, worker);
    String id = worker.id();
    assertThatThrownBy(() -> worker.run(manager.run("docker swarm join-token worker")))
        .hasMessageContaining("already part of a swarm");
    hosts.offForAYear(worker);
    RootCa next = RootCa.create(Instant.now(), new SecureRandom());
    Hosts.rotate(manager, next);
    manager.update(spec -> spec.putObject("EncryptionConfig").put("AutoLockManagers", true));
    String key = manager.api().get("/swarm/unlockkey").path("UnlockKey").asText();
    eventually(() -> assertThat(NodeKeys.isLocked(manager.swarm())).isTrue());
    manager.close();
    hosts.issue(
        NodeKeys.unlock(manager.swarm(), UnlockKey.parse(key).orElseThrow()),
        Instant.now().minus(Duration.ofDays(365)));

    manager.start().api().post("/swarm/unlock", "{'UnlockKey':'%s'}".formatted(key));
    eventually(() -> assertThat(manager.health("certificate")).isEqualTo("ok"));
    worker.start();
    eventually(() -> assertThat(worker.health("swarm")).contains("certificate is not valid"));
    assertThat(worker.api().skep("health").out()).doesNotContain("leave");
    rejoin(worker, manager);

    assertWorks(manager, worker);
    assertThat(worker.id()).isEqualTo(id);
    Hosts.awaitRoot(manager, next);
  }

  @Test
  void threeManagersAndAWorkerComeBackAfterAYear() {
    Host first = hosts.first();
    Host second = hosts.join(first, "manager");
    Host third = hosts.join(first, "manager");
    Host worker = hosts.join(first, "worker");
    assertWorks(first, second, third, worker);
    hosts.offForAYear(worker, third, second, first);

    Stream.of(first, second, third, worker).forEach(Host::start);
    eventually(() -> assertThat(second.health("leader")).isEqualTo("ok"));
    rejoin(worker, third);

    assertWorks(first, second, third, worker);
  }

  @Test
  void aManagerThatWasDemotedMeanwhileBecomesAWorkerAndARemovedOneStaysOut() {
    Host first = hosts.first();
    Host second = hosts.join(first, "manager");
    Host third = hosts.join(first, "manager");
    assertWorks(first, second, third);
    hosts.offForAYear(third);
    eventually(() -> first.run("docker node demote " + third.id()));
    eventually(
        () -> assertThat(first.api().get("/nodes/" + third.id()).has("ManagerStatus")).isFalse());

    third.start();
    eventually(
        () -> assertThat(SwarmState.read(third.swarm()).orElseThrow().isManager()).isFalse());
    assertWorks(first, second, third);

    Host fourth = hosts.join(first, "manager");
    assertWorks(first, second, third, fourth);
    hosts.offForAYear(fourth);
    eventually(() -> first.run("docker node demote " + fourth.id()));
    eventually(() -> first.run("docker node rm --force " + fourth.id()));
    fourth.start();
    eventually(() -> assertThat(fourth.health("certificate")).isEqualTo("ok"));
    assertThat(fourth.health("leader")).contains("was removed");
    assertWorks(first, second, third);

    fourth.run("docker swarm leave --force");
    fourth.run(first.run("docker swarm join-token manager"));
    assertWorks(first, second, third, fourth);
  }

  @Test
  void anExpiredCertificateIsNotEnoughAndARemovedWorkerJoinsAsANewNode() {
    Host manager = hosts.first();
    Host worker = hosts.join(manager, "worker");
    String id = worker.id();
    String outdated = manager.run("docker swarm join-token worker");
    hosts.offForAYear(worker);
    JsonNode swarm = manager.api().get("/swarm");
    manager
        .api()
        .post(
            "/swarm/update?rotateWorkerToken=true&version=" + swarm.at("/Version/Index"),
            swarm.get("Spec").toString());
    worker.start();
    assertThatThrownBy(() -> worker.run(outdated)).hasMessageContaining("valid join token");

    manager.run("docker node rm --force " + id);
    String refusal = Hosts.refusal(worker, manager.run("docker swarm join-token worker"));
    assertThat(refusal).contains("was removed");

    worker.run(command(refusal, "docker swarm leave"));
    worker.run(manager.run("docker swarm join-token worker"));
    assertWorks(manager, worker);
    assertThat(worker.id()).isNotEqualTo(id);
  }

  @Test
  void certificatesFromAClockThatWasAheadAreReplaced() {
    Host manager = hosts.first();
    Host worker = hosts.join(manager, "worker");
    for (Host host : List.of(worker, manager)) {
      host.close();
      hosts.issue(host, Instant.now().plus(Duration.ofDays(365)));
    }

    manager.start();
    eventually(() -> assertThat(manager.health("certificate")).isEqualTo("ok"));
    rejoin(worker.start(), manager);
    manager.run("docker swarm init --force-new-cluster");
    manager.run("docker swarm ca --rotate");

    assertWorks(manager, worker);
  }
}
