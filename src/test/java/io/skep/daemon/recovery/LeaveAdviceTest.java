package io.skep.daemon.recovery;

import static io.skep.daemon.recovery.Hosts.assertWorks;
import static io.skep.testbed.Advice.command;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.FreePorts;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever is told to leave a swarm can join again, and its last manager does not leave by that. */
@Tag("integration")
final class LeaveAdviceTest {
  @Test
  void theSwarmSurvivesTheAdviceToLeave(@TempDir Path folder) {
    try (Hosts hosts = new Hosts(folder)) {
      Host manager = hosts.first();
      String join = manager.run("docker swarm join-token worker");
      String inside = Hosts.refusal(manager, join);
      assertThat(Hosts.refusal(manager, command(inside, "docker swarm leave")))
          .contains("last manager");

      Host worker = hosts.add().start();
      String nowhere = join.replaceFirst("\\d+$", "" + FreePorts.next());
      CompletableFuture<String> attempt =
          CompletableFuture.supplyAsync(() -> Hosts.refusal(worker, nowhere));
      eventually(() -> assertThat(worker.health("swarm")).contains("waits to join"));
      worker.run(command(worker.health("swarm"), "docker swarm leave"));
      assertThat(attempt.join()).containsAnyOf("cancelled", "Timeout");
      worker.run(join);

      manager.run("docker node rm --force " + worker.id());
      eventually(() -> assertThat(worker.health("swarm")).contains("removed from the swarm"));
      worker.run(command(worker.health("swarm"), "docker swarm leave"));
      worker.run(join);
      assertWorks(manager, worker);
    }
  }
}
