package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.access.TeamSwarm.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deployments of teams, sent to a manager that forwards them. */
@Tag("integration")
final class DeploymentRightsTest {
  private static final String ALL = "/skep/v1/deployments";

  @TempDir static Path folder;
  private static TeamSwarm swarm;

  @BeforeAll
  static void start() throws IOException {
    swarm = new TeamSwarm(folder, 2);
    swarm.member("alice", "a");
    swarm.member("bob", "b");
    swarm.user("adam", "admin");
    swarm.user("vera", "viewer");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  /** Two services without tasks, and a secret. */
  private static String body(String secret, String labels, String more) {
    String service =
        "{'image':'a:1',%s'secrets':[{'source':'pw'}],'deploy':{'replicas':0,'labels':{%s'team':'a'}}}";
    return "{'message':'spring','secrets':{'pw':'%s'},'compose':{'services':{'one':%s,'two':%s},'secrets':{'pw':{'file':'pw','labels':{'team':'a'}}},'networks':{'default':{'labels':{'team':'a'}}}}}"
        .formatted(secret, service.formatted("", labels), service.formatted(more, labels));
  }

  private static Answer deploy(String who, String stack, String body, String... headers) {
    return swarm.send(who, "POST", "/skep/v1/stacks/" + stack + "/deploy", body, headers);
  }

  private static String succeeded(Answer answer) {
    String id = answer.ok().json().path("id").asText();
    assertThat(
            await()
                .until(
                    () -> swarm.get("alice", ALL + "/" + id).ok().json(), it -> it.has("endedAt"))
                .path("state")
                .asText())
        .isEqualTo("succeeded");
    return id;
  }

  private static String approval(Answer held) {
    assertThat(held.body()).contains("second person");
    return held.body().replaceFirst("(?s).*approve ([0-9a-f]+).*", "$1");
  }

  private static boolean needsApproval(String path, String body) {
    return swarm.send("alice", "POST", path, body).ok().json().path("needsApproval").asBoolean();
  }

  private static void approve(String id) {
    swarm.send("adam", "POST", "/skep/v1/access/approvals/" + id, "").ok();
  }

  @Test
  void oneRightThatIsMissingRefusesTheWhole() {
    Answer refused =
        deploy(
            "alice",
            "host",
            body("eA==", "", "'volumes':[{'type':'bind','source':'/etc','target':'/e'}],"));
    assertThat(refused.status()).isEqualTo(403);
    assertThat(refused.body()).contains("privileged", "host_two");
    assertThat(deploy("vera", "host", body("eA==", "", "")).status()).isEqualTo(403);
    assertThat(swarm.root().get("/services").toString() + swarm.root().get("/secrets"))
        .doesNotContain("host_");
  }

  @Test
  void onlyItsTeamStopsAStackAndAProtectedOneNeedsAnApproval() {
    succeeded(deploy("alice", "vault", body("eA==", "'io.skep.approval':'required',", "")));
    for (String verb : List.of("restart", "stop", "start")) {
      String path = "/skep/v1/stacks/vault/" + verb;
      for (String who : List.of("bob", "vera")) {
        assertThat(swarm.send(who, "POST", path, "{}").status()).as(who + path).isEqualTo(403);
        assertThat(swarm.send(who, "POST", path + "?dryRun=true", "{}").status()).isEqualTo(403);
      }
      String asked = approval(swarm.send("alice", "POST", path, "{}"));
      assertThat(swarm.access("approvals")).contains("vault, to " + verb);
      approve(asked);
      assertThat(approval(swarm.send("alice", "POST", path, "{'services':['vault_one']}")))
          .isNotEqualTo(asked);
      succeeded(swarm.send("alice", "POST", path, "{}"));
    }
  }

  @Test
  void aTeamCanNeitherStopAProjectNorClaimItsVolumes() {
    Answer takeOver =
        deploy(
            "alice",
            "moved",
            body("eA==", "", "").replace("'message'", "'takeOver':true,'message'"));
    assertThat(takeOver.status()).isEqualTo(403);
    assertThat(takeOver.body()).contains("update:container");
    String label = "'io.skep.volumes.anonymous':'1:/d=%s',".formatted("c".repeat(64));
    Answer claim = deploy("alice", "moved", body("eA==", label, ""));
    assertThat(claim.status()).isEqualTo(403);
    assertThat(claim.body()).contains("use:volume");
  }

  @Test
  void anotherTeamNeitherSeesNorChangesIt() {
    String id = succeeded(deploy("alice", "mine", body("eA==", "", "")));
    assertThat(swarm.get("bob", ALL).ok().json()).isEmpty();
    assertThat(swarm.get("bob", "/skep/v1/events").ok().body()).doesNotContain(id, "spring");
    assertThat(swarm.get("alice", "/skep/v1/events?object=" + id).body())
        .contains("spring", "ServiceCreated")
        .doesNotContain("eA==");
    for (String route : List.of("GET ", "GET /output", "POST /undo", "POST /cancel")) {
      String[] parts = route.split(" ", 2);
      assertThat(swarm.send("bob", parts[0], ALL + "/" + id + parts[1], "").status())
          .as(route)
          .isEqualTo(404);
    }
    Answer refused =
        swarm.send(
            "bob",
            "POST",
            "/skep/v1/stacks/mine/deploy?dryRun=true",
            "{'compose':{'services':{'zz':{'image':'NOT VALID'}}}}");
    assertThat(refused.body()).doesNotContain("mine_one", "mine_two");
    Answer right = deploy("bob", "mine", body("eA==", "", "").replace("'a'", "'b'"));
    assertThat(right.status()).isEqualTo(403);
    assertThat(deploy("bob", "mine", body("eQ==", "", "").replace("'a'", "'b'")))
        .as("a wrong guess of the secret")
        .isEqualTo(right);
  }

  @Test
  void oneApprovalCoversExactlyOneDeployment() {
    String guarded = "'io.skep.approval':'required',";
    succeeded(deploy("alice", "bank", body("eA==", guarded, "")));
    assertThat(deploy("alice", "bank", body("eA==", guarded, "")).status()).isEqualTo(200);
    String next = body("eQ==", guarded, "");
    String dry = "/skep/v1/stacks/bank/deploy?dryRun=true";
    assertThat(needsApproval(dry, body("eA==", guarded, ""))).isFalse();
    assertThat(needsApproval(dry, next)).isTrue();
    assertThat(swarm.root().skep("plan", "update", "bank_one", "--image", "a:2").orThrow())
        .contains("needs the approval of a second person");
    assertThat(swarm.access("approvals")).doesNotContain("bank");
    String asked = approval(deploy("alice", "bank", next));
    assertThat(swarm.access("approvals"))
        .contains(
            "spring",
            "create secret bank_pw.v2",
            "update service bank_one",
            "update service bank_two");
    approve(asked);
    assertThat(needsApproval(dry + "&reveal=true", next)).isFalse();
    assertThat(approval(deploy("alice", "bank", body("eg==", guarded, "")))).isNotEqualTo(asked);
    String id = succeeded(deploy("alice", "bank", next));
    assertThat(swarm.root().skep("revisions", "bank_two").orThrow()).contains("alice", "adam");
    approve(approval(swarm.send("alice", "POST", ALL + "/" + id + "/undo", "")));
    succeeded(swarm.send("alice", "POST", ALL + "/" + id + "/undo", ""));
    assertThat(deploy("alice", "bank", next).status()).isEqualTo(403);
  }

  @Test
  void aRepetitionWithItsKeyGetsTheSameDeployment() {
    String id = succeeded(deploy("alice", "keyed", body("eA==", "", ""), "Idempotency-Key", "k"));
    assertThat(succeeded(deploy("alice", "keyed", body("eA==", "", ""), "Idempotency-Key", "k")))
        .isEqualTo(id);
  }

  @Test
  void aPlanThatIsOutdatedOrMisspeltIsRefused() {
    String body = body("eA==", "", "");
    String plan =
        swarm
            .send("alice", "POST", "/skep/v1/stacks/late/deploy?dryRun=true", body)
            .ok()
            .json()
            .path("plan")
            .asText();
    assertThat(
            swarm.send("alice", "POST", "/skep/v1/stacks/late/deploy?dryrun=true", body).status())
        .isEqualTo(400);
    succeeded(deploy("alice", "late", body("eQ==", "", "")));
    assertThat(
            deploy("alice", "late", body.replace("'message':'spring'", "'plan':'" + plan + "'"))
                .status())
        .isEqualTo(409);
    assertThat(deploy("alice", "late", body.replace("message", "mesage")).body())
        .contains("field: mesage (expected:");
    assertThat(deploy("alice", "late", body.replace("message", "timeout")).body())
        .contains("timeout: spring (expected:");
  }

  @Test
  void aFieldThatSkepDoesNotKnowNeedsAnAdmin() {
    String spec =
        "{'Name':'%s','Labels':{'team':'a'},'Mode':{'Replicated':{'Replicas':0}},'TaskTemplate':{'ContainerSpec':{'Image':'a:1','Future':%s}}}";
    Answer refused =
        swarm.send("alice", "POST", "/services/create", spec.formatted("x1", "'/etc'"));
    assertThat(refused.status()).isEqualTo(403);
    assertThat(refused.body()).contains("privileged");
    swarm.send("alice", "POST", "/services/create", spec.formatted("x2", "null")).ok();
    swarm.send("adam", "POST", "/services/create", spec.formatted("x3", "'/etc'")).ok();
  }

  @Test
  void tooManyPortsAreRefusedBeforeThePlanDescribesThem() {
    String ports =
        IntStream.range(20_000, 37_000)
            .mapToObj(port -> "{'target':1,'published':'" + port + "'}")
            .collect(Collectors.joining(","));
    Answer refused =
        swarm.send(
            "adam",
            "POST",
            "/skep/v1/stacks/big/deploy?dryRun=true",
            "{'compose':{'services':{'web':{'image':'a:1','ports':[" + ports + "]}}}}");
    assertThat(refused.body())
        .contains("ports: 17000 (expected: at most 16384")
        .hasSizeLessThan(2000);
  }
}
