package io.skep.api.openapi;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.api.access.EventsOfRoutes;
import io.skep.api.http.FakeEngine;
import io.skep.api.http.RawClient;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.testbed.FreePorts;
import io.skep.testbed.JsonServer;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.csi.Rpc;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every operation is sent to real daemons, and every answer is as the document says. */
@Tag("integration")
final class AnswersTest {
  private static final String SKEP = "/skep/v1";
  private static final String BATCH = "application/cloudevents-batch+json";
  private static final String WEB =
      """
      {'Name':'web','Labels':{'com.docker.stack.namespace':'shop'},
       'Mode':{'Replicated':{'Replicas':2}},'EndpointSpec':{'Ports':[{'TargetPort':80}]},
       'UpdateConfig':{'Parallelism':0,'Monitor':1000000},
       'TaskTemplate':{'Networks':[{'Target':'net'}],
         'Placement':{'Constraints':['node.role==manager'],
                      'Preferences':[{'Spread':{'SpreadDescriptor':'node.labels.zone'}}]},
         'Resources':{'Limits':{'MemoryBytes':9000000},'Reservations':{'NanoCPUs':1000000}},
         'ContainerSpec':{'Image':'a:1','Env':['PASSWORD=x','TIMEOUT=30'],
           'Mounts':[{'Type':'volume','Source':'data','Target':'/data'}]}}}\
      """;

  private final Contract contract = new Contract();

  @TempDir Path folder;
  private LocalDaemon manager;
  private InMemoryEngine containers;
  private CheckedClient api;

  @Test
  void everyOperationAnswersAsDescribed() throws IOException, GeneralSecurityException {
    try (FakeEngine engine = FakeEngine.start(folder);
        TestDriver driver = TestDriver.start()) {
      engine.does(AnswersTest::asEngine);
      String key;
      try (LocalDaemon first =
          new LocalDaemon(
              folder.resolve("manager"),
              engine.address(),
              own -> containers = (InMemoryEngine) own,
              "skep.volumes.drivers = [\"csi=" + driver.socket("a") + "\"]")) {
        manager = first;
        api = new CheckedClient(contract, manager);
        theRoutesAreTheDaemons();
        api.refused(503, "GET", "/services", "");
        String address = "127.0.0.1:" + FreePorts.next();
        api.post(
            "/swarm/init", "{'ListenAddr':'%s','AdvertiseAddr':'127.0.0.1'}".formatted(address));
        payloads();
        services();
        crash();
        tasks();
        terminal();
        run();
        nodes(address);
        canaries();
        volumes(driver);
        subscriptions();
        operations();
        deployments();
        access();
        history();
        api.delete("/services/web");
        key = autolock();
        everyChangeIsAnEventOfItsClient();
      }
      try (LocalDaemon locked = new LocalDaemon(folder.resolve("manager"), engine.address())) {
        api.at(locked.host()).refused(503, "GET", SKEP + "/health", "");
        for (String command : List.of("why web", "log", "stats", "export --out " + folder + "/e")) {
          assertThat(locked.skep(command.split(" ")).err()).as(command).contains("swarm unlock");
        }
        api.at(locked.host()).post("/swarm/unlock", "{'UnlockKey':'%s'}".formatted(key));
      }
    }
    assertThat(String.join("\n", api.faults())).isEmpty();
    assertThat(contract.neverSeen()).as("responses that this test must get too").isEmpty();
  }

  private void canaries() {
    String spec =
        "{'Name':'tried','Labels':{'io.skep.canary':'1','com.docker.stack.namespace':'trial'},"
            + "'TaskTemplate':{'ForceUpdate':%d,'ContainerSpec':{'Image':'a:1'}}}";
    api.post("/services/create", spec.formatted(0));
    api.refused(400, "POST", SKEP + "/services/tried/promote", "");
    api.refused(404, "POST", SKEP + "/stacks/trial/promote", "");
    int forced = 0;
    for (String object : List.of("/services/tried", "/stacks/trial")) {
      String update =
          "/services/tried/update?version=" + api.get("/services/tried").at("/Version/Index");
      api.post(update + "&dryRun=true", spec.formatted(++forced));
      api.post(update, spec.formatted(forced));
      await().until(() -> api.get("/services/tried").toString().contains("skep promote"));
      api.post(SKEP + object + "/promote");
    }
    api.delete("/services/tried");
  }

  private void volumes(TestDriver driver) {
    String spec =
        "{'Name':'disk','Driver':'csi','ClusterVolumeSpec':{'Group':'g','AccessMode':{'MountVolume':{}}}}";
    String all = SKEP + "/volumes";
    Stream.of(Rpc.ATTACH, Rpc.DETACH)
        .forEach(rpc -> driver.when(rpc).fail(Status.Code.INTERNAL, "no cable"));
    api.with("Idempotency-Key", "v").post("/volumes/create", spec);
    api.post(
        "/services/create",
        "{'Name':'db','TaskTemplate':{'ContainerSpec':{'Image':'a:1','Mounts':[{'Type':'cluster','Source':'group:g','Target':'/d'}]}}}");
    await()
        .until(
            () ->
                !api.get(all).at("/volumes/0/nodes").isEmpty()
                    && !api.get(all).at("/volumes/0/problems").isEmpty());
    api.get("/volumes");
    api.refused(409, "POST", all + "/disk/release", "{}");
    String node = api.get("/volumes/disk").at("/ClusterVolume/PublishStatus/0/NodeID").asText();
    api.delete("/services/db");
    await()
        .until(
            () ->
                api.send(
                            "POST",
                            all + "/disk/release",
                            "{'node':'%s','withoutDriver':true}".formatted(node))
                        .status()
                    == 200);
    String update =
        "/volumes/disk?version=" + api.get("/volumes/disk").at("/ClusterVolume/Version/Index");
    assertThat(api.send("PUT", update, "{'Spec':{'Availability':'drain'}}").status())
        .isEqualTo(200);
    api.get(SKEP + "/why/volume/disk?told=true");
    api.get(SKEP + "/history/volume/disk");
    api.delete("/volumes/disk?force=true");
  }

  private void theRoutesAreTheDaemons() {
    List<String> served = manager.routeNames().stream().map(each -> each.replace("*", "")).toList();
    List<String> described = contract.routes();
    assertThat(described).filteredOn(route -> !served.contains(route)).as("not served").isEmpty();
    assertThat(served)
        .filteredOn(route -> route.contains(" /skep/") && !described.contains(route))
        .as("not described")
        .isEmpty();
    assertThat(api.get(SKEP + "/openapi.json")).isEqualTo(OpenApi.build());
  }

  private void everyChangeIsAnEventOfItsClient() {
    assertThat(EventsOfRoutes.missingFrom(api.messages(SKEP + "/events")))
        .as("ReleasesTest has an upgrade to finish, and acknowledgements are written in batches")
        .containsExactly(
            "POST " + SKEP + "/upgrade/finish", "POST " + SKEP + "/subscriptions/{id}/ack");
  }

  private void deployments() {
    String deploy = SKEP + "/stacks/blog/deploy";
    String last = SKEP + "/deployments/blog";
    String good =
        "{'compose':{'services':{'web':{'image':'a:1','deploy':{'update_config':{'monitor':'1ms'}}}}}}";
    Runnable toEnd = () -> await().until(() -> api.get(last).has("endedAt"));
    api.post(deploy + "?dryRun=true", good);
    api.post(deploy, good);
    toEnd.run();
    for (String verb : List.of("restart", "stop", "start")) {
      api.post(SKEP + "/stacks/blog/" + verb + "?dryRun=true", "{'services':['blog_web']}");
      api.post(SKEP + "/stacks/blog/" + verb, "{}");
      toEnd.run();
    }
    api.post(last + "/undo?dryRun=true", "{}");
    api.post(last + "/undo", "{'message':'too early'}");
    toEnd.run();
    api.post(deploy, good.replace("1ms", "1h"));
    api.refused(409, "POST", deploy, good);
    api.post(last + "/cancel", "{}");
    toEnd.run();
    api.post(
        deploy,
        "{'compose':{'services':{'web':{'image':'none:1','deploy':{'restart_policy':{'condition':'none'}}}}}}");
    toEnd.run();
    api.get(last + "/output");
    api.delete(last + "/output");
    api.get(SKEP + "/deployments?stack=blog");
  }

  private void payloads() {
    for (String kind : List.of("/secrets", "/configs")) {
      api.post(kind + "/create", "{'Name':'old','Data':'eA=='}");
      api.post(kind + "/create", "{'Name':'kept','Data':'eA=='}");
      api.refused(409, "POST", kind + "/create", "{'Name':'kept','Data':'eA=='}");
      api.get(kind);
      api.post(update(kind + "/old"), "{'Name':'old','Labels':{'a':'b'}}");
      api.delete(kind + "/old");
    }
    api.post("/networks/create", "{'Name':'old','Driver':'overlay'}");
    api.post("/networks/create", "{'Name':'net','Driver':'overlay'}");
    api.get("/networks");
    api.get("/networks/net?verbose=true");
    api.delete("/networks/old");
  }

  private void services() {
    api.post("/services/create?dryRun=true", WEB);
    api.with("Idempotency-Key", "a").post("/services/create", WEB);
    api.with("Idempotency-Key", "a").post("/services/create", WEB);
    api.with("Idempotency-Key", "a").refused(422, "POST", "/services/create", "{'Name':'b'}");
    manager.awaitRunning(2);

    String next = WEB.replace("TIMEOUT=30", "TIMEOUT=3");
    api.refused(500, "POST", "/services/web/update?version=1", next);
    api.post(update("/services/web") + "&dryRun=true", next);
    api.post(update("/services/web"), next);
    await()
        .until(
            () -> api.get("/services/web").at("/UpdateStatus/State").asText().equals("completed"));
    api.post(SKEP + "/services/web/rollback?revision=1&dryRun=true");
    api.post(SKEP + "/services/web/rollback?revision=1");
    await()
        .until(
            () ->
                api.get("/services/web")
                    .at("/UpdateStatus/State")
                    .asText()
                    .equals("rollback_completed"));
    api.get(SKEP + "/services/web/revisions");
    api.get(SKEP + "/services/web/revisions?limit=1&fold=true");

    api.post(
        "/services/create",
        """
        {'Name':'nightly','Mode':{'ReplicatedJob':{}},'Labels':{'io.skep.cron':'0 3 * * *'},
         'TaskTemplate':{'ContainerSpec':{'Image':'a:1'},
                         'Placement':{'Constraints':['node.labels.gpu==yes']}}}\
        """);
    api.post(
        "/services/create", "{'Name':'broken','TaskTemplate':{'ContainerSpec':{'Image':'none'}}}");
    await().until(() -> api.get("/tasks").findValuesAsText("State").contains("rejected"));
    api.get("/services?status=true");
    api.get("/services/web?insertDefaults=true");
    api.refused(404, "GET", "/services/none", "");
    api.get(SKEP + "/overview");
    api.follow(SKEP + "/overview?follow=true");
    api.get(SKEP + "/why/service/broken?told=true");
    for (String part : List.of("health", "usage?seconds=600", "lines?limit=5", "output")) {
      api.get(SKEP + "/services/web/" + part);
      api.get(SKEP + "/services/broken/" + part);
    }
    api.get(SKEP + "/services/web/lines?download=true");
    api.get(SKEP + "/services/nightly/runs");
    api.get(SKEP + "/resources");
    api.get(SKEP + "/hosts");
    api.get(SKEP + "/timeline");
    api.send("GET", SKEP + "/health", "");
    api.delete(SKEP + "/services/broken/output");
    api.delete("/services/broken");
  }

  private void crash() {
    api.post(
        "/services/create",
        "{'Name':'once','TaskTemplate':{'ContainerSpec':{'Image':'a:1'},'RestartPolicy':{'Condition':'none'}}}");
    String service = api.get("/services/once").path("ID").asText();
    String container =
        manager.awaitRunning(3).stream()
            .filter(task -> task.path("ServiceID").asText().equals(service))
            .map(task -> "once.1." + task.path("ID").asText())
            .findFirst()
            .orElseThrow();
    containers.writeOutput(container, true, "out of luck\n".getBytes(StandardCharsets.UTF_8));
    assertThat(api.get(SKEP + "/services/once/lines").path("lines")).hasSize(1);
    containers.crash(container, 3);
    await().until(() -> !api.get(SKEP + "/services/once/output").at("/tasks/0/lines").isEmpty());
    api.get(SKEP + "/why/task/once.1?told=true");
    api.delete("/services/once");
  }

  private void tasks() {
    String task = manager.awaitRunning(2).getFirst().path("ID").asText();
    api.get("/tasks/" + task);
    api.get("/tasks/" + task + "/logs?stdout=true");
    api.get("/services/web/logs?stdout=true&tail=5");
    api.get(SKEP + "/tasks/web.1/explain");
    api.get(SKEP + "/networks/net/explain");
    api.get(SKEP + "/networks/check");
    api.get(SKEP + "/networks/trace?from=web.1&to=web");
  }

  private void terminal() throws IOException {
    String container =
        manager.awaitRunning(2).getFirst().at("/Status/ContainerStatus/ContainerID").asText();
    manager.post("/containers/" + container + "/exec", "{'Cmd':['sh'],'Tty':true}");
    String target = SKEP + "/exec/shell/terminal";
    try (RawClient terminal = api.open("POST", target, "")) {
      api.check("POST", target, "", new RawClient.Answer(terminal.head(), ""));
      api.post(SKEP + "/exec/shell/input", "exit");
    }
  }

  private void run() throws IOException {
    String target = SKEP + "/services/web/run";
    String body = "{'Cmd':['sh'],'Tty':true,'AttachStdin':true}".replace('\'', '"');
    api.refused(409, "POST", target, "{'Cmd':['sh'],'Slot':9}");
    String list = "/tasks?filters=%7B%22label%22:%5B%22io.skep.run%22%5D%7D";
    try (RawClient run = api.open("POST", target, body)) {
      api.check("POST", target, body, new RawClient.Answer(run.head(), ""));
      await().until(() -> api.get(list).at("/0/Status/State").asText().equals("running"));
      String steps = SKEP + "/runs/" + api.get(list).at("/0/ID").asText();
      api.post(steps + "/input", "exit");
      api.post(steps + "/resize?h=24&w=80");
      api.post(steps + "/signal?signal=INT");
    }
    await().until(() -> api.get(list).isEmpty());
  }

  private void nodes(String address) throws IOException {
    String first = api.get("/nodes").at("/0/ID").asText();
    api.get(SKEP + "/nodes/" + first + "/drain-plan?deadline=1m");
    api.get(SKEP + "/nodes/" + first + "/drain");
    api.get(SKEP + "/nodes/" + first + "/usage");
    String token =
        api.post(SKEP + "/tokens", "{'ttlSeconds':3600,'uses':2}").path("token").asText();
    api.post(
        "/services/create",
        "{'Name':'pair','Mode':{'Replicated':{'Replicas':2}},'TaskTemplate':{'ContainerSpec':{'Image':'a:1'}}}");
    manager.awaitRunning(4);
    try (LocalDaemon worker = new LocalDaemon(folder.resolve("worker"))) {
      api.at(worker.host())
          .post(
              "/swarm/join",
              "{'ListenAddr':'127.0.0.1:%d','AdvertiseAddr':'127.0.0.1','RemoteAddrs':['%s'],'JoinToken':'%s'}"
                  .formatted(FreePorts.next(), address, token));
      api.at(worker.host()).post(SKEP + "/address", "{'address':'127.0.0.1'}");
      api.post(SKEP + "/rebalance?dryRun=true", "{'services':[]}");
      await()
          .until(
              () -> api.post(SKEP + "/rebalance", "{'services':['pair']}").findValue("to") != null);
      api.delete("/services/pair");
      moves(first, worker);
      api.at(worker.host()).post("/swarm/leave?force=true");
    }
    for (JsonNode node : api.get("/nodes")) {
      if (!node.has("ManagerStatus")) {
        api.delete("/nodes/" + node.path("ID").asText() + "?force=true");
      }
    }
    String labelled = "{'Role':'manager','Availability':'active','Labels':{'zone':'a'}}";
    // The node's own reports change its version too.
    await().until(() -> api.send("POST", update("/nodes/" + first), labelled).status() == 200);
    api.delete(SKEP + "/tokens/" + api.get(SKEP + "/tokens").at("/tokens/0/id").asText());
  }

  /** A job that shares the volume holds the first move up. */
  private void moves(String from, LocalDaemon worker) throws IOException {
    containers.withVolumes(Files.createDirectory(folder.resolve("volumes")));
    worker.engine().withVolumes(Files.createDirectory(folder.resolve("new-volumes")));
    String spec =
        "{'Name':'%s','Mode':{'%s':{}},'Labels':{'io.skep.data.on':'%s'},'TaskTemplate':{'ContainerSpec':"
            + "{'Image':'a:1','Mounts':[{'Type':'volume','Source':'rows','Target':'/d'}]}}}";
    api.post("/services/create", spec.formatted("db", "Replicated", from));
    api.post("/services/create", spec.formatted("dump", "ReplicatedJob", from));
    await()
        .until(
            () ->
                api.get("/tasks?filters=%7B%22service%22:%5B%22dump%22%5D%7D")
                    .toString()
                    .contains("\"started\""));
    Files.writeString(folder.resolve("volumes/rows/_data/table"), "one");
    api.get(SKEP + "/move-plan?slot=db.1");
    String moves = SKEP + "/nodes/" + from + "/moves";
    api.post(moves + "/" + api.post(moves, "{'slot':'db'}").path("id").asText() + "/cancel");
    api.delete("/services/dump");
    await().untilAsserted(() -> api.post(moves, "{'slot':'db'}"));
    manager.skep("data", "watch", "db").orThrow();
    api.get(SKEP + "/moves/db");
    api.get(SKEP + "/moves");
    oldCopies(from);
    restore(worker);
    api.delete("/services/db");
  }

  private void oldCopies(String from) throws IOException {
    String data = SKEP + "/services/db/data/";
    api.post(SKEP + "/data/prune?dryRun=true", "{'service':'db'}");
    api.get(SKEP + "/data?sizes=true");
    api.post(data + "return", "{'to':'" + from + "'}");
    await()
        .until(() -> containers.volumeUsers("rows").stream().anyMatch(VolumeSurvey.User::running));
    await().until(() -> manager.skep("data", "move", "--yes", "db").exit() == 0);
    api.post(data + "return", "{'to':'" + from + "'}");
    await()
        .until(
            () ->
                api.post(SKEP + "/data/prune", "{'service':'db'}")
                    .findValuesAsText("kept")
                    .contains(""));

    loseVolume();
    scaleWithPolicy(1, "0s");
    await()
        .until(() -> api.get(SKEP + "/data?service=db").toString().contains("has lost its data"));
    api.post(data + "accept");
    loseVolume();
    api.post(data + "start-empty", "{'slot':1}");
  }

  private void restore(LocalDaemon worker) throws IOException {
    String data = SKEP + "/services/db/data/";
    List<InMemoryEngine> engines = List.of(containers, worker.engine());
    engines.forEach(it -> it.withImage("backup:1", Program.exitsAfter(Duration.ZERO, 0)));
    api.refused(409, "GET", data + "restore", "");
    api.post(
        "/services/create",
        "{'Name':'backup','Mode':{'ReplicatedJob':{}},"
            + "'Labels':{'io.skep.backup':'true','io.skep.backup.restore':'restore'},"
            + "'TaskTemplate':{'ContainerSpec':{'Image':'backup:1',"
            + "'Mounts':[{'Type':'volume','Source':'rows','Target':'/d','ReadOnly':true}]}}}");
    String node = api.get(data + "restore").path("node").asText();
    String body = "{'Cmd':['restore'],'Detach':true,'Restores':'db.1','Node':'" + node + "'}";
    assertThat(api.send("POST", SKEP + "/services/backup/run", body).body())
        .contains("\"id\"")
        .doesNotContain("error");
    String run =
        await().until(() -> api.get(data + "restore").at("/run/id").asText(), id -> !id.isEmpty());
    await()
        .until(
            () -> {
              engines.forEach(InMemoryEngine::tick);
              return api.get("/tasks/" + run).at("/Status/State").asText().equals("complete");
            });
    api.refused(409, "POST", data + "restore", "{'run':'" + run + "'}");
    Path filled =
        Files.createDirectories(folder.resolve("volumes/rows.restored-" + run + "/_data"));
    Files.writeString(filled.resolve("table"), "restored");
    api.post(data + "restore", "{'run':'" + run + "'}");
    await().until(() -> api.get(SKEP + "/data?service=db").findValue("lastBackup") != null);
    api.delete("/services/backup");
    api.post(
        "/services/create",
        "{'Name':'site','Mode':{'Replicated':{'Replicas':0}},'TaskTemplate':{'ContainerSpec':{'Image':'a:1'}},"
            + "'Labels':{'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`a.example.com`)'}}");
    api.get(SKEP + "/domains");
    api.delete("/services/site");
  }

  private void loseVolume() throws IOException {
    await()
        .until(() -> containers.volumeUsers("rows").stream().anyMatch(VolumeSurvey.User::running));
    Files.writeString(folder.resolve("volumes/rows/_data/table"), "two");
    await()
        .until(
            () ->
                api.get(SKEP + "/data?service=db")
                    .at("/volumes/0/state")
                    .asText()
                    .equals("filled"));
    scaleWithPolicy(0, "never");
    await().until(() -> containers.volumeUsers("rows").isEmpty());
    containers.volumes().removeIfUnused("rows");
    await().until(() -> api.get(SKEP + "/data?service=db").toString().contains("lacks its data"));
  }

  private void scaleWithPolicy(int replicas, String policy) {
    JsonNode service = api.get("/services/db");
    ObjectNode spec = service.path("Spec").deepCopy();
    spec.withObject("/Mode/Replicated").put("Replicas", replicas);
    spec.withObject("/Labels").put("io.skep.data.move", policy);
    api.post("/services/db/update?version=" + service.at("/Version/Index"), spec.toString());
  }

  private void subscriptions() throws IOException {
    String all = SKEP + "/subscriptions";
    api.post(all, "{'name':'pull','types':['service'],'service':'web','commands':true,'after':0}");
    api.messages(all + "/pull/events");
    JsonNode batch = api.with("Accept", BATCH).get(all + "/pull/events?limit=2&told=true");
    api.post(all + "/pull/ack?index=" + batch.at("/0/id").asText());
    try (JsonServer receiver = new JsonServer()) {
      api.post(all, "{'name':'push','webhook':{'url':'%s'}}".formatted(receiver.url()));
      api.post(
          all,
          "{'name':'lost','after':0,'types':['swarm'],'webhook':{'url':'http://127.0.0.1:%d','retrySeconds':1}}"
              .formatted(FreePorts.next()));
      await().until(() -> !api.get(all + "/lost").path("undelivered").isEmpty());
      api.post(all + "/lost/redeliver");
      api.delete(all + "/lost");
      api.get(all);
      api.get(all + "/push");
      api.delete(all + "/push");
    }
  }

  private void operations() throws GeneralSecurityException {
    await().until(() -> api.send("GET", SKEP + "/health", "").status() == 200);
    for (String path : List.of("/metrics", "/doctor", "/upgrade", "/retention", "/export")) {
      api.get(SKEP + path);
    }
    api.post(SKEP + "/upgrade/finish");
    api.post(SKEP + "/upgrade/defaults?dryRun=true&release=0.3.0");
    api.post(SKEP + "/upgrade/defaults?release=0.4.0");
    api.post(SKEP + "/upgrade/defaults");
    api.post(SKEP + "/migration/find-data", "{'sources':['data','/srv']}");
    api.post(SKEP + "/migration/finish");
    String recipient = new X25519KeyPairGenerator().generateKeyPair().getPublic().toString();
    api.post(SKEP + "/backup", "{'recipients':['%s']}".formatted(recipient));
    api.post(SKEP + "/backup/saved");
    for (String path :
        List.of(
            "key",
            "checkpoint",
            "add-checkpoint?old=0",
            "events/1",
            "tile/0/000.p%2F2",
            "tile/entries/000.p%2F2")) {
      api.get(SKEP + "/proof/" + path);
    }
  }

  private void access() {
    String access = SKEP + "/access";
    api.get(access);
    api.post(access + "/enable");
    api.post(access + "/roles", "{'role':'reader','rules':['read:service']}");
    String link = api.post(SKEP + "/ui/links", "{'port':0}").path("url").asText();
    CheckedClient port = api.at("tcp://" + URI.create(link).getAuthority());
    CheckedClient alice = user(port, "alice", "admin");
    CheckedClient bob = user(port, "bob", "admin");
    CheckedClient carol = user(port, "carol", "reader");
    carol.refused(403, "DELETE", "/services/web", "");
    for (String path :
        List.of(
            "/events?told=true",
            "/history/service/web",
            "/why/task/web.1",
            "/overview",
            "/resources")) {
      carol.get(SKEP + path);
    }
    port.refused(401, "GET", access + "/self", "");
    alice.get(access + "/self");

    api.post(access + "/protection", "{'rules':['delete:service,config']}");
    bob.post(heldBack(alice, "/services/nightly"));
    alice.delete("/services/nightly");
    bob.post(heldBack(alice, "/services/web") + "/reject", "{'reason':'it is needed'}");
    alice.delete(heldBack(alice, "/configs/kept"));
    alice.get(access + "/approvals?all=true");
    api.post(access + "/protection", "{'rules':[]}");

    alice.delete(SKEP + "/ui/session");
    api.delete(access + "/credentials/" + api.get(access).at("/credentials/0/id").asText());
    api.post(access + "/rotate-ca?force=true");
  }

  /** Tries to remove a protected object, and returns the path of the approval that this needs. */
  private static String heldBack(CheckedClient client, String object) {
    client.refused(403, "DELETE", object, "");
    return SKEP
        + "/access/approvals/"
        + client.get(SKEP + "/access/approvals").at("/0/id").asText();
  }

  private CheckedClient user(CheckedClient port, String name, String role) {
    api.post(SKEP + "/access/grants", "{'subject':'%s','roles':['%s']}".formatted(name, role));
    JsonNode issued =
        api.post(
            SKEP + "/access/credentials", "{'subject':'%s','ttlSeconds':3600}".formatted(name));
    return port.with("Authorization", "Bearer " + issued.path("token").asText());
  }

  private void history() {
    List<JsonNode> events = api.messages(SKEP + "/events?told=true");
    api.messages(SKEP + "/events?format=cloudevents&type=service-created");
    api.with("Accept", BATCH).with("Last-Event-ID", "3").get(SKEP + "/events?limit=5");
    api.follow(SKEP + "/events?follow=true&service=web");
    api.refused(400, "GET", SKEP + "/events?after=soon", "");
    for (String object : List.of("service/web", "task/web.1", "swarm/swarm")) {
      api.get(SKEP + "/history/" + object);
      api.get(SKEP + "/why/" + object);
      api.get(SKEP + "/why/" + object + "?told=true");
    }

    List<JsonNode> commands =
        events.stream()
            .filter(event -> event.path("kind").asText().matches("service|network|config|node"))
            .filter(event -> event.path("cause").asText().matches("command:\\S+ (POST|DELETE) .*"))
            .toList();
    for (JsonNode command : commands) {
      api.send(
          "GET", SKEP + "/undo?request=" + command.path("cause").asText().split("[: ]")[1], "");
    }
    api.get(SKEP + "/undo?since=0&reveal=true");
    String early = commands.getFirst().path("index").asText();
    api.get(SKEP + "/diff?from=" + early);
    api.get("/configs?asOf=" + early);
    api.with("X-Skep-As-Of", early).with("X-Skep-Stale", "allowed").get(SKEP + "/overview");
    api.get(SKEP + "/stats?since=" + Instant.now().minus(1, ChronoUnit.DAYS));

    String larger =
        WEB.replace("'Replicas':2", "'Replicas':3").replace("'NanoCPUs':1", "'NanoCPUs':90000");
    JsonNode last =
        api.post(
            SKEP + "/what-if",
            "{'from':%s,'addNodes':[{'count':1,'nanoCpus':1000000000,'memoryBytes':1000000000}],'specs':{'web':%s}}"
                .formatted(early, larger));
    assertThat(last.has("report")).as("%s", last).isTrue();
  }

  private String autolock() {
    ObjectNode spec = api.get("/swarm").withObjectProperty("Spec");
    spec.putObject("EncryptionConfig").put("AutoLockManagers", true);
    api.post(update("/swarm"), spec);
    return api.get("/swarm/unlockkey").path("UnlockKey").asText();
  }

  private String update(String object) {
    return object + "/update?version=" + api.get(object).at("/Version/Index");
  }

  /** An engine without objects of its own, in which a shell can be started. */
  private static void asEngine(FakeEngine.Conversation asked) throws IOException {
    String path = asked.request().target().replaceFirst("\\?.*", "");
    asked.body();
    if (path.endsWith("/exec")) {
      asked.answer(201, "{\"Id\":\"shell\"}");
    } else if (path.endsWith("/kill")) {
      asked.answer(200, "{}");
    } else if (path.endsWith("/shell/start") || path.endsWith("/attach")) {
      asked.head("HTTP/1.1 101 UPGRADED", "Connection: Upgrade", "Upgrade: tcp");
      asked.send("$ ");
      asked.rest();
    } else if (path.endsWith("/networks")) {
      asked.answer(200, "[]");
    } else if (path.endsWith("/volumes")) {
      asked.answer(200, "{\"Volumes\":[],\"Warnings\":null}");
    } else if (path.endsWith("/info")) {
      asked.answer(200, "{\"ServerVersion\":\"28.0.0\",\"DockerRootDir\":\"/\"}");
    } else {
      asked.answer(404, "{\"message\":\"not found\"}");
    }
  }
}
