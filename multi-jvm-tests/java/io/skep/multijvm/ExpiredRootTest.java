package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.skep.testbed.Advice;
import io.skep.testbed.EngineTest;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The only manager is switched on again when even the root certificate has ended. */
@EngineTest
@Tag("multihost")
@Tag("exhaustive")
final class ExpiredRootTest {

  @Test
  void theAdvisedRotationBringsTheSwarmBack() {
    assumeThat(WrongClock.isPossible()).as("there is a C compiler").isTrue();
    try (Swarm swarm = Swarm.start(Member.Kind.SKEP, 1, 0)) {
      SkepMember manager = (SkepMember) swarm.member("m1");
      swarm.docker(manager).ok("secret", "create", "kept", "/etc/hostname");
      WrongClock clock = WrongClock.in(manager.host());
      manager.stop();
      clock.shift(Duration.ofDays(21 * 365));
      clock.giveTo(manager.daemon());
      manager.start();

      String health = await().until(() -> health(manager), it -> it.contains("root"));
      swarm.docker(manager).ok(Advice.arguments(health, "docker swarm ca"));

      await().until(() -> manager.daemon().skep("health").exit() == 0);
      Sickness.awaitWell(swarm, manager);
      assertThat(swarm.docker(manager).ok("secret", "ls")).contains("kept");
    }
  }

  private static String health(SkepMember manager) {
    return manager.daemon().skep("health").out();
  }
}
