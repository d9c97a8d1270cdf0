package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.access.TeamSwarm.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever names or labels a secret with a driver chooses what the provider hands out. */
@Tag("integration")
final class DriverSecretRightsTest {
  private static final String DEPLOY = "/skep/v1/stacks/shop/deploy";
  private static final String CREATE =
      "{'Name':'pw','Labels':{'team':'a'},'Driver':{'Name':'none'}}";

  private static String stack(String path) {
    return ("{'compose':{'services':{'web':{'image':'a:1','secrets':[{'source':'pw'}],"
            + "'deploy':{'replicas':0,'labels':{'team':'a'}}}},"
            + "'secrets':{'pw':{'driver':'none','labels':{'team':'a','path':'%s'}}},"
            + "'networks':{'default':{'labels':{'team':'a'}}}}}")
        .formatted(path);
  }

  private static String labelled(String path) {
    return "{'Name':'shop_pw','Labels':{'com.docker.stack.namespace':'shop','team':'a','path':'%s'}}"
        .formatted(path);
  }

  private static void assertDenied(Answer answer) {
    assertThat(answer.status()).as(answer.body()).isEqualTo(403);
    assertThat(answer.body()).contains("privileged:secret");
  }

  @Test
  void aTeamUsesSuchASecretButOnlyThePrivilegedChooseIt(@TempDir Path folder) throws IOException {
    try (TeamSwarm swarm = new TeamSwarm(folder, 1)) {
      swarm.member("alice", "a");
      swarm.access("role keeper create,privileged:secret:team=a");
      swarm.user("kim", "keeper");
      swarm.user("adam", "admin");
      assertDenied(swarm.send("alice", "POST", "/secrets/create", CREATE));
      assertDenied(
          swarm.send("alice", "POST", "/secrets/create", CREATE.replace("Driver", "dRIVER")));
      assertDenied(swarm.send("alice", "POST", DEPLOY, stack("own")));
      assertThat(swarm.send("kim", "POST", "/secrets/create", CREATE).body())
          .contains("plugin \\\"none\\\" not found");

      String id = swarm.send("adam", "POST", DEPLOY, stack("own")).ok().json().path("id").asText();
      await().until(() -> swarm.root().get("/skep/v1/deployments/" + id).has("endedAt"));
      assertThat(swarm.get("alice", "/skep/v1/resources").json().at("/secrets/0/driver").asText())
          .isEqualTo("none");

      assertDenied(swarm.update("alice", "/secrets/shop_pw", labelled("foreign")));
      assertDenied(swarm.send("alice", "POST", DEPLOY, stack("foreign")));
      swarm.update("alice", "/secrets/shop_pw", labelled("own")).ok();
      swarm.send("alice", "POST", DEPLOY, stack("own")).ok();

      swarm.send("alice", "DELETE", "/services/shop_web", "").ok();
      swarm.send("alice", "DELETE", "/secrets/shop_pw", "").ok();
      swarm.user("olga", "operator");
      String undo = "/skep/v1/undo?stack=shop";
      for (String who : List.of("alice", "olga")) {
        assertThat(swarm.get(who, undo).ok().json().path("conflicts").toString())
            .contains("secret shop_pw has a driver, and you lack privileged:secret");
      }
      assertThat(swarm.get("adam", undo).ok().json().path("conflicts")).isEmpty();
    }
  }
}
