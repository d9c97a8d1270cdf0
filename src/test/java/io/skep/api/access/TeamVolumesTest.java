package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.access.TeamSwarm.Answer;
import io.skep.api.http.FakeEngine;
import io.skep.testbed.EngineVolumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What roles may do with cluster volumes, through a follower. No driver is installed. */
@Tag("integration")
final class TeamVolumesTest {
  private static final EngineVolumes LOCAL = new EngineVolumes("plain");

  @TempDir static Path folder;
  private static FakeEngine engine;
  private static TeamSwarm swarm;

  @BeforeAll
  static void start() throws IOException {
    engine = FakeEngine.start(folder);
    engine.does(LOCAL);
    swarm = new TeamSwarm(folder, 2, _ -> engine.address(), "");
    swarm.member("alice", "a");
    swarm.member("bob", "b");
    swarm.access("role loose read,create,use:service,cluster-volume:team=c use:volume");
    swarm.user("carol", "loose");
    swarm.access("role janitor read,delete:volume");
    swarm.user("jan", "janitor");
    swarm.user("ada", "admin");
    swarm.user("eve", "admin");
    create("bob", "b_data", "b", "'Group':'b_pool',").ok();
  }

  @AfterAll
  static void stop() throws IOException {
    swarm.close();
    engine.close();
  }

  private static String volume(String name, String team, String more) {
    return "{'Name':'%s','Driver':'csi','Labels':{'team':'%s'},'ClusterVolumeSpec':{%s'AccessMode':{'MountVolume':{}}}}"
        .formatted(name, team, more);
  }

  private static Answer create(String who, String name, String team, String more) {
    return swarm.send(who, "POST", "/volumes/create", volume(name, team, more));
  }

  private static Answer mount(String who, String team, String service, String source) {
    return swarm.send(
        who,
        "POST",
        "/services/create",
"""
{'Name':'%s','Labels':{'team':'%s'},'TaskTemplate':{'ContainerSpec':{'Image':'a:1',
 'Mounts':[{'Type':'cluster','Source':'%s','Target':'/data'}]}}}"""
            .formatted(service, team, source));
  }

  private static void denied(Answer answer, String words) {
    assertThat(answer.status()).as(answer.body()).isEqualTo(403);
    assertThat(answer.body()).contains(words);
  }

  private static String update(String name) {
    return "/volumes/"
        + name
        + "?version="
        + swarm.root().get("/volumes/" + name).at("/ClusterVolume/Version/Index");
  }

  @Test
  void aTeamManagesItsOwnVolumesAndSeesNoOthers() {
    JsonNode made = create("alice", "a_own", "a", "").ok().json();
    String then = "?asOf=" + made.at("/ClusterVolume/Version/Index");
    mount("alice", "a", "own", "a_own").ok();
    swarm.send("alice", "PUT", update("a_own"), "{'Spec':{'Availability':'pause'}}").ok();
    for (String path :
        List.of(
            "/volumes",
            "/volumes" + then,
            "/volumes/a_own",
            "/volumes/a_own" + then,
            "/skep/v1/volumes",
            "/skep/v1/volumes" + then,
            "/skep/v1/events",
            "/skep/v1/diff?from=1",
            "/skep/v1/history/volume/a_own",
            "/skep/v1/why/volume/a_own")) {
      // A refusal repeats what the client has asked for.
      String shown =
          swarm.get("alice", path + (path.endsWith("events") ? "?type=volume" : "")).ok().body();
      assertThat(shown).as(path).contains("a_own").doesNotContain("b_data", "plain");
    }
    swarm.send("alice", "DELETE", "/volumes/a_own", "").ok();
    assertThat(swarm.get("alice", "/volumes/a_own").status()).isEqualTo(404);
  }

  @Test
  void theVolumeOfAnotherTeamIsOutOfReach() {
    denied(swarm.get("alice", "/volumes/b_data"), "lacks read:cluster-volume");
    denied(swarm.send("alice", "PUT", update("b_data"), "{}"), "lacks update:cluster-volume");
    denied(
        swarm.send("alice", "DELETE", "/volumes/b_data?force=1", ""),
        "lacks delete:cluster-volume");
    denied(
        swarm.send("alice", "POST", "/skep/v1/volumes/b_data/release", "{}"),
        "lacks update:cluster-volume");
    assertThat(swarm.get("alice", "/skep/v1/history/volume/b_data").status()).isEqualTo(404);
    for (String source : List.of("b_data", "b_later", "group:b_pool", "group:b_later", "group:")) {
      denied(mount("alice", "a", "thief", source), "lacks use:volume");
    }
    Answer byGroup = mount("carol", "c", "thief", "group:b_pool");
    denied(byGroup, "lacks use:cluster-volume");
    assertThat(byGroup.body()).doesNotContain("b_data");
  }

  @Test
  void noVolumeIsPlantedWhereAnotherTeamWouldGetIt() {
    denied(create("alice", "a_x", "b", ""), "it needs the label team=a");
    denied(create("alice", "b_x", "a", ""), "its name must match a_*");
    denied(create("alice", "a_x", "a", "'Group':'b_pool',"), "its name must match a_*");
    mount("bob", "b", "waiting", "b_awaited").ok();
    denied(create("carol", "b_awaited", "c", ""), "another service or volume uses");
    denied(create("carol", "c_x", "c", "'Group':'b_pool',"), "another service or volume uses");
    create("bob", "b_awaited", "b", "").ok();
  }

  @Test
  void aWarningSuggestsNoNameOfAnotherTeam() {
    assertThat(mount("alice", "a", "typo", "a_data").ok().body())
        .contains("there is no cluster volume a_data")
        .doesNotContain("b_data");
  }

  @Test
  void secretsNeedTheirRightAndOptionsArePrivileged() {
    for (String team : List.of("a", "b")) {
      swarm
          .root()
          .post(
              "/secrets/create",
              "{'Name':'key-%s','Data':'eA==','Labels':{'team':'%1$s'}}".formatted(team));
    }
    String secret = "'Secrets':[{'Key':'k','Secret':'key-%s'}],";
    denied(create("alice", "a_keyed", "a", secret.formatted("b")), "lacks use:secret");
    create("alice", "a_keyed", "a", secret.formatted("a")).ok();
    String options =
        volume("a_nfs", "a", "").replace("'Driver'", "'DriverOpts':{'share':'/'},'Driver'");
    denied(
        swarm.send("alice", "POST", "/volumes/create", options),
        "lacks privileged:cluster-volume for the cluster-volume a_nfs, as it has driver options");
    denied(
        swarm.send(
            "alice",
            "POST",
            "/volumes/create",
            "{'Name':'a_local'}",
            "X-Skep-Volume-Scope",
            "cluster"),
        "lacks privileged:host");
  }

  @Test
  void aRoleForLocalVolumesDoesNotReachClusterVolumes() {
    LOCAL.names().add("junk");
    assertThat(swarm.get("jan", "/volumes").ok().body()).contains("junk").doesNotContain("b_data");
    assertThat(swarm.get("jan", "/volumes/b_data").status()).isEqualTo(404);
    swarm
        .send("jan", "DELETE", "/volumes/b_data?force=1", "", "X-Skep-Volume-Scope", "cluster")
        .ok();
    swarm.send("jan", "DELETE", "/volumes/junk", "").ok();
    assertThat(LOCAL.names()).doesNotContain("junk");
    swarm.get("bob", "/volumes/b_data").ok();
  }

  @Test
  void aDenialNamesTheRightForTheKindOfVolume() {
    swarm.user("vera", "viewer");
    denied(swarm.send("vera", "DELETE", "/volumes/b_data", ""), "lacks delete:cluster-volume");
    denied(swarm.send("vera", "DELETE", "/volumes/other", ""), "lacks delete:volume");
  }

  @Test
  void onlyLocalVolumesAreRecordedAsRequests() {
    create("ada", "shared", "x", "").ok();
    swarm.send("ada", "DELETE", "/volumes/shared", "").ok();
    swarm.send("ada", "POST", "/volumes/create", "{'Name':'scratch'}").ok();
    swarm.send("ada", "DELETE", "/volumes/scratch", "").ok();
    await()
        .untilAsserted(
            () ->
                assertThat(swarm.get("ada", "/skep/v1/events?type=request-served").ok().body())
                    .contains("DELETE /volumes/scratch", "POST /volumes/create")
                    .doesNotContain("shared"));
  }

  @Test
  void anApprovalCoversOneKindOfRemoval() {
    String precious =
        volume("precious", "x", "").replace("'team'", "'io.skep.approval':'required','team'");
    swarm.send("ada", "POST", "/volumes/create", precious).ok();
    assertThat(swarm.root().skep("api", "DELETE", "/volumes/precious").err())
        .contains("second person");
    Answer asked = swarm.send("ada", "DELETE", "/volumes/precious", "");
    denied(asked, "second person");
    assertThat(swarm.access("approvals")).contains("(precious) which destroys its data");
    String id = asked.body().replaceFirst("(?s).*approve ([0-9a-f]{32}).*", "$1");
    swarm.send("eve", "POST", "/skep/v1/access/approvals/" + id, "").ok();
    denied(swarm.send("ada", "DELETE", "/volumes/precious?force=1", ""), "second person");
    swarm.send("ada", "DELETE", "/volumes/precious", "").ok();
    assertThat(swarm.root().skep("history", "volume", "precious").orThrow()).contains("eve");
  }

  @Test
  void theHistoryShowsNoCredentialOfADriver() {
    String body =
        volume("nas", "x", "").replace("'Driver'", "'DriverOpts':{'password':'hunter2'},'Driver'");
    swarm.send("ada", "POST", "/volumes/create", body).ok();
    for (String command : List.of("log", "history volume nas", "why nas", "diff --from 1")) {
      assertThat(swarm.root().skep(command.split(" ")).orThrow())
          .as(command)
          .contains("nas")
          .doesNotContain("hunter2");
    }
  }
}
