package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Kind;
import io.skep.api.http.RequestTarget;
import io.skep.ca.PemContext;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients with certificates of each role, at the TLS port of a manager that does not lead. */
@Tag("integration")
final class AccessControlTest {
  private static final Path TABLE = Path.of("src/test/resources/golden/access.txt");
  private static final List<String> CLIENTS =
      List.of("stranger", "nobody", "team", "viewer", "operator", "admin");
  private static final Map<String, HttpClient> HTTP = new HashMap<>();
  private static final int PORT = FreePorts.next();

  @TempDir static Path folder;
  private static LocalDaemon root;
  private static LocalDaemon follower;

  @BeforeAll
  static void start() throws IOException {

    root = new LocalDaemon(folder.resolve("leader"));
    follower =
        new LocalDaemon(folder.resolve("follower"), "skep.tls.listen = \"127.0.0.1:" + PORT + "\"");
    follower.join(root, root.init(), "Manager");
    access("enable");
    access("role team read,logs,create,update,delete,use,exec:service,secret,network:team=a");
    for (String name : CLIENTS.subList(1, CLIENTS.size())) {
      access("grant " + name + (name.equals("nobody") ? "" : " " + name));
      Path own = folder.resolve(name);
      access("certificate " + name + " --out " + own);
      HTTP.put(
          name,
          client(
              Files.readString(own.resolve("cert.pem")), Files.readString(own.resolve("key.pem"))));
    }
    HTTP.put("stranger", client("", ""));
    root.create("other");
    for (String kind : List.of("secrets", "configs")) {
      root.post("/" + kind + "/create", "{'Name':'other','Data':'eA=='}");
    }
    root.awaitRunning(1);
  }

  @AfterAll
  static void stop() {
    HTTP.values().forEach(HttpClient::shutdownNow);
    follower.close();
    root.close();
  }

  @Test
  void everyRouteHasARule() {
    assertThat(root.routeNames())
        .hasSizeGreaterThan(100)
        .allSatisfy(
            route -> {
              String[] words = route.split(" ");
              RouteRule rule = RouteRule.of(words[0], RequestTarget.parse(words[1]));
              assertThat(rule).as("the rule for " + route).isNotSameAs(RouteRule.FALLBACK);
              if (!route.contains("/proof/")) {
                assertThat(name(rule).replaceAll("\\{.*?}", ""))
                    .isEqualTo(route.replaceAll("\\{.*?}", ""));
              }
            });
  }

  /** The table is written anew with {@code -Dgolden.write=true}; read its changes with care. */
  @Test
  void eachRoleGetsWhereTheTableSays() throws IOException {
    StringBuilder table = new StringBuilder();
    String task =
        root.get("/tasks?filters=%7B%22service%22:%5B%22other%22%5D%7D").at("/0/ID").asText();
    for (RouteRule rule :
        Stream.concat(RouteRule.ALL.stream(), Stream.of(RouteRule.FALLBACK)).toList()) {
      String method = rule.method().replace("*", "POST");
      // Changes name no object and have no body, so that they fail after they are let in.
      String object = method.equals("GET") ? "other" : "none";
      String path = name(rule).split(" ")[1].replace("{task}", task).replaceAll("\\{.*?}", object);
      if (rule.kind() == Kind.NETWORK) {
        path = path.replace("other", "ingress").replace("prune", "prune?filters=wrong");
      }
      List<String> allowed = new ArrayList<>();
      for (String who : CLIENTS) {
        HttpResponse<InputStream> response =
            HTTP.get(who)
                .sendAsync(
                    request(method, path, "").build(), HttpResponse.BodyHandlers.ofInputStream())
                .join();
        response.body().close();
        if (response.statusCode() != 401 && response.statusCode() != 403) {
          allowed.add(who);
        }
      }
      table
          .append("%-46s %s".formatted(name(rule), String.join(" ", allowed)).strip())
          .append('\n');
    }
    if (Boolean.getBoolean("golden.write")) {
      Files.writeString(TABLE, table);
    }
    assertThat(TABLE).hasContent(table.toString());
  }

  @Test
  void aTeamSeesAndChangesOnlyItsOwn() {
    assertThat(send("team", "POST", "/services/create", spec("mine", ""))).startsWith("201");
    await().until(() -> send("team", "GET", "/tasks", "").contains("ServiceID"));
    String other = root.get("/services/other").path("ID").asText();
    String mine = root.get("/services/mine").path("ID").asText();
    for (String path : List.of("/services", "/tasks", "/skep/v1/overview")) {
      assertThat(send("team", "GET", path, "")).contains(mine).doesNotContain(other);
    }
    assertThat(update("team", "other", spec("other", ""))).as("taking one").startsWith("403");
    assertThat(update("team", "mine", spec("mine", "").replace("'team':'a'", "'team':'b'")))
        .as("giving one away")
        .startsWith("403");
    assertThat(
            update(
                "team",
                "mine",
                spec(
                    "mine",
                    ",'Secrets':[{'SecretName':'other','File':{'Name':'f'},'SecretID':"
                        + root.get("/secrets/other").path("ID")
                        + "}]")))
        .contains("lacks use:secret");
    assertThat(
            send(
                "team", "GET", "/services?asOf=" + root.get("/skep/v1/overview").path("index"), ""))
        .contains(mine)
        .doesNotContain(other);
    assertThat(send("team", "POST", "/containers/other.1/exec", "{}"))
        .contains("lacks exec:service");
    assertThat(send("team", "DELETE", "/services/other", "")).startsWith("403");
    assertThat(send("team", "DELETE", "/services/mine", "")).startsWith("200");
    await()
        .untilAsserted(
            () ->
                assertThat(root.skep("log", "--principal", "team").out())
                    .contains("refused", "lacks", "created"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",'Mounts':[{'Source':'/srv','Target':'/a'}]",
        ",'mounts':[{'type':'bind','source':'/srv','target':'/a'}]",
        ",'Mounts':[{'Type':'volume','Target':'/a','VolumeOptions':{'DriverConfig':{'Options':{'a':'b'}}}}]",
        ",'CapabilityAdd':['CAP_NET_ADMIN']",
        ",'Privileges':{'Seccomp':{'Mode':'unconfined'}}",
        "},'LogDriver':{'Name':'syslog','Options':{'syslog-address':'unix:///none.sock'}},'Placement':{",
        "},'Networks':[{'Target':'host'}],'Placement':{"
      })
  void whatReachesTheHostIsForAdmins(String more) {
    assertThat(send("operator", "POST", "/services/create", spec("deep", more)))
        .contains("lacks privileged:service");
    assertThat(send("admin", "POST", "/services/create?dryRun=1", spec("deep", more)))
        .startsWith("200");
  }

  @Test
  void anOperatorMayScaleAPrivilegedServiceButNotBringOneBack() {
    String privileged = spec("once", ",'CapabilityAdd':['CAP_NET_ADMIN']");
    root.post("/services/create", privileged);
    assertThat(
            update(
                "operator",
                "once",
                privileged.replace("'Name'", "'Mode':{'Replicated':{'Replicas':0}},'Name'")))
        .startsWith("200");
    assertThat(update("operator", "once", spec("once", ""))).startsWith("200");
    assertThat(send("operator", "POST", "/skep/v1/services/once/rollback?revision=1", ""))
        .contains("lacks privileged");
    assertThat(
            send("operator", "POST", "/services/once/update?rollback=previous", spec("once", "")))
        .contains("lacks privileged");
  }

  @Test
  void onlyAdminsCanMakeManagers() {
    assertThat(send("operator", "GET", "/swarm", "")).startsWith("200").doesNotContain("SWMTKN");
    assertThat(send("admin", "GET", "/swarm", "")).contains("SWMTKN");
    assertThat(
            send(
                "operator",
                "POST",
                "/nodes/" + root.get("/nodes").at("/0/ID").asText() + "/update",
                "{'Role':'worker'}"))
        .contains("lacks privileged:node");
  }

  @Test
  void aProtectedChangeNeedsASecondPersonForExactlyThatChange() {
    root.post("/services/create", spec("shop", ""));
    access("protect update,delete:service:team=a");
    try {
      String change = spec("shop", ",'Env':['A=1']");
      String approval =
          "/skep/v1/access/approvals/"
              + update("admin", "shop", change).replaceAll("(?s).*approve (\\w+).*", "$1");
      assertThat(access("approvals")).contains("admin", "shop", "pending");
      assertThat(send("admin", "POST", approval, "")).contains("your own request");
      assertThat(send("operator", "POST", approval, "")).contains("lacks approve:service");
      assertThat(send("admin", "POST", "/skep/v1/access/protection", "{'rules':[]}"))
          .contains("second person");
      assertThat(root.skep("api", "DELETE", "/services/shop?dryRun=1").err())
          .contains("second person");
      root.post(approval, "");
      assertThat(update("admin", "shop", spec("shop", ",'Env':['A=2']"))).contains("second person");
      assertThat(update("operator", "shop", change)).contains("second person");
      assertThat(update("admin", "shop", change)).startsWith("200");
    } finally {
      access("protect");
    }
  }

  @Test
  void anApprovalOutlastsAScalingButIsNotForOtherReplicas() {
    String spec =
        "{'Name':'scaled','Labels':{'io.skep.autoscale.max':'9','io.skep.autoscale.cpu':'50','team':'s'},"
            + "'Mode':{'Replicated':{'Replicas':%d}},'TaskTemplate':{'Runtime':'container',"
            + "'Placement':{'Constraints':['node.id==none']},'ContainerSpec':{'Image':'a:%d'}}}";
    root.post("/services/create", spec.formatted(2, 1));
    String protect = "protect update:service:team=s";
    try {
      access(protect);
      access(
          "approve "
              + update("admin", "scaled", spec.formatted(2, 2))
                  .replaceAll("(?s).*approve (\\w+).*", "$1"));
      access("protect");
      assertThat(update("admin", "scaled", spec.formatted(3, 1))).startsWith("200");
      access(protect);
      assertThat(update("admin", "scaled", spec.formatted(9, 2))).contains("second person");
      assertThat(update("admin", "scaled", spec.formatted(3, 2))).startsWith("200");
    } finally {
      access("protect");
      root.skep("api", "DELETE", "/services/scaled").orThrow();
    }
  }

  @Test
  void aRevokedTokenLosesItsStreams() throws IOException {
    JsonNode issued = LocalDaemon.json(access("token viewer --json"));
    HttpRequest follow =
        request("GET", "/skep/v1/events?follow=true", "")
            .header("Authorization", "Bearer " + issued.path("token").asText())
            .build();
    try (InputStream stream =
        HTTP.get("stranger")
            .sendAsync(follow, HttpResponse.BodyHandlers.ofInputStream())
            .join()
            .body()) {
      assertThat(stream.readNBytes(3)).asString().isEqualTo("id:");
      access("revoke " + issued.path("id").asText());
      assertThatThrownBy(stream::readAllBytes).isInstanceOf(IOException.class);
    }
    assertThat(send("stranger", follow)).startsWith("401");
    assertThat(root.skep("log", "--json").out())
        .contains("CredentialRevoked")
        .doesNotContain(issued.path("token").asText());
  }

  @Test
  void aRequestThatIsFinishedAfterTheRevocationIsRefused() throws IOException {
    JsonNode issued = LocalDaemon.json(access("token admin --json"));
    try (Socket socket =
        HTTP.get("stranger").sslContext().getSocketFactory().createSocket("127.0.0.1", PORT)) {
      BufferedReader answer =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      PrintStream out = new PrintStream(socket.getOutputStream(), true, StandardCharsets.UTF_8);
      out.print(
          "POST /skep/v1/tokens HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n"
              + "Authorization: Bearer "
              + issued.path("token").asText()
              + "\r\n\r\n");
      assertThat(answer.readLine() + answer.readLine()).contains("100");
      follower.skep("access", "revoke", issued.path("id").asText()).orThrow();
      out.print("{}");
      assertThat(answer.readLine()).contains("403");
    }
  }

  /** A network "a" of the engine was taken for the one of the swarm whose id begins so. */
  @Test
  void aShortNameIsNotTakenForTheIdOfANetwork() {
    String id =
        root.get("/networks/ingress?asOf=" + root.get("/skep/v1/overview").path("index"))
            .path("Id")
            .asText();
    assertThat(send("team", "DELETE", "/networks/" + id, "")).startsWith("403");
    assertThat(send("team", "DELETE", "/networks/" + id.substring(0, 4), "")).startsWith("404");
  }

  @Test
  void storedCredentialsStayWithTheirRegistry() {
    assertThat(
            send(
                "admin",
                request("POST", "/services/create", spec("private", ""))
                    .header("X-Registry-Auth", "e30=")
                    .build()))
        .startsWith("201");
    assertThat(update("team", "private", spec("private", ",'Image':'other.example/a'")))
        .contains("lacks privileged");
    assertThat(update("team", "private", spec("private", ",'Image':'a:1'"))).startsWith("200");
  }

  @Test
  void aLabelProtectsItsObjectAndThePolicy() {
    root.post(
        "/configs/create",
        "{'Name':'marked','Data':'eA==','Labels':{'io.skep.approval':'required'}}");
    String invented =
        send("admin", "POST", "/skep/v1/access/grants", "{'subject':'bob','roles':['admin']}");
    access(
        "approve "
            + send("operator", "DELETE", "/configs/marked", "")
                .replaceAll("(?s).*approve (\\w+).*", "$1"));
    assertThat(send("operator", "DELETE", "/configs/marked", "")).startsWith("204");
    assertThat(invented).contains("second person");
  }

  @Test
  void aCertificateDoesNotCountForThePagesOfOthers() {
    assertThat(
            send(
                "admin",
                request("GET", "/services", "").header("Origin", "https://other.example").build()))
        .startsWith("401");
  }

  private static String name(RouteRule rule) {
    return rule.method() + " /" + String.join("/", rule.path().segments());
  }

  private static String spec(String name, String more) {
    return "{'Name':'%s','Labels':{'team':'a'},'TaskTemplate':{'ContainerSpec':{'Image':'a'%s}}}"
        .formatted(name, more);
  }

  private static String access(String words) {
    return root.skep(("access " + words).split(" ")).orThrow();
  }

  private static HttpClient client(String certificate, String key) {
    return HttpClient.newBuilder()
        .sslContext(PemContext.of(access("ca"), certificate, key))
        .build();
  }

  private static String update(String who, String service, String spec) {
    return send(
        who,
        "POST",
        "/services/%s/update?version=%s"
            .formatted(service, root.get("/services/" + service).at("/Version/Index")),
        spec);
  }

  private static HttpRequest.Builder request(String method, String path, String body) {
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + PORT + path))
        .timeout(Wait.TIMEOUT)
        .header("Content-Type", "application/json")
        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
  }

  private static String send(String who, String method, String path, String body) {
    return send(who, request(method, path, body).build());
  }

  private static String send(String who, HttpRequest request) {
    HttpResponse<String> response =
        HTTP.get(who).sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    return response.statusCode() + " " + response.body();
  }
}
