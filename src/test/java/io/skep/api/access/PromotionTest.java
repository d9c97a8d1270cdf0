package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may promote canaries, asked of a manager that forwards the request. */
@Tag("integration")
final class PromotionTest {
  private static final String SERVICE = "/skep/v1/services/web/promote";
  private static final String STACK = "/skep/v1/stacks/shop/promote";

  @Test
  void aPromotionNeedsTheRightToUpdateAndAnApprovalOfTheseCanaries(@TempDir Path folder)
      throws IOException {
    try (TeamSwarm swarm = new TeamSwarm(folder, 2)) {
      swarm.member("alice", "a");
      swarm.member("bob", "b");
      swarm.user("vera", "viewer");
      swarm.user("adam", "admin");
      swarm.send("alice", "POST", "/services/create", spec(1)).ok();
      swarm.root().awaitRunning(1);
      release(swarm, 2);
      assertThat(swarm.send("bob", "POST", SERVICE, "").status()).isEqualTo(403);
      assertThat(swarm.send("vera", "POST", STACK, "").body()).contains("lacks update");
      String forged = "{'judged':{%s:2}}".formatted(swarm.root().get("/services/web").path("ID"));
      assertThat(swarm.send("bob", "POST", STACK, forged).status()).isEqualTo(404);
      approve(swarm, swarm.send("alice", "POST", SERVICE, ""));
      release(swarm, 3);
      assertThat(swarm.send("alice", "POST", SERVICE, "").body()).contains("second person");
      approve(swarm, swarm.send("alice", "POST", STACK, ""));
      assertThat(swarm.access("approvals")).contains("promote revision 3 of web", "RELEASE");
      swarm.send("alice", "POST", STACK, "").ok();
      assertThat(swarm.root().skep("log", "--service", "web").orThrow().lines())
          .anySatisfy(line -> assertThat(line).contains("promoted", "alice", "adam"));
    }
  }

  private static void release(TeamSwarm swarm, int number) {
    approve(swarm, swarm.update("alice", "/services/web", spec(number)));
    swarm.update("alice", "/services/web", spec(number)).ok();
    await().until(() -> swarm.get("alice", "/services/web").body().contains("skep promote"));
  }

  private static void approve(TeamSwarm swarm, TeamSwarm.Answer held) {
    assertThat(held.body()).contains("second person");
    String id = held.body().replaceAll("(?s).*approve (\\w+).*", "$1");
    swarm.send("adam", "POST", "/skep/v1/access/approvals/" + id, "").ok();
  }

  private static String spec(int release) {
    return ("{'Name':'web','Labels':{'team':'a','io.skep.approval':'required','io.skep.canary':'1',"
            + "'com.docker.stack.namespace':'shop'},"
            + "'TaskTemplate':{'ContainerSpec':{'Image':'a:1','Env':['RELEASE=%s']}}}")
        .formatted(release);
  }
}
