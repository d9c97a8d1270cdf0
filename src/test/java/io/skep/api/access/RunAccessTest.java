package io.skep.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.access.TeamSwarm.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may run a command, at a manager that does not lead. */
@Tag("integration")
final class RunAccessTest {
  private static final String MIGRATE = "{'Cmd':['migrate'],'Detach':true}";

  @TempDir static Path folder;
  private static TeamSwarm swarm;

  @BeforeAll
  static void start() throws IOException {
    swarm = new TeamSwarm(folder, 2);
    swarm.access("role runner read,exec:service:team=a");
    swarm.user("alice", "runner");
    swarm.user("otto", "operator");
    swarm.user("adam", "admin");
    swarm.member("bob", "b");
    create("web", "", "");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @Test
  void itTakesWhatAnExecTakes() {
    assertThat(run("alice", "web", MIGRATE).ok().body()).contains("started");
    assertThat(run("otto", "web", MIGRATE).body()).contains("otto lacks exec");
    assertThat(run("bob", "web", MIGRATE).body()).contains("bob lacks exec");
    create("host", "", ",'CapabilityAdd':['CAP_NET_ADMIN']");
    assertThat(run("alice", "host", MIGRATE).body()).contains("alice lacks privileged");

    assertThat(swarm.get("alice", "/skep/v1/events?service=web").body())
        .contains("ContainerEntered", "\"serviceName\":\"web.run\"", "migrate");
    assertThat(swarm.get("bob", "/skep/v1/events").ok().body()).doesNotContain("migrate");
    assertThat(swarm.root().skep("why", "web.run.1").orThrow()).contains("alice");
  }

  @Test
  void anApprovalIsForOneRunOfOneCommand() {
    create("pay", ",'io.skep.approval':'required'", "");
    String id = run("alice", "pay", MIGRATE).body().replaceFirst("(?s).*approve (\\w+).*", "$1");
    assertThat(swarm.get("adam", "/skep/v1/access/approvals").body()).contains("migrate");
    swarm.access("approve " + id);
    assertThat(run("alice", "pay", MIGRATE.replace("migrate", "sh")).status()).isEqualTo(403);
    assertThat(swarm.send("alice", "POST", "/skep/v1/services/pay/run?dryRun=1", MIGRATE).body())
        .contains("has no dry run");
    assertThat(run("alice", "pay", MIGRATE).ok().body()).contains("started");
    assertThat(run("alice", "pay", MIGRATE).body()).contains("used up");
    assertThat(swarm.get("alice", "/skep/v1/events?service=pay").body()).contains("\"approver\"");
  }

  @Test
  void aBadRequestIsRefusedWithItsFault() {
    Map.of(
            "{}", "Cmd: empty",
            "{'Cmd':[null]}", "Cmd",
            "{'Cmd':'sh'}", "Cmd",
            "{'Cmd':['sh'],'Image':'b'}", "field: Image",
            "{'Cmd':['sh'],'Env':['A']}", "Env: A (expected: NAME=VALUE)",
            "{'Cmd':['sh'],'Env':['NVIDIA_VISIBLE_DEVICES=all']}", "selects devices",
            "{'Cmd':['sh'],'WorkingDir':'x'}", "an absolute path",
            "{'Cmd':['sh'],'ConsoleSize':[1]}", "rows and columns")
        .forEach(
            (body, words) -> {
              Answer answer = run("alice", "web", body);
              assertThat(answer.body()).contains(words);
              assertThat(answer.status()).as(body).isEqualTo(400);
            });
    assertThat(swarm.send("alice", "POST", "/skep/v1/runs/none/input", "x").status())
        .isEqualTo(404);
  }

  private static Answer run(String who, String service, String body) {
    return swarm.send(who, "POST", "/skep/v1/services/" + service + "/run", body);
  }

  private static void create(String name, String labels, String container) {
    swarm
        .root()
        .post(
            "/services/create",
            "{'Name':'%s','Labels':{'team':'a'%s},'TaskTemplate':{'ContainerSpec':{'Image':'a:1'%s}}}"
                .formatted(name, labels, container));
  }
}
