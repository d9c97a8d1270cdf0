package io.skep.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.access.TeamSwarm.Answer;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that need a second person, sent to a manager that forwards them. */
@Tag("integration")
final class ApprovalsTest {
  private static final String PATH = "/skep/v1/access/approvals";
  private static final String HELD = "second person";

  @TempDir static Path folder;
  private static TeamSwarm swarm;

  @BeforeAll
  static void start() throws IOException {
    swarm = new TeamSwarm(folder, 2);
    swarm.member("alice", "a");
    swarm.member("otto", "a");
    swarm.user("adam", "admin");
    swarm.user("ada", "admin");
    create("guarded");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  /** Alice could reverse a later, approved change alone, by repeating her own. */
  @Test
  void successUsesAnApprovalUpAndNamesTheApprover() {
    String pay = create("pay");
    String id = approved(swarm.update("alice", pay, spec("pay", "A=1")));
    swarm.update("alice", pay, spec("pay", "A=1")).ok();
    assertThat(state(id)).isEqualTo("used");
    approved(swarm.update("otto", pay, spec("pay", "A=2")));
    swarm.update("otto", pay, spec("pay", "A=2")).ok();

    assertThat(swarm.update("alice", pay, spec("pay", "A=1")).body()).contains(HELD, "used up");
    assertThat(state(id)).isEqualTo("pending");
    for (String path :
        List.of(
            "/skep/v1/events?service=pay",
            "/skep/v1/history/service/pay",
            "/skep/v1/services/pay/revisions")) {
      assertThat(swarm.get("alice", path).body()).as(path).contains("\"approver\":\"adam\"");
    }
    for (String command :
        List.of("log --service pay", "why pay", "history service pay", "revisions pay")) {
      assertThat(swarm.root().skep(command.split(" ")).orThrow()).as(command).contains("adam");
    }
  }

  @Test
  void anApprovalDoesNotCoverTakingBackALaterChange() {
    String shop = create("shop");
    String first = approved(swarm.update("alice", shop, spec("shop", "A=1")));
    approved(swarm.update("otto", shop, spec("shop", "A=0','HOTFIX=1")));
    swarm.update("otto", shop, spec("shop", "A=0','HOTFIX=1")).ok();

    String second = approved(swarm.update("alice", shop, spec("shop", "A=1")));

    assertThat(second).isNotEqualTo(first);
    assertThat(listed(second).path("changes").toString()).contains("HOTFIX");
    swarm.access("reject " + first);
    swarm.update("alice", shop, spec("shop", "A=1")).ok();
    assertThat(state(second)).isEqualTo("used");
  }

  @Test
  void anApprovalCoversAnotherOrderOfVariablesIfTheirValuesStay() {
    String cart = create("cart");
    String id = approved(swarm.update("alice", cart, spec("cart", "C=1','B=1','B=2")));

    assertThat(held(swarm.update("alice", cart, spec("cart", "B=2','B=1','C=1")))).isNotEqualTo(id);
    swarm.update("alice", cart, spec("cart", "B=1','C=1','B=2")).ok();

    assertThat(state(id)).isEqualTo("used");
  }

  @Test
  void ofConcurrentRepetitionsOneSucceeds() {
    String path = "/skep/v1/access/credentials";
    String body = "{'subject':'carol','ttlSeconds':600}";
    approved(swarm.send("ada", "POST", path, body));
    List<CompletableFuture<Answer>> all =
        Stream.generate(() -> swarm.begin("ada", "POST", path, body)).limit(8).toList();
    assertThat(all.stream().map(each -> each.join().status()))
        .containsOnly(200, 403)
        .containsOnlyOnce(200);
  }

  @Test
  void aFailedAttemptLeavesTheApproval() {
    String web = create("web");
    String id = approved(swarm.update("alice", web, spec("web", "A=1")));
    assertThat(swarm.send("alice", "POST", web + "/update?version=1", spec("web", "A=1")).body())
        .contains("out of sequence");
    assertThat(state(id)).isEqualTo("approved");
    swarm.update("alice", web, spec("web", "A=1")).ok();
  }

  @Test
  void aRequestCanBeWithdrawnOrRejected() {
    String db = create("db");
    String id = approved(swarm.send("alice", "DELETE", db, ""));
    assertThat(swarm.send("otto", "DELETE", PATH + "/" + id, "").body()).contains("lacks approve");
    swarm.send("adam", "DELETE", PATH + "/" + id, "").ok();
    assertThat(swarm.send("adam", "POST", PATH + "/" + id, "").body()).contains("withdrawn");
    assertThat(swarm.send("alice", "DELETE", db, "").body()).contains(HELD, "adam withdrew");

    swarm.access("reject " + id + " --reason Friday");
    assertThat(swarm.access("approvals")).doesNotContain(id);
    assertThat(swarm.access("approvals --all")).contains(id, "rejected by", "Friday");
    assertThat(swarm.send("alice", "DELETE", db, "").body()).contains(HELD, "rejected", "Friday");
    swarm.send("alice", "DELETE", PATH + "/" + id, "").ok();
    assertThat(state(id)).isEqualTo("withdrawn");
    assertThat(swarm.get("alice", "/skep/v1/events").body()).contains("RequestRejected");
    assertThat(swarm.get("otto", "/skep/v1/events").body()).doesNotContain("RequestRejected");
  }

  @Test
  void theApproverSeesTheChangesWithoutCredentials() {
    String id =
        held(swarm.update("alice", create("api"), spec("api", "TIMEOUT=3','DB_PASSWORD=hunter2")));
    assertThat(listed(id).path("changes").toString()).contains("TIMEOUT", "DB_PASSWORD");
    assertThat(swarm.access("approvals")).contains("pending", "TIMEOUT").doesNotContain("hunter2");
  }

  @Test
  void whatChangesNothingNeedsNoApproval() {
    JsonNode before = swarm.root().get("/services/guarded");
    swarm.update("alice", "/services/guarded", spec("guarded", "A=0")).ok();
    assertThat(swarm.root().get("/services/guarded")).isEqualTo(before);
    assertThat(
            swarm
                .send(
                    "alice",
                    "POST",
                    swarm.updateOf("/services/guarded"),
                    spec("guarded", "A=0"),
                    "X-Registry-Auth",
                    "e30=")
                .body())
        .contains(HELD);

    String config =
        "{'Name':'page','Data':'eA==','Labels':{'team':'a','io.skep.approval':'required'}}";
    swarm.send("alice", "POST", "/configs/create", config).ok();
    swarm.update("alice", "/configs/page", config).ok();
    assertThat(swarm.update("alice", "/configs/page", config.replace("required", "no")).body())
        .contains(HELD);
  }

  @Test
  void aClientCannotNameAnApprover() {
    String plain = spec("plain", "A=0").replace("required", "no");
    swarm
        .send("alice", "POST", "/services/create", plain, "X-Skep-Approval", "IN_ADVANCE 1 adam")
        .ok();
    assertThat(swarm.get("alice", "/skep/v1/history/service/plain").body()).doesNotContain("adam");
  }

  @Test
  void takingRightsAwayNeedsNoSecondPerson() {
    swarm.access("role some read,update:service");
    swarm.access("grant dave some viewer");
    String token = LocalDaemon.json(swarm.access("token dave --json")).path("id").asText();
    String grants = "/skep/v1/access/grants";
    String roles = "/skep/v1/access/roles";
    swarm.send("adam", "DELETE", "/skep/v1/access/credentials/" + token, "").ok();
    swarm.send("adam", "POST", grants, "{'subject':'dave','roles':['some']}").ok();
    swarm.send("adam", "POST", roles, "{'role':'some','rules':['read:service:team=a']}").ok();
    assertThat(
            List.of(
                swarm.send("adam", "POST", grants, "{'subject':'dave','roles':['viewer']}"),
                swarm.send("adam", "POST", roles, "{'role':'some','rules':['read:service']}")))
        .allMatch(answer -> answer.body().contains(HELD));
  }

  private static String create(String name) {
    swarm.send("alice", "POST", "/services/create", spec(name, "A=0")).ok();
    return "/services/" + name;
  }

  private static String spec(String name, String variables) {
    return ("{'Name':'%s','Labels':{'team':'a','io.skep.approval':'required'},'Mode':{'Replicated':"
            + "{'Replicas':0}},'TaskTemplate':{'ContainerSpec':{'Image':'a','Env':['%s']}}}")
        .formatted(name, variables);
  }

  private static String held(Answer answer) {
    assertThat(answer.body()).contains(HELD);
    return answer.body().replaceAll("(?s).*approve (\\w+).*", "$1");
  }

  private static String approved(Answer answer) {
    String id = held(answer);
    swarm.send("adam", "POST", PATH + "/" + id, "").ok();
    return id;
  }

  private static JsonNode listed(String id) {
    return swarm
        .get("adam", PATH + "?all=true")
        .json()
        .valueStream()
        .filter(each -> each.path("id").asText().equals(id))
        .findFirst()
        .orElseThrow();
  }

  private static String state(String id) {
    return listed(id).path("state").asText();
  }
}
