package io.skep.api.volume;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Status;
import io.skep.api.http.FakeEngine;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RawClient;
import io.skep.api.http.RawClient.Answer;
import io.skep.testbed.EngineVolumes;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.csi.Fault;
import io.skep.testbed.csi.Rpc;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Docker's routes for volumes, through a follower. The literal answers are those of Swarm 28. */
@Tag("integration")
final class VolumeRoutesTest {
  private static final String MODE =
      "'AccessMode':{'Scope':'single','Sharing':'none','MountVolume':{}}";
  private static final String INVALID = "rpc error: code = InvalidArgument desc = ";
  private static final EngineVolumes LOCAL = new EngineVolumes();

  @TempDir static Path folder;
  private static FakeEngine engine;
  private static TestDriver driver;
  private static LocalDaemon leader;
  private static LocalDaemon follower;
  private static LocalDaemon worker;

  @BeforeAll
  static void start() throws IOException {
    engine = FakeEngine.start(folder);
    engine.does(LOCAL);
    driver = TestDriver.start().acceptParameters("tier");
    leader = daemon("a", driver.socket("a"));
    follower = daemon("b", driver.socket("b"));
    worker = daemon("c", folder.resolve("silent.sock"));
    String address = leader.init();
    follower.join(leader, address, "Manager");
    worker.join(leader, address, "Worker");
  }

  private static LocalDaemon daemon(String host, Path socket) throws IOException {
    return new LocalDaemon(
        folder.resolve(host), engine.address(), "skep.volumes.drivers = [\"csi=" + socket + "\"]");
  }

  @AfterAll
  static void stop() throws IOException {
    List.of(worker, follower, leader).forEach(LocalDaemon::close);
    driver.close();
    engine.close();
  }

  /** The body has single quotes for double ones. */
  private static Answer send(
      LocalDaemon to, String method, String target, String body, String... headers) {
    String json = body.replace('\'', '"');
    try (RawClient client = RawClient.connect(ListenAddress.parse(to.host()))) {
      client.send(
          "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n%sContent-Length: %d\r\n\r\n%s"
              .formatted(
                  method,
                  target,
                  Stream.of(headers).map(each -> each + "\r\n").collect(Collectors.joining()),
                  json.length(),
                  json));
      return client.answer(method);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Answer send(String method, String target, String body) {
    return send(follower, method, target, body);
  }

  private static String spec(String name, String cluster) {
    return "{'Name':'%s','Driver':'csi:latest','ClusterVolumeSpec':{%s}}".formatted(name, cluster);
  }

  /** Returns the id, once the driver has created the volume. */
  private static String created(String name) {
    String id = follower.post("/volumes/create", spec(name, MODE)).at("/ClusterVolume/ID").asText();
    await().until(() -> follower.get("/volumes/" + id).path("ClusterVolume").has("Info"));
    return id;
  }

  private static void assertError(Answer answer, int status, String message) {
    assertThat(answer.status() + " " + LocalDaemon.json(answer.body()).path("message").asText())
        .startsWith(status + " " + message);
  }

  /** Leaves out ids, versions and times. */
  private static String form(Answer answer) {
    return answer.status()
        + " "
        + answer
            .body()
            .strip()
            .replace('"', '\'')
            .replaceAll("'[0-9a-z]{25}'", "ID")
            .replaceAll("'Index':\\d+", "'Index':N")
            .replaceAll("'[\\d-]{10}T[\\d:.]+Z'", "TIME")
            .replaceAll("'[\\d-]{10} [\\d:.]+ \\+0000 UTC'", "GO");
  }

  private static List<String> listed(LocalDaemon by, String target) {
    return by.get(target)
        .path("Volumes")
        .valueStream()
        .map(each -> each.path("Name").asText())
        .toList();
  }

  private static List<String> filtered(String name, String value) {
    String filters = "{\"%s\":[\"%s\"]}".formatted(name, value);
    return listed(
        follower, "/volumes?filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8));
  }

  @Test
  void aNewVolumeHasSwarmsKeysInSwarmsOrder() {
    String start =
        "201 {'ClusterVolume':{'ID':ID,'Version':{'Index':N},'CreatedAt':TIME,'UpdatedAt':TIME,'Spec':{";
    Fault slow = driver.when(Rpc.CREATE).hang();
    assertThat(form(send("POST", "/volumes/create", spec("min", MODE))))
        .isEqualTo(
            start
                + MODE
                + ",'Availability':'active'}},'CreatedAt':GO,'Driver':'csi:latest','Labels':null,"
                + "'Mountpoint':'','Name':'min','Options':null,'Scope':'global'}");
    follower.post("/secrets/create", "{'Name':'pw','Data':'eA=='}");
    String full =
        "'Group':'g','AccessMode':{'Scope':'multi','Sharing':'onewriter','MountVolume':{'FsType':'ext4','MountFlags':['noatime']}},"
            + "'AccessibilityRequirements':{'Requisite':[{'Segments':{'zone':'a'}}],'Preferred':[{'Segments':{'zone':'a'}}]},"
            + "'CapacityRange':{'RequiredBytes':1000,'LimitBytes':2000},'Secrets':[{'Key':'password','Secret':%s}],'Availability':'active'";
    String body =
        spec("full", full.formatted("'pw'"))
            .replace("'Driver'", "'DriverOpts':{'tier':'fast'},'Labels':{'l':'1'},'Driver'");
    assertThat(form(send("POST", "/volumes/create", body)))
        .isEqualTo(
            start
                + full.formatted("ID")
                + "}},'CreatedAt':GO,'Driver':'csi:latest','Labels':{'l':'1'},"
                + "'Mountpoint':'','Name':'full','Options':{'tier':'fast'},'Scope':'global'}");
    assertThat(
            form(
                send(
                    "POST",
                    "/volumes/create",
                    spec("both", "'AccessMode':{'MountVolume':{},'BlockVolume':{}}"))))
        .contains(MODE);
    assertThat(
            form(send("POST", "/volumes/create", spec("block", "'AccessMode':{'BlockVolume':{}}"))))
        .contains("'Sharing':'none','BlockVolume':{}}");
    slow.release();
    assertError(send("DELETE", "/secrets/pw", ""), 400, INVALID + "secret 'pw' is in use");
  }

  @Test
  void whatSwarmRefusesHasItsMessage() {
    created("taken");
    Map.of(
            spec("", MODE),
            "meta: name must be provided",
            spec("x", ""),
            "AccessMode must not be nil",
            spec("x", "'AccessMode':{}"),
            "Volume AccessMode must specify either Mount or Block access type",
            spec("x", MODE + ",'Secrets':[{'Key':'k','Secret':'nope'}]"),
            "secret not found: nope")
        .forEach(
            (body, words) ->
                assertError(send("POST", "/volumes/create", body), 400, INVALID + words));
    assertError(
        send("POST", "/volumes/create", spec("TAKEN", MODE)),
        500,
        "rpc error: code = Unknown desc = name conflicts with an existing object");
    assertError(
        send(worker, "POST", "/volumes/create", spec("x", MODE)),
        503,
        "This node is not a swarm manager. Worker nodes");
  }

  @Test
  void unlikeSwarmItRefusesWhatCouldNeverWork() {
    Map.of(
            spec("a b/c!", MODE),
            "volume name",
            spec("x", MODE).replace("csi:latest", ""),
            "driver",
            spec("x", MODE).replace("csi:latest", "local"),
            "driver",
            spec("x", MODE.replace("single", "a")),
            "scope",
            spec("x", MODE + ",'Availability':'c'"),
            "availability",
            spec("x", MODE + ",'CapacityRange':{'RequiredBytes':5,'LimitBytes':1}"),
            "capacity")
        .forEach(
            (body, words) ->
                assertError(send("POST", "/volumes/create", body), 400, INVALID + words));
  }

  @Test
  void workersAndOldClientsKnowOnlyLocalVolumes() {
    String id = created("seen");
    for (String name : List.of("seen", "SEEN", id, id.substring(0, 8))) {
      assertThat(follower.get("/volumes/" + name).path("Name").asText()).isEqualTo("seen");
    }
    assertError(send("GET", "/volumes/see", ""), 404, "volume see not found");
    for (String method : List.of("GET", "DELETE")) {
      assertError(send(worker, method, "/volumes/seen", ""), 404, "get seen: no such volume");
      assertError(send(method, "/v1.41/volumes/seen", ""), 404, "get seen: no such volume");
    }
    assertThat(listed(follower, "/volumes")).contains("seen");
    assertThat(listed(worker, "/volumes")).doesNotContain("seen");
    assertThat(listed(follower, "/v1.41/volumes")).doesNotContain("seen");
    assertThat(follower.post("/v1.41/volumes/create", spec("old", MODE)).path("Scope").asText())
        .isEqualTo("local");
  }

  @Test
  void aLocalVolumeComesFirstEvenWithForce() {
    created("twin");
    LOCAL.names().add("twin");
    assertThat(follower.get("/volumes/twin").path("Scope").asText()).isEqualTo("local");
    assertThat(listed(follower, "/volumes")).filteredOn("twin"::equals).hasSize(2);
    assertThat(send("DELETE", "/volumes/twin?force=1", "").status()).isEqualTo(204);
    assertThat(follower.get("/volumes/twin").path("Scope").asText()).isEqualTo("global");
  }

  @Test
  void unlikeInSwarmFiltersApply() {
    created("sieved");
    assertThat(filtered("name", "siev")).contains("sieved");
    assertThat(filtered("driver", "csi")).contains("sieved");
    Map.of("name", "other", "driver", "local", "label", "l=1", "dangling", "true")
        .forEach((name, value) -> assertThat(filtered(name, value)).doesNotContain("sieved"));
  }

  @Test
  void anUpdateTakesOnlyTheAvailability() {
    String id = created("moody");
    String before = follower.get("/volumes/moody").at("/ClusterVolume/Version/Index").asText();
    String update = "/volumes/" + id + "?version=" + before;
    String pause = "{'Spec':{'Availability':'pause','Group':'changed'}}";
    for (String body : List.of("", "{}", "{'Spec':{}}", pause)) {
      assertThat(form(send("PUT", update, body))).isEqualTo("200 ");
    }
    assertThat(form(send("GET", "/volumes/moody", "")))
        .contains("'Spec':{" + MODE + ",'Availability':'pause'},'Info':{'CapacityBytes':");
    assertThat(form(send("GET", "/volumes/moody?asOf=" + before, ""))).contains("'active'");
    assertThat(follower.skep("diff", "--from", before).orThrow())
        .contains("moody", "active -> pause");
    assertError(
        send("PUT", update, pause), 500, "rpc error: code = Unknown desc = update out of sequence");
    assertError(
        send("PUT", "/volumes/" + id, pause),
        400,
        "invalid swarm object version '': strconv.ParseUint: parsing \"\": invalid syntax");
    assertError(send("PUT", "/volumes/nope?version=1", pause), 404, "volume nope not found");
    assertError(
        send(worker, "PUT", update, pause),
        503,
        "volume update only valid for cluster volumes, but swarm is unavailable");
    String byName =
        "/v1.41/volumes/moody?version="
            + follower.get("/volumes/moody").at("/ClusterVolume/Version/Index");
    assertError(send("PUT", byName, pause.replace("pause", "x")), 400, INVALID + "availability");
    assertThat(form(send("PUT", byName, pause.replace("pause", "drain")))).isEqualTo("200 ");
  }

  @Test
  void aRemovalDestroysTheDataUnlessItIsForced() {
    String id = created("doomed");
    created("spared");
    Fault slow = driver.when(Rpc.DELETE).of("doomed").hang();
    for (String name : List.of(id.substring(0, 8), "doomed", "spared?force=1", "nope?force=1")) {
      assertThat(form(send("DELETE", "/volumes/" + name, ""))).isEqualTo("204 ");
    }
    slow.release();
    await().until(() -> send("GET", "/volumes/doomed", "").status() == 404);
    assertError(send("DELETE", "/volumes/spared", ""), 404, "volume spared not found");
    assertThat(driver.volumes()).contains("spared").doesNotContain("doomed");
  }

  @Test
  void aKeyCreatesOnceAndADryRunNever() {
    assertError(send("POST", "/volumes/create?dryRun=true", spec("once", MODE)), 400, "dryRun");
    Answer first =
        send(follower, "POST", "/volumes/create", spec("once", MODE), "Idempotency-Key: k");
    Answer again =
        send(leader, "POST", "/volumes/create", spec("once", MODE), "Idempotency-Key: k");
    assertThat(List.of(first.status(), again.status())).containsOnly(201);
    assertThat(again.body()).isEqualTo(first.body());
    assertError(send("DELETE", "/volumes/once?dryRun=true", ""), 400, "dryRun");
    assertThat(listed(follower, "/volumes")).contains("once");
  }

  @Test
  void aProblemIsNamedWhereverAnOperatorLooks() {
    follower.post("/volumes/create", spec("orphan", MODE).replace("csi:latest", "absent"));
    await().until(() -> follower.get("/volumes/orphan").has("Status"));
    String problem = "driver absent is not installed";
    assertThat(follower.get("/volumes/orphan").at("/Status/Error").asText()).contains(problem);
    for (String command :
        List.of(
            "volume ls",
            "volume ls --json",
            "why orphan",
            "why --kind volume orphan",
            "log --object orphan",
            "health",
            "doctor")) {
      assertThat(follower.skep(command.split(" ")).out()).as(command).contains("orphan", problem);
    }
    JsonNode health = follower.get("/skep/v1/health");
    assertThat(health.path("warnings").toString())
        .contains("Driver absent is missing on manager")
        .doesNotContain("Driver csi");
    assertThat(send("GET", "/skep/v1/metrics", "").body())
        .containsPattern("skep_volumes_with_problems [1-9]")
        .containsPattern("skep_volumes.state=.creating.. [1-9]");
    assertThat(worker.skep("health").out()).contains("A CSI driver of this node does not answer");
  }

  @Test
  void aVolumeLeavesItsNodeOnlyWhenNoTaskUsesItThere() {
    created("busy");
    List<Fault> faults =
        Stream.of(Rpc.ATTACH, Rpc.DETACH)
            .map(rpc -> driver.when(rpc).of("busy").fail(Status.Code.INTERNAL, "no cable"))
            .toList();
    follower.post(
        "/services/create",
        "{'Name':'db','TaskTemplate':{'ContainerSpec':{'Image':'a:1','Mounts':[{'Type':'cluster','Source':'busy','Target':'/d'}]}}}");
    await().until(() -> follower.get("/volumes/busy").has("Status"));
    assertThat(form(send("GET", "/volumes/busy", "")))
        .contains("'PublishStatus':[{'NodeID':ID,'State':'pending-publish'}],'Info'");
    String node =
        follower.get("/volumes/busy").at("/ClusterVolume/PublishStatus/0/NodeID").asText();
    assertThat(follower.skep("volume", "ls").orThrow())
        .contains("(attaching: db.1", "busy: cannot attach");
    assertError(
        send("DELETE", "/volumes/busy", ""),
        400,
        "rpc error: code = FailedPrecondition desc = volume is still in use");
    assertThat(follower.skep("volume", "release", "busy").err())
        .contains("is on no node that is down or removed");
    assertThat(follower.skep("volume", "release", "busy", "no-such").err())
        .contains("is not attached to no-such (it is attached to ");
    assertThat(follower.skep("volume", "release", "busy", node).err())
        .contains("is not down, and task db.1");
    assertError(send("POST", "/skep/v1/volumes/busy/release", "{'Node':'x'}"), 400, "invalid body");

    assertThat(send("DELETE", "/volumes/busy?force=1", "").status()).isEqualTo(204);
    assertThat(listed(follower, "/volumes")).doesNotContain("busy");
    assertThat(follower.skep("volume", "ls").orThrow()).containsPattern("busy .* removed");
    send("DELETE", "/services/db", "");
    await()
        .until(
            () ->
                follower
                    .skep("volume", "release", "busy", node)
                    .err()
                    .contains("--without-driver"));
    assertThat(follower.skep("volume", "release", "busy", node, "--without-driver").orThrow())
        .startsWith("Released volume busy from ");
    assertThat(follower.skep("volume", "ls").orThrow()).doesNotContain("busy");
    faults.forEach(Fault::release);
  }
}
