package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A restart delay is neither cut short nor prolonged when a daemon's clock is set. */
@EngineTest
@Tag("multihost")
@Tag("exhaustive")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SetClockTest {
  private static final Duration DELAY = Duration.ofSeconds(25);

  private static Swarm swarm;
  private static SkepMember first;
  private static WrongClock clock;

  @BeforeAll
  static void aManagerWithAService() {
    assumeThat(WrongClock.isPossible()).as("there is a C compiler").isTrue();
    swarm = Swarm.start(Member.Kind.SKEP, 1, 0);
    first = (SkepMember) swarm.member("m1");
    String image =
        first.host().docker().ok("images", "-q", "--no-trunc", "busybox"); // An id is not pulled.
    clock = WrongClock.in(first.host());
    first.stop();
    clock.giveTo(first.daemon());
    first.start();
    swarm
        .docker(first)
        .ok(
            "service",
            "create",
            "-d",
            "--name=web",
            "--no-resolve-image",
            "--constraint=node.hostname==m1",
            "--restart-delay=" + DELAY.toSeconds() + "s",
            image,
            "sh",
            "-c",
            "until [ -e /end ]; do sleep 0.5; done; exit 1");
  }

  @AfterAll
  static void end() {
    if (swarm != null) {
      swarm.close();
    }
  }

  @Test
  @Order(1)
  void theClockIsSetBack() {
    restartsAfterItsDelay(() -> clock.shift(Duration.ofMinutes(-30)));
  }

  /** The container ends while the daemon's clock is before its start. */
  @Test
  @Order(2)
  void theClockIsSetForwardWhileTheDaemonRestarts() {
    restartsAfterItsDelay(
        () -> {
          first.kill();
          clock.shift(Duration.ofMinutes(-10));
          first.start();
        });
  }

  @Test
  @Order(3)
  void aManagerWithAnotherClockTakesOver() {
    clock.shift(Duration.ofMinutes(-10));
    swarm.boot("m2");
    swarm.join("m2", "manager", first);
    until("two managers", () -> swarm.nodes(first).stream().allMatch(Node::isWell));
    restartsAfterItsDelay(() -> swarm.docker(first).ok("node", "demote", "m1"));
  }

  private static void restartsAfterItsDelay(Runnable meanwhile) {
    DockerCli engine = first.host().docker();
    until("a container", () -> !engine.ok("ps", "-q").isEmpty());
    until("a running task", () -> swarm.docker(first).ok("service", "ls").contains("1/1"));
    String old = engine.ok("ps", "-q");
    long ended = System.nanoTime();
    engine.run("exec", old, "touch", "/end");
    until(
        "a replacement",
        () -> !swarm.api(first).list("/tasks", "desired-state", "ready").isEmpty());
    meanwhile.run();
    until("another container", () -> !engine.ok("ps", "-q").isEmpty());
    assertThat(Duration.ofNanos(System.nanoTime() - ended)).isGreaterThan(DELAY.minusSeconds(2));
  }

  private static void until(String what, Callable<Boolean> holds) {
    await(what).ignoreException(IOException.class).until(holds);
  }
}
