package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.skep.access.Kind;
import io.skep.api.http.ListenAddress;
import io.skep.api.record.RecordingMode;
import io.skep.ca.Pem;
import io.skep.ca.PemContext;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Holds the records in {@code routes.txt} against a manager and a worker. */
@Tag("integration")
final class RecordedRoutesTest {
  private static final String SECRET = "hunter2";
  private static final int PORT = FreePorts.next();

  /** They change the membership or need more than a body; other tests here send them. */
  private static final Set<String> OWN_TESTS =
      Set.of("/swarm/init", "/swarm/join", "/swarm/leave", "/ui/session");

  @TempDir static Path folder;
  private static HttpServer engine;
  private static LocalDaemon manager;
  private static LocalDaemon worker;
  private static String address;

  @BeforeAll
  static void start() throws IOException {
    engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    engine.createContext("/", RecordedRoutesTest::answer);
    engine.start();
    ListenAddress at = ListenAddress.parse("tcp://127.0.0.1:" + engine.getAddress().getPort());
    manager =
        new LocalDaemon(folder.resolve("m"), at, "skep.tls.listen = \"127.0.0.1:" + PORT + "\"");
    worker = new LocalDaemon(folder.resolve("w"), at);
    address = manager.init();
    manager.create("web");
    manager.awaitRunning(1);
    worker.join(manager, address, "Worker");
  }

  @AfterAll
  static void stop() {
    worker.close();
    manager.close();
    engine.stop(0);
  }

  /** An engine that does everything, and on which a name such as web.1.ID is that of a task. */
  private static void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    String path = exchange.getRequestURI().getPath();
    String name = path.replaceFirst(".*/containers/([^/]+)/json$", "$1");
    String body =
        name.startsWith("web.")
            ? "{'Id':'abc','Name':'/%s','Config':{'Labels':{'com.docker.swarm.task.id':'%s'}}}"
                .formatted(name, name.substring(name.lastIndexOf('.') + 1))
            : path.endsWith("/version")
                ? "{'ApiVersion':'1.47','MinAPIVersion':'1.24'}"
                : path.endsWith("/networks") || path.endsWith("/containers/json") ? "[]" : "{}";
    String query = String.valueOf(exchange.getRequestURI().getQuery());
    if (query.contains("broken")) {
      body = "{'stream':'Step 1/2'}\r\n{'errorDetail':{'message':'" + SECRET + "'}}\r\n";
    } else if (path.endsWith("/containers/prune")) {
      body = "{'ContainersDeleted':['0123456789abcdef','c0ffee']}\n";
    } else if (path.endsWith("/containers/json") && query.equals("all=1")) {
      body = "[{'Id':'c0ffee','Names':['/junk']}]";
    } else if (path.endsWith("/images/load")) {
      body = "{'stream':'Loaded image: good:1\\n'}\r\n";
    } else if (path.endsWith("/images/prune")) {
      body = "{'ImagesDeleted':[{'Untagged':'old:1'},{'Deleted':'sha256:fedcba9876543210'}]}\n";
    }
    byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().add("Api-Version", "1.47");
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    boolean head = exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(
        path.contains("/missing") ? 404 : 200,
        head ? -1 : query.contains("chunked") ? 0 : bytes.length);
    if (!head) {
      exchange.getResponseBody().write(bytes);
    }
    exchange.close();
  }

  private static String path(RouteRule rule) {
    return "/" + String.join("/", rule.path().segments());
  }

  private static void awaitLog(List<String> parts, String... filter) {
    String[] command = Stream.concat(Stream.of("log"), Stream.of(filter)).toArray(String[]::new);
    await()
        .untilAsserted(
            () -> {
              String log = manager.skep(command).orThrow();
              assertThat(parts.stream().filter(part -> !log.contains(part)))
                  .as("not in the log")
                  .isEmpty();
            });
  }

  @Test
  void onlyTheseRoutesMayLeaveNoRecordAlthoughTheyAreNoGet() {
    assertThat(
            RouteRule.ALL.stream()
                .filter(rule -> !Set.of("GET", "HEAD").contains(rule.method()))
                .filter(
                    rule ->
                        Set.of(RecordingMode.PLAIN_READ, RecordingMode.PART_OF_RECORDED)
                            .contains(rule.recording()))
                .map(RouteRule::operation))
        .containsOnly(
            "auth",
            "find-data",
            "what-if",
            "wait",
            "resize",
            "start",
            "terminal",
            "input",
            "signal");
  }

  @Test
  void eachRouteThatANodeRecordsLeavesItsEvent() {
    String tokens =
        "?rotateManagerUnlockKey=true&version=" + manager.get("/swarm").at("/Version/Index");
    ObjectNode spec = (ObjectNode) manager.get("/swarm").path("Spec");
    spec.withObjectProperty("EncryptionConfig").put("AutoLockManagers", true);
    manager.post("/swarm/update" + tokens, spec.toString());
    // With access control on, the cause has the id in place of a name.
    String web = manager.get("/services/web").path("ID").asText();
    String deployment =
        manager
            .post(
                "/skep/v1/stacks/idle/deploy",
                "{'compose':{'services':{'a':{'image':'a:1','deploy':{'replicas':0}}}}}")
            .path("id")
            .asText();
    List<String> causes = new ArrayList<>();
    for (RouteRule rule : RouteRule.ALL) {
      if (Set.of(RecordingMode.BY_EVENTS, RecordingMode.PLAIN_READ, RecordingMode.PART_OF_RECORDED)
              .contains(rule.recording())
          || OWN_TESTS.contains(path(rule))) {
        continue;
      }
      for (LocalDaemon node :
          rule.kind().isSwarmScoped() || path(rule).startsWith("/skep")
              ? List.of(manager)
              : List.of(manager, worker)) {
        String object = rule.kind() == Kind.SERVICE ? web : node == manager ? "here" : "there";
        String path =
            path(rule)
                .replaceAll(
                    "\\{.*?}", rule.scope() == RouteRule.Scope.DEPLOYMENT ? deployment : object);
        String body =
            switch (rule.operation()) {
              case "backup" ->
                  "{\"recipients\":[\"age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p\"]}";
              case "run" -> "{\"Cmd\":[\"true\"],\"Detach\":true}";
              case "address" -> "{\"address\":\"127.0.0.1\"}";
              default -> "{}";
            };
        var _ =
            Set.of("POST", "PUT").contains(rule.method())
                ? node.skep("api", rule.method(), path, "-d", body)
                : node.skep("api", rule.method(), path);
        causes.add(" " + rule.method() + " " + path + "\"");
      }
    }
    assertThat(causes).hasSizeGreaterThan(50);
    awaitLog(causes, "--commands", "--json");
  }

  @Test
  void routesWithoutARowAreRecordedWithoutTheirSecrets() {
    worker.post("/build?t=shop:1&buildargs=" + SECRET + "&remote=" + SECRET, "{}");
    worker.post("/images/create?fromImage=redis&tag=8", "{}");
    worker.post("/volumes/create", "{'Name':'orders','DriverOpts':{'o':'" + SECRET + "'}}");
    worker.post("/of/tomorrow?key=" + SECRET, "{}");
    worker.post("/containers/plain/exec", "{'Cmd':['psql'],'env':['PGPASSWORD=" + SECRET + "']}");
    worker.post(
        "/containers/create?name=tool",
        "{'Image':'a','Env':['A=" + SECRET + "'],'HostConfig':{'Binds':['orders:/d']}}");
    var _ = worker.skep("api", "DELETE", "/volumes/missing");
    awaitLog(
        List.of(
            "image shop:1",
            "built",
            "image redis",
            "pulled: tag 8",
            "volume orders",
            "POST /of/tomorrow",
            "psql",
            "env PGPASSWORD",
            "tried to remove",
            "status 404"),
        "--commands");
    awaitLog(List.of("container tool", "volume orders"), "--object", "orders");
    assertThat(manager.skep("log", "--json").orThrow()).doesNotContain(SECRET, "SWMTKN", "SWMKEY");
  }

  @Test
  void theEndOfAnAnswerTellsWhatHasFailedAndWhatWasRemoved() {
    var _ = worker.skep("api", "POST", "/build?t=broken:chunked", "-d", "{}");
    var _ = worker.skep("api", "POST", "/images/create?fromImage=broken", "-d", "{}");
    worker.post("/containers/prune", "{}");
    worker.post("/images/prune", "{}");
    awaitLog(List.of("tried to build: failed"), "--object", "broken:chunked");
    awaitLog(List.of("tried to pull: failed"), "--object", "broken");
    awaitLog(List.of("pruned: removed 0123456789ab, removed junk,"), "--object", "junk");
    worker.post("/images/load", "{}");
    awaitLog(List.of("loaded: image good:1"), "--object", "good:1");
    awaitLog(List.of("pruned: removed old:1, removed fedcba987654,"), "--object", "old:1");
    assertThat(manager.skep("log", "--json").orThrow()).doesNotContain(SECRET);
  }

  @Test
  void tokensSignalsAndCommandsAreReadable() {
    String id = manager.post("/skep/v1/tokens", "{'ttlSeconds':3600,'uses':2}").path("id").asText();
    worker.post("/containers/quiet/kill", "{}");
    worker.post("/containers/quiet/exec", "{'Cmd':['sh','-c','date; id']}");
    awaitLog(
        List.of(
            "join token " + id, "role worker, uses 2, until", "kill: KILL", "sh -c \"date; id\""),
        "--commands");
  }

  @Test
  void whyNamesWhoStoppedAContainerButOnlyOnItsOwnNode() {
    String name = "web.1." + manager.awaitRunning(1).getFirst().path("ID").asText();
    worker.post("/containers/" + name + "/restart", "{}");
    awaitLog(List.of("container " + name), "--commands");
    manager.post("/containers/" + name + "/stop", "{}");
    awaitLog(List.of("stopped on"), "--service", "web");
    assertThat(manager.skep("why", "web.1").orThrow())
        .contains(System.getProperty("user.name") + " stopped the container of")
        .doesNotContain("restarted");

    manager.engine().crash(name, 137);
    await()
        .untilAsserted(
            () ->
                assertThat(manager.skep("why", "web").orThrow())
                    .contains("1 of 1 task runs", " stopped the container of"));
  }

  @Test
  void joiningLeavingAndSigningInAreRecorded() throws IOException {
    try (LocalDaemon guest = new LocalDaemon(folder.resolve("g"))) {
      guest.join(manager, address, "Worker");
      await()
          .until(
              () -> manager.skep("log", "--json").out().split("POST /swarm/join", -1).length > 2);
      guest.skep("api", "POST", "/swarm/leave").orThrow();
    }
    String link = manager.post("/skep/v1/ui/links", "{}").path("url").asText().split("link=")[1];
    manager.post("/ui/session", "{'link':'" + link + "'}");
    awaitLog(List.of("asked to leave", "dashboard link", "signed in to"), "--commands");
  }

  @Test
  void aRefusalNamesTheCredentialThatHasEnded() throws IOException, InterruptedException {
    manager.skep("access", "enable").orThrow();
    String ca = manager.skep("access", "ca").orThrow();
    Path own = folder.resolve("alice");
    manager
        .skep("access", "certificate", "alice", "--ttl", "1s", "--out", own.toString())
        .orThrow();
    JsonNode token = LocalDaemon.json(manager.skep("access", "token", "bob", "--json").orThrow());
    manager.skep("access", "revoke", token.path("id").asText()).orThrow();
    String certificate = Files.readString(own.resolve("cert.pem"));
    Instant end = Pem.certificates(certificate).getFirst().getNotAfter().toInstant().plusSeconds(1);
    await().until(() -> Instant.now().isAfter(end));
    try (HttpClient stranger =
        HttpClient.newBuilder().sslContext(PemContext.of(ca, "", "")).build()) {
      URI self = URI.create("https://127.0.0.1:" + PORT + "/skep/v1/access/self");
      assertThat(
              stranger
                  .send(
                      HttpRequest.newBuilder(self).build(), HttpResponse.BodyHandlers.discarding())
                  .statusCode())
          .isEqualTo(401);
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + PORT + "/nodes"));
    try (HttpClient client =
        HttpClient.newBuilder()
            .sslContext(PemContext.of(ca, certificate, Files.readString(own.resolve("key.pem"))))
            .build()) {
      HttpResponse<String> expired =
          client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertThat(expired.statusCode()).isEqualTo(401);
      assertThat(expired.body()).contains("of alice has expired");
      request.header("Authorization", "Bearer " + token.path("token").asText());
      assertThat(client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(401);
    }
    awaitLog(
        List.of(
            "of alice has expired", "token " + token.path("id").asText() + " of bob was revoked"),
        "--refused");
    assertThat(manager.skep("log", "--refused").orThrow()).doesNotContain("access/self");
  }
}
