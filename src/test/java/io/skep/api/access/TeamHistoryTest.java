package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.access.TeamSwarm.Answer;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two teams work in one swarm. All names and values of a team have its mark. */
@Tag("integration")
final class TeamHistoryTest {
  private static final String LOG = "/skep/v1/events?told=true";
  private static final List<String> TEAMS = List.of("a", "b");

  @TempDir static Path folder;
  private static TeamSwarm swarm;

  @BeforeAll
  static void start() throws IOException {
    swarm = new TeamSwarm(folder, 1);
    TEAMS.forEach(team -> swarm.member(user(team), team));
    swarm.user("adam", "admin");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @Test
  void noAnswerForATeamHasAnythingOfTheOther() {
    Random random = new Random(Long.getLong("teams.seed", 1));
    long begin = index();
    for (int step = 0; step < Integer.getInteger("teams.steps", 40); step++) {
      act(TEAMS.get(random.nextInt(2)), step, random);
    }
    for (String team : TEAMS) {
      String other = team.equals("a") ? "b" : "a";
      Set<String> foreign = new TreeSet<>(Set.of(mark(other)));
      Set<String> paths =
          new TreeSet<>(
              List.of(
                  LOG,
                  LOG + "&format=cloudevents",
                  LOG + "&refused=true",
                  LOG + "&principal=" + user(other),
                  "/skep/v1/timeline",
                  "/skep/v1/timeline?show=all",
                  "/skep/v1/timeline?show=actions",
                  "/skep/v1/stats",
                  "/skep/v1/diff?from=" + begin,
                  "/skep/v1/history/swarm/swarm"));
      List<Long> own = new ArrayList<>();
      for (JsonNode event : events("adam", LOG + "&after=" + begin)) {
        String subject = event.at("/told/subject").asText();
        if (subject.contains(mark(other)) && !event.path("kind").asText().equals("refusal")) {
          foreign.add(event.path("id").asText());
        } else if (subject.contains(mark(team)) && !event.path("kind").asText().equals("refusal")) {
          own.add(event.path("index").asLong());
        }
        if (random.nextInt(event.path("kind").asText().equals("task") ? 50 : 4) == 0) {
          paths.addAll(questions(event));
        }
      }
      assertThat(events(user(team), LOG).stream().map(event -> event.path("index").asLong()))
          .containsAll(own);
      assertThat(own).isNotEmpty();
      for (String path : paths) {
        Answer answer = swarm.get(user(team), path);
        assertThat(answer.status()).as(path + ": " + answer).isLessThan(500);
        // An error repeats what was asked.
        assertThat(foreign.stream().filter(each -> answer.status() == 200 || !path.contains(each)))
            .as(path + ": " + answer)
            .noneMatch(answer.body()::contains);
      }
    }
  }

  private static List<String> questions(JsonNode event) {
    String kind = event.path("kind").asText();
    String id = event.path("id").asText().replaceAll("[^\\w-]", "");
    String name =
        event.at("/told/subject").asText().replaceAll("^\\w+ | .*", "").replaceAll("[^\\w.-]", "");
    String request = event.path("cause").asText().replaceAll("^\\w+:| .*", "");
    String index = event.path("index").asText();
    List<String> paths = new ArrayList<>();
    for (String asked : List.of(id, name, id.substring(0, 1))) {
      paths.addAll(
          List.of(
              "/skep/v1/why/any/" + asked,
              "/skep/v1/why/any/" + asked + "?told=true",
              "/skep/v1/history/" + kind + "/" + asked,
              "/skep/v1/services/" + asked + "/revisions",
              "/" + kind + "s/" + asked + "?asOf=" + index));
    }
    paths.addAll(
        List.of(
            LOG + "&object=" + name,
            LOG + "&request=" + request,
            "/skep/v1/why/event/" + index + "?told=true",
            "/skep/v1/undo?request=" + request,
            "/skep/v1/diff?from=" + index,
            "/tasks?asOf=" + index,
            "/skep/v1/overview?asOf=" + index));
    return paths;
  }

  /** Many of these are refused, which leaves events too. */
  private static void act(String team, int step, Random random) {
    String who = user(team);
    String name = mark(team) + random.nextInt(3);
    String service = "/services/" + name;
    String spec = spec(name, team, mark(team) + step, random.nextInt(3));
    boolean exists = swarm.get(who, service).status() == 200;
    String payload = random.nextBoolean() ? "/secrets/" : "/configs/";
    String labelled = "{'Name':'%s','Data':'eA==','Driver':%s,'Labels':{'team':'%s'}}";
    var _ =
        switch (exists ? random.nextInt(8) : 8) {
          case 0, 1 -> swarm.update(who, service, spec);
          case 2 -> swarm.send(who, "DELETE", service, "");
          case 3 -> swarm.send(who, "POST", "/skep/v1" + service + "/rollback?revision=1", "");
          case 4 ->
              swarm.send(who, "POST", payload + "create", labelled.formatted(name, "null", team));
          case 5 -> swarm.send(who, "DELETE", payload + name, "");
          case 6 -> swarm.send(who, "POST", "/services/create", spec.replace("'team'", "'tema'"));
          case 7 ->
              swarm.send(
                  who, "POST", "/networks/create", labelled.formatted(name, "'overlay'", team));
          default -> swarm.send(who, "POST", "/services/create", spec).ok();
        };
  }

  @Test
  void aServiceThatChangesTeamsHasTwoHistories() {
    String service = "/services/moved";
    swarm.send(user("a"), "POST", "/services/create", spec("moved", "a", "firstvalue", 0)).ok();
    long first = index();
    swarm.update("adam", service, spec("moved", "b", "secondvalue", 0)).ok();
    long second = index();
    swarm.update(user("b"), service, spec("moved", "b", "thirdvalue", 0)).ok();
    List<String> paths =
        List.of(
            LOG + "&service=moved",
            "/skep/v1/history/service/moved",
            "/skep/v1/services/moved/revisions",
            "/skep/v1/why/service/moved?told=true",
            "/skep/v1/diff?from=" + first);
    assertThat(answers("a", paths))
        .contains("firstvalue")
        .doesNotContain("secondvalue", "thirdvalue");
    assertThat(answers("b", paths))
        .contains("secondvalue", "thirdvalue")
        .doesNotContain("firstvalue");
    assertThat(swarm.get(user("a"), service + "?asOf=" + first).body()).contains("firstvalue");
    assertThat(swarm.get(user("a"), service + "?asOf=" + second).status()).isEqualTo(404);
    assertThat(swarm.get(user("b"), service + "?asOf=" + first).status()).isEqualTo(404);

    swarm.send("adam", "POST", "/skep/v1" + service + "/rollback?revision=1", "").ok();
    assertThat(answers("a", paths))
        .contains("ServiceRolledBack")
        .doesNotContain("secondvalue", "thirdvalue");
    assertThat(answers("b", paths)).doesNotContain("ServiceRolledBack", "firstvalue");
  }

  @Test
  void aStackHasOnlyTheServicesOfTheTeam() {
    String stacked =
        spec("mixed_one", "a", "1", 0)
            .replace("'team'", "'com.docker.stack.namespace':'mixed','team'");
    swarm.send("adam", "POST", "/services/create", stacked).ok();
    for (String kind : List.of("any", "stack")) {
      String path = "/skep/v1/why/" + kind + "/mixed?told=true";
      assertThat(swarm.get(user("a"), path).ok().body()).contains("stack mixed", "mixed_one");
      assertThat(swarm.get(user("b"), path).status()).isEqualTo(404);
    }
  }

  @Test
  void inspectPassesOverVolumesForARoleThatMayReadNone() {
    String role = "{'role':'c','rules':['read:service:team=c']}";
    swarm.send("adam", "POST", "/skep/v1/access/roles", role).ok();
    swarm.user("cora", "c");
    swarm.send("adam", "POST", "/services/create", spec("own", "c", "1", 0)).ok();
    swarm.send("adam", "POST", "/services/create", spec("foreign", "d", "1", 0)).ok();
    assertThat(swarm.get("cora", "/volumes/own").status()).isEqualTo(404);
    assertThat(swarm.get("cora", "/volumes/foreign").status()).isEqualTo(403);
    assertThat(swarm.get("cora", "/volumes/none").status()).isEqualTo(403);
  }

  @Test
  void aTeamAsksAboutItsOwnServiceAlsoWhenThatIsGone() {
    String who = user("a");
    swarm.send(who, "POST", "/services/create", spec("web", "a", "1", 1)).ok();
    await()
        .until(
            () ->
                swarm.get(who, "/skep/v1/why/task/web.1?told=true").body().contains("created web"));
    for (String path :
        List.of(
            "/skep/v1/tasks/web.1/explain",
            "/skep/v1/tasks/web/explain",
            "/skep/v1/stats",
            "/skep/v1/retention")) {
      swarm.get(who, path).ok();
    }
    swarm.send(who, "POST", "/skep/v1/rebalance", "{'services':['web']}").ok();
    swarm.send(who, "POST", "/skep/v1/rebalance", "{}").ok();
    assertThat(swarm.send(user("b"), "POST", "/skep/v1/rebalance", "{'services':['web']}").body())
        .contains("lacks update:service for the service web: it needs the label team=b");
    for (String tried : List.of("/containers/web/json", "/images/web/json")) {
      assertThat(swarm.get(who, tried).status()).as("docker inspect goes on").isEqualTo(404);
      assertThat(swarm.get(user("b"), tried).status()).isEqualTo(403);
    }
    // Teams may read cluster volumes, so the name of a service is one more that they do not find.
    for (String team : TEAMS) {
      Answer volume = swarm.get(user(team), "/volumes/web");
      assertThat(volume.status()).isEqualTo(404);
      assertThat(volume.body().replace("web", "none"))
          .isEqualTo(swarm.get(user(team), "/volumes/none").body());
    }
    String id = LocalDaemon.json(swarm.get(who, "/services/web").body()).path("ID").asText();
    assertThat(swarm.get(who, "/skep/v1/why/service/web?told=true").body())
        .contains("\"output\":\"readable\"");
    swarm
        .send("adam", "POST", "/skep/v1/access/roles", "{'role':'r','rules':['read:history']}")
        .ok();
    swarm.user("rita", "r");
    assertThat(swarm.get("rita", "/skep/v1/why/service/web?told=true").body())
        .contains("\"output\":\"denied\"");
    assertThat(swarm.get(user("b"), "/skep/v1/services/web/health").status()).isEqualTo(403);
    await()
        .untilAsserted(
            () ->
                assertThat(swarm.get(user("b"), LOG + "&refused=true").body())
                    .contains("/services/web/health")
                    .doesNotContain(id));
    assertThat(swarm.get(who, "/skep/v1/export").body()).contains("read:history", "all teams");

    swarm.send(who, "DELETE", "/services/web", "").ok();
    swarm.send(user("b"), "POST", "/services/create", spec("web", "b", "namesake", 0)).ok();
    for (String path :
        List.of("/skep/v1/history/service/web", "/skep/v1/why/service/web", LOG + "&service=web")) {
      assertThat(swarm.get(who, path).body())
          .as(path)
          .contains("ServiceRemoved")
          .doesNotContain("namesake");
    }
    String removal =
        events(who, LOG + "&service=web&commands=true")
            .getLast()
            .path("cause")
            .asText()
            .replaceAll("^\\w+:| .*", "");
    assertThat(swarm.get(who, "/skep/v1/undo?request=" + removal).ok().body())
        .contains("web")
        .doesNotContain("namesake");
    assertThat(swarm.get(user("b"), "/skep/v1/undo?request=" + removal).status()).isEqualTo(404);
  }

  private static String answers(String team, List<String> paths) {
    return paths.stream().map(path -> swarm.get(user(team), path).body()).toList().toString();
  }

  private static List<JsonNode> events(String who, String path) {
    return swarm
        .get(who, path)
        .ok()
        .body()
        .lines()
        .filter(line -> line.startsWith("data: "))
        .map(line -> LocalDaemon.json(line.substring("data: ".length())))
        .toList();
  }

  private static long index() {
    return swarm.root().get("/skep/v1/overview").path("index").asLong();
  }

  private static String spec(String name, String team, String value, int replicas) {
    return ("{'Name':'%s','Labels':{'team':'%s'},'Mode':{'Replicated':{'Replicas':%d}},"
            + "'TaskTemplate':{'ContainerSpec':{'Image':'a','Env':['V=%s']}}}")
        .formatted(name, team, replicas, value);
  }

  /** No id has an underscore. */
  private static String mark(String team) {
    return "of_" + team;
  }

  private static String user(String team) {
    return mark(team) + "_user";
  }
}
