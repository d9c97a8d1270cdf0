package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.access.TeamSwarm.Answer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What teams may do with the local volumes of services, through a follower. */
@Tag("integration")
final class TeamDataTest {
  @TempDir Path folder;

  private static Answer create(TeamSwarm swarm, String who, String team) {
    return swarm.send(
        who,
        "POST",
        "/services/create",
        "{'Name':'wiki_db','Labels':{'team':'%s','com.docker.stack.namespace':'wiki','io.skep.volumes.anonymous':'keep'},'TaskTemplate':{'ContainerSpec':{'Image':'a:1','Mounts':[{'Type':'volume','Target':'/data'}]}}}"
            .formatted(team));
  }

  /** A team that chose the name of another's removed stack was given that one's rows. */
  @Test
  void aKeptAnonymousVolumeGoesOnlyToItsOwnTeam() throws IOException {
    try (TeamSwarm swarm = new TeamSwarm(folder, 2)) {
      swarm.member("alice", "a");
      swarm.member("bob", "b");
      create(swarm, "alice", "a").ok();
      await()
          .untilAsserted(
              () ->
                  assertThat(swarm.get("alice", "/skep/v1/data?sizes=1").ok().body())
                      .contains("wiki_db.1.data-"));
      assertThat(swarm.get("bob", "/skep/v1/data").ok().json().path("volumes")).isEmpty();
      assertThat(swarm.get("bob", "/skep/v1/data?service=wiki_db").status()).isEqualTo(404);
      swarm.send("alice", "POST", "/skep/v1/services/wiki_db/data/accept", "{}").ok();
      assertThat(swarm.send("bob", "POST", "/skep/v1/services/wiki_db/data/accept", "{}").status())
          .isIn(403, 404);
      assertThat(swarm.send("alice", "POST", "/skep/v1/data/prune", "{}").status()).isEqualTo(403);

      swarm.send("alice", "DELETE", "/services/wiki_db", "").ok();
      Answer refused = create(swarm, "bob", "b");
      assertThat(refused.status()).isEqualTo(403);
      assertThat(refused.body()).contains("use:volume", "wiki_db.1.data-");
      create(swarm, "alice", "a").ok();
    }
  }
}
