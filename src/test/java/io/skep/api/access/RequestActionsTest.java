package io.skep.api.access;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.Rights;
import io.skep.api.access.RequestActions.Effect;
import io.skep.api.access.RouteRule.Scope;
import io.skep.api.access.TeamSwarm.Answer;
import io.skep.api.deploy.AuthorizedDraft;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.FakeEngine;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.IncomingRequests;
import io.skep.api.http.message.Headers;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.testbed.EngineVolumes;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds what access control makes of requests against a table, in a swarm where everything is
 * protected. For each request, the table has:
 *
 * <ul>
 *   <li>{@code needs}: the rights, each with the name that a denial gives its object
 *   <li>{@code words}: what the second person reads
 *   <li>{@code id}: a digest of what the approval ID is made of. It must stay as it is, because
 *       pending approvals are stored under their IDs.
 *   <li>{@code sends}: the target and a digest of the body that the handler gets, if they differ
 *   <li>{@code alice}, {@code adam}: the answers to a member of team a and to an admin
 * </ul>
 */
@Tag("integration")
final class RequestActionsTest {
  private static final Path TABLE = Path.of("src/test/resources/golden/writes.txt");
  private static final Pattern REQUEST =
      Pattern.compile("([A-Z]+) (\\S+)(?: (X-[\\w-]+):(\\S+))? ?(.*)");
  private static final Pattern HELD = Pattern.compile("skep access approve (\\w+)");
  private static final String APPROVALS = "/skep/v1/access/approvals/";
  private static final String NO_TASKS = "'Mode':{'Replicated':{'Replicas':0}},";
  private static final String NOWHERE = "'Placement':{'Constraints':['node.id==none']},";

  /** The values that differ from run to run, by their placeholders; the longer ones first. */
  private static final Map<String, String> VALUES = new LinkedHashMap<>();

  /** The paths of objects, by the placeholders of their versions. */
  private static final Map<String, String> VERSIONED = new LinkedHashMap<>();

  @TempDir static Path folder;
  private static FakeEngine engine;
  private static TeamSwarm swarm;
  private static LocalDaemon root;
  private static TaskContainer container;
  private static String versionBeforeScaling;

  @BeforeAll
  static void start() throws IOException {
    engine = FakeEngine.start(folder);
    engine.does(new EngineVolumes());
    swarm = new TeamSwarm(folder, 1, _ -> engine.address(), "");
    root = swarm.root();
    swarm.member("alice", "a");
    swarm.user("adam", "admin");
    swarm.user("vera", "viewer");
    createServices();
    createOtherObjects();
    swarm.access("protect *:*");
    Matcher held = HELD.matcher(swarm.send("alice", "DELETE", "/services/job", "").body());
    assertThat(held.find()).isTrue();
    VALUES.put("<approval>", held.group(1));
  }

  @AfterAll
  static void stop() throws IOException {
    swarm.close();
    engine.close();
  }

  private static String spec(String name, String labels, String mode, String task, String image) {
    return "{'Name':'%s','Labels':{%s},%s'TaskTemplate':{%s'ContainerSpec':{'Image':'%s'}}}"
        .formatted(name, labels, mode, task, image);
  }

  private static void createServices() {
    String team = "'team':'a'";
    create("services", "other", spec("other", "'team':'b'", NO_TASKS, "", "a:1"));
    create("services", "job", spec("job", team, "'Mode':{'ReplicatedJob':{}},", NOWHERE, "a:1"));
    create("services", "web", spec("web", team, NO_TASKS, "", "a:1"));
    update("web", spec("web", team, NO_TASKS, "", "a:2"));

    create("services", "private", spec("private", team, NO_TASKS, "", "a:1"));
    update(
        "private", spec("private", team, NO_TASKS, "", "one.example/a"), "X-Registry-Auth", "b25l");
    update(
        "private", spec("private", team, NO_TASKS, "", "two.example/a"), "X-Registry-Auth", "dHdv");

    String scaled = team + ",'io.skep.autoscale.max':'9','io.skep.autoscale.cpu':'50'";
    String two = "'Mode':{'Replicated':{'Replicas':2}},";
    create("services", "scaled", spec("scaled", scaled, two, NOWHERE, "a:1"));
    update("scaled", spec("scaled", scaled, two, NOWHERE, "a:2"));
    versionBeforeScaling = version("/services/scaled");
    autoscale("scaled", 5);

    String canary = team + ",'io.skep.canary':'1','com.docker.stack.namespace':'birds'";
    create("services", "canary", spec("canary", canary, "", "", "a:1"));
    TaskId task = new TaskId(root.awaitRunning(1).getFirst().path("ID").asText());
    container = TaskContainer.of(root.swarm().view().current(), task).orElseThrow();
    VALUES.put("<container>", container.name());
    update("canary", spec("canary", canary, "", "", "a"));
    await().until(() -> get("/services/canary").toString().contains("skep promote"));
  }

  private static void autoscale(String name, long replicas) {
    var found = ObjectLookup.service(root.swarm().view().current(), name);
    var scaling =
        new ChangeAutomatically(
            Automatic.Kind.SCALING,
            found
                .value()
                .spec()
                .withMode(new ServiceMode(new Replicated(replicas), null, null, null)),
            found.value().revision(),
            found.entry().desiredIndex(),
            "load");
    Meta meta = new Meta(Instant.now(), Principal.system("autoscaler"), Cause.event(1));
    ErrorResponses.requireDone(
        ApiException.await(root.swarm().commands().service(found.id(), scaling, meta)));
  }

  private static void createOtherObjects() {
    String named = "{'Name':'%s','Labels':{'team':'%s'},";
    create("secrets", "pw", named.formatted("pw", "a") + "'Data':'eA=='}");
    create("secrets", "theirs", named.formatted("theirs", "b") + "'Data':'eA=='}");
    create("configs", "conf", named.formatted("conf", "a") + "'Data':'eA=='}");
    create("networks", "net", named.formatted("net", "a") + "'Driver':'overlay'}");
    create("networks", "foreign", named.formatted("foreign", "b") + "'Driver':'overlay'}");
    String volume = "'Driver':'csi','ClusterVolumeSpec':{%s'AccessMode':{'MountVolume':{}}}}";
    create("volumes", "vol", named.formatted("vol", "a") + volume.formatted(""));
    create(
        "volumes", "pooled", named.formatted("pooled", "b") + volume.formatted("'Group':'pool',"));

    String stack =
        "{'compose':{'services':{'a':{'image':'a:1','deploy':{'replicas':0,'labels':{'team':'a'}}}},"
            + "'networks':{'default':{'labels':{'team':'a'}}}}}";
    String deployment = post("/skep/v1/stacks/shop/deploy", stack).path("id").asText();
    await().until(() -> get("/skep/v1/deployments/" + deployment).has("endedAt"));
    remember("shop", deployment);
    VALUES.put("<shop.brief>", deployment.substring(0, 7));

    String node = get("/nodes").at("/0/ID").asText();
    remember("node", node);
    VERSIONED.put("<node.version>", "/nodes/" + node);
    VERSIONED.put("<swarm.version>", "/swarm");
    root.swarm()
        .view()
        .current()
        .shared()
        .networks()
        .forEach((id, network) -> remember(network.value().name(), id.value()));
  }

  private static void create(String kind, String name, String body) {
    JsonNode made = post("/" + kind + "/create", body);
    remember(name, (made.has("Id") ? made.path("Id") : made.findValue("ID")).asText());
    VERSIONED.put("<" + name + ".version>", "/" + kind + "/" + name);
  }

  private static void update(String service, String spec, String... headers) {
    String path = "/services/" + service;
    post(path + "/update?version=" + version(path), spec, headers);
  }

  private static JsonNode get(String path) {
    return swarm.get("adam", path).ok().json();
  }

  private static JsonNode post(String path, String body, String... headers) {
    return swarm.send("adam", "POST", path, body, headers).ok().json();
  }

  private static void remember(String name, String id) {
    VALUES.put("<" + name + ">", id);
    VALUES.put("<" + name + ".prefix>", id.substring(0, 12));
    VALUES.put("<" + name + ".short>", id.substring(0, 11));
  }

  private static String version(String path) {
    return get(path).findValue("Version").path("Index").asText();
  }

  /** The table is written anew with {@code -Dgolden.write=true}; read its changes with care. */
  @Test
  void eachRequestIsReadAsTheTableSays() throws IOException {
    List<String> table = new ArrayList<>();
    Set<RouteRule> tried = new HashSet<>();
    for (String line : Files.readAllLines(TABLE)) {
      if (line.startsWith(" ")) {
        continue;
      }
      table.add(line);
      if (REQUEST.matcher(line).matches()) {
        tried.add(RouteRule.of(Request.of(line).incoming()));
        describe(line).forEach(each -> table.add(("  " + withPlaceholders(each)).stripTrailing()));
      }
    }
    if (Boolean.getBoolean("golden.write")) {
      Files.write(TABLE, table);
    }
    assertThat(TABLE).hasContent(String.join("\n", table));
    assertThat(RouteRule.ALL)
        .filteredOn(rule -> !Set.of("GET", "HEAD").contains(rule.method()) && !tried.contains(rule))
        .as("routes that write, and have no request in the table")
        .isEmpty();
  }

  private record Request(String method, String target, Headers headers, String body) {
    static Request of(String line) {
      String filled = line.replace('\'', '"').replace("<unscaled.version>", versionBeforeScaling);
      for (var each : VERSIONED.entrySet()) {
        if (filled.contains(each.getKey())) {
          filled = filled.replace(each.getKey(), version(each.getValue()));
        }
      }
      for (var each : VALUES.entrySet()) {
        filled = filled.replace(each.getKey(), each.getValue());
      }
      Matcher parts = REQUEST.matcher(filled);
      assertThat(parts.matches()).isTrue();
      Headers headers =
          parts.group(3) == null ? Headers.NONE : Headers.NONE.with(parts.group(3), parts.group(4));
      return new Request(parts.group(1), parts.group(2), headers, parts.group(5));
    }

    IncomingRequest incoming() {
      return IncomingRequests.of(new Principal("token", "adam"), method, target, headers, body);
    }

    Answer sendAs(String who) {
      return swarm.send(
          who,
          method,
          target,
          body,
          headers.all().stream()
              .flatMap(header -> List.of(header.name(), header.value()).stream())
              .toArray(String[]::new));
    }
  }

  private static List<String> describe(String line) throws IOException {
    Request sent = Request.of(line);
    IncomingRequest request = sent.incoming();
    RouteRule rule = RouteRule.of(request);
    ActiveSwarm active = root.swarm();
    List<String> lines = new ArrayList<>();
    String approvalId = "";
    try {
      boolean isOfTask =
          Set.of(Scope.CONTAINER, Scope.EXEC).contains(rule.scope())
              && sent.target().contains(container.name());
      RequestActions read =
          RequestReaders.read(request, rule, active, isOfTask ? container : null, Rights.ALL);
      read.actions().stream()
          .distinct()
          .forEach(each -> lines.add("needs " + text(each) + " " + read.nameOf(each, rule)));
      if (ApprovalFilter.appliesTo(rule)) {
        String identity = read.approvalIdentity(request, request.target().rawQuery());
        String key = ClientCaKey.decrypt(active, active.view().current().policy().ca());
        approvalId = Tokens.fingerprint(key + identity).substring(0, 32);
        String words = read.summary(request);
        lines.add("words " + words);
        assertThat(words).endsWith(String.join(", ", read.changes()).strip());
        String plan =
            request.head().headers().value(AuthorizedDraft.FINGERPRINT_HEADER).orElse("<plan>");
        lines.add("id    " + digest(identity.replace(plan, "<plan>")) + marks(read));
      }
      String body = request.body().utf8String();
      if (!request.head().target().equals(sent.target()) || !body.equals(sent.body())) {
        lines.add(
            "sends " + request.target() + (body.equals(sent.body()) ? "" : " " + digest(body)));
      }
    } catch (ApiException refused) {
      lines.add("fails " + refused.status() + " " + refused.message());
    }
    if (ApprovalFilter.appliesTo(rule) || rule.scope() == Scope.OBJECT) {
      lines.add("alice " + answer(sent, "alice", null));
      lines.add("adam  " + answer(Request.of(line), "adam", approvalId));
    }
    return lines;
  }

  private static String marks(RequestActions read) {
    return ", changes: "
        + read.changes().size()
        + (read.effect() == Effect.HARMLESS ? ", harmless" : "")
        + (read.noOpResponse() != null ? ", unchanged" : "")
        + (read.effect() == Effect.BY_ENGINE ? ", of the engine" : "");
  }

  /** Withdraws a request that is held, as only a limited number may wait. */
  private static String answer(Request request, String who, String expectedId) {
    Answer answer = request.sendAs(who);
    Matcher held = HELD.matcher(answer.body());
    if (held.find()) {
      if (expectedId != null) {
        assertThat(held.group(1)).as("the approval ID of " + request).isEqualTo(expectedId);
      }
      swarm.send(who, "DELETE", APPROVALS + held.group(1), "").ok();
      return "is held";
    }
    return answer.status() < 300
        ? answer.status() + (answer.body().contains("needsApproval") ? " needs approval" : "")
        : answer.status() + " " + answer.json().path("message").asText();
  }

  private static String text(Action action) {
    return action.verb() + ":" + action.kind() + (action.labels() == null ? "" : action.labels());
  }

  private static String digest(String text) {
    return Tokens.fingerprint(withPlaceholders(text)).substring(0, 12);
  }

  private static String withPlaceholders(String text) {
    String result = text.replaceAll("version=\\d+", "version=N").replace('\n', ' ');
    for (var each : VALUES.entrySet()) {
      result = result.replace(each.getValue(), each.getKey());
    }
    return result.replaceAll("/tasks/\\w{25}/", "/tasks/<task>/");
  }
}
