package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Needs;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.record.Recording;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.revision.RevisionRoutes;
import io.skep.api.service.ServiceChanges;
import io.skep.api.service.ServiceNetworks;
import io.skep.api.service.ServiceWrite;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.model.Immutable;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.ServiceId;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Translates a request into the actions that it needs; {@link Needs} has the rules. Bodies are read
 * as their handlers read them.
 */
final class RequestActions {
  private final List<Action> actions = new ArrayList<>();
  private final IncomingRequest request;
  private final RouteRule rule;
  private final ActiveSwarm swarm;
  private final SwarmView view;
  private String object = "";
  private String detail = "";
  private String outcome = "";
  private String sentBody = "";
  private List<String> changes = List.of();
  private final Map<Action, ViewReferences.Named> names = new HashMap<>();
  private boolean isHarmless;
  private boolean isOfEngine;
  private @Nullable Supplier<ApiResponse> unchanged;
  private @Nullable ApiException missing;
  private @Nullable String judgedId;
  private @Nullable ServiceSpec judgedBody;

  private RequestActions(IncomingRequest request, RouteRule rule, ActiveSwarm swarm) {
    this.request = request;
    this.rule = rule;
    this.swarm = swarm;
    this.view = swarm.view().current();
  }

  /**
   * Analyzes a request; throws {@link ApiException} if it is malformed, or changes an object that
   * does not exist. Replaces the names in it by the ids of the objects that were judged, so that
   * its handler cannot find others.
   *
   * @param container that of a task, if the request is about one
   */
  static RequestActions pinned(
      IncomingRequest request,
      RouteRule rule,
      ActiveSwarm swarm,
      @Nullable TaskContainer container,
      Rights rights)
      throws IOException {
    if (rule.scope() == RouteRule.Scope.OBJECT || rule.kind() == Kind.ACCESS) {
      request.body(); // before the view, as a client can delay it
    }
    RequestActions wanted = new RequestActions(request, rule, swarm);
    wanted.read(container, rights);
    if (wanted.judgedId != null) {
      request.pin(rule.position(), wanted.judgedId);
    }
    if (wanted.judgedBody != null) {
      request.replaceBody(DockerMapper.tree(wanted.judgedBody));
    }
    return wanted;
  }

  /** For a read that has been judged otherwise. */
  static RequestActions none(IncomingRequest request, RouteRule rule, ActiveSwarm swarm) {
    return new RequestActions(request, rule, swarm);
  }

  private void read(@Nullable TaskContainer container, Rights rights) throws IOException {
    switch (rule.scope()) {
      case PUBLIC, NAMED, LOCAL, SOME, LIST, HISTORY, TASKS -> {}
      case ALL -> all(rights);
      case OBJECT -> object();
      case CONTAINER, EXEC -> container(container);
      case DEPLOYMENT -> deployment(DeploymentRequest.judge(request, rule, swarm, rights, names));
      case APPROVAL -> approval();
    }
  }

  private void deployment(DeploymentRequest wanted) {
    actions.addAll(wanted.actions());
    object = wanted.object();
    changes = wanted.changes();
    detail = String.join(", ", changes);
    outcome = wanted.identity();
    isHarmless = wanted.isHarmless();
  }

  /** Who has asked may take the request back. */
  private void approval() {
    ApprovalRequested asked =
        view.policy()
            .approval(rule.asked(request.target()), Instant.now())
            .orElseThrow(
                () ->
                    new ApiException(
                        404, "request not found, or expired (expected: all 32 digits of its ID)"))
            .asked();
    if (!rule.method().equals("DELETE") || !asked.subject().equals(request.principal().subject())) {
      actions.addAll(asked.actions());
    }
  }

  List<Action> actions() {
    return actions;
  }

  /** Returns the name of an action's object; that of a foreign one only if the client has it. */
  String nameOf(Action action, Rights rights) {
    ViewReferences.Named named = names.get(action);
    if (named == null) {
      return action.verb() == Verb.PRIVILEGED && action.kind() == rule.kind() ? object : "";
    }
    boolean isKnown =
        rights.allow(new Action(Verb.READ, action.kind(), action.labels()))
            || (action.verb() == Verb.USE && sentBody.contains('"' + named.name() + '"'));
    return isKnown ? named.name() : named.asked();
  }

  /** What the request would change, entry by entry, without credentials. */
  List<String> changes() {
    return changes;
  }

  /** Whether it only takes rights away, or leaves an object as it is. */
  boolean isHarmless() {
    return isHarmless;
  }

  /** Whether an engine carries it out, although its route is also for objects of the swarm. */
  boolean isOfEngine() {
    return isOfEngine || missing != null;
  }

  /** Whether it asks for what is so already. */
  boolean changesNothing() {
    return unchanged != null;
  }

  /**
   * Returns the answer to a request that asks for what is so already. Its handler would store it
   * all the same, which might undo a change that comes in between.
   */
  Optional<ApiResponse> answerIfUnchanged() {
    return Optional.ofNullable(unchanged).map(Supplier::get);
  }

  private void compare(JsonNode before, JsonNode after) {
    changes = AskedChanges.between(view, before, after);
    detail = String.join(", ", changes);
  }

  /** What the request would do, for a second person. Has no content of secrets, and no keys. */
  String words() {
    return (request.head().method()
            + " "
            + request.target().path()
            + (object.isEmpty() ? "" : " (" + object + ")")
            + " "
            + detail)
        .strip();
  }

  private void need(Kind kind, @Nullable Map<String, String> labels) {
    String asked = rule.position() < 0 ? object : rule.asked(request.target());
    for (Verb verb : rule.verbs()) {
      actions.add(new Action(verb, kind, labels));
      names.putIfAbsent(actions.getLast(), new ViewReferences.Named(asked, asked));
    }
  }

  private void promotion(PromotionRequest wanted) {
    wanted.actions().stream().filter(each -> !actions.contains(each)).forEach(actions::add);
    changes = wanted.changes();
    detail = String.join(", ", changes);
  }

  private void all(Rights rights) throws IOException {
    if (rule.operation().equals("promote")) {
      promotion(PromotionRequest.ofStack(request, view, rights));
      return;
    }
    if (rule.operation().equals("rebalance")) {
      actions.addAll(RebalanceRequest.judge(request, view, rights, names));
    } else {
      need(rule.kind(), null);
    }
    detail = request.target().rawQuery();
    if (rule.kind() == Kind.ACCESS || rule.kind() == Kind.SERVICE) {
      detail = request.body().utf8String();
    }
    if (rule.kind() == Kind.ACCESS
        && (!request.body().isEmpty() || rule.method().equals("DELETE"))) {
      PolicyRequests.of(request, rule).ifPresent(this::policy);
    } else if (rule.kind() == Kind.SWARM
        && rule.operation().equals("update")
        && !request.body().isEmpty()) {
      changes = AskedChanges.ofSwarm(view, request);
      detail = String.join(", ", changes);
    }
  }

  private void policy(AccessEvent change) {
    if (PolicyRequests.isInForce(change, view.policy())) {
      unchanged = () -> ApiResponse.json(200, Json.object());
    } else {
      isHarmless = view.policy().isOnlyTightenedBy(change);
    }
  }

  private void container(@Nullable TaskContainer container) throws IOException {
    if (container == null) {
      need(Kind.CONTAINER, null);
      if (rule.verbs().contains(Verb.EXEC)) {
        actions.addAll(Needs.toEnterPlainContainer());
      }
      return;
    }
    Map<String, String> labels = Labelled.task(view, container.id(), container.task()).labels();
    need(Kind.SERVICE, labels);
    object = container.name();
    entry(
        EntryRequest.ofContainer(
            request, rule, container, labels, new ViewReferences(view, names)));
  }

  private void entry(EntryRequest wanted) {
    actions.addAll(wanted.actions());
    detail = wanted.detail();
    outcome = wanted.outcome();
  }

  private void newVolume() throws IOException {
    VolumeSpec spec = VolumeRequest.read(request, view);
    object = spec.name();
    sentBody = request.body().utf8String();
    need(Kind.CLUSTER_VOLUME, spec.labels());
    actions.addAll(VolumeRequest.toCreate(spec, view, names));
    compare(Json.object(), DockerMapper.tree(spec));
    // With the ids of the secrets that were judged.
    request.replaceBody(DockerMapper.tree(spec));
  }

  private void object() throws IOException {
    if (rule.position() < 0) {
      body(null);
      return;
    }
    Labelled found;
    try {
      found = AskedObjects.find(view, rule, rule.asked(request.target()));
    } catch (ApiException missing) {
      // The handler may know more: a removed service, a slot, a network of the engine.
      if (!rule.method().equals("GET") && rule.kind() != Kind.NETWORK) {
        throw missing;
      }
      this.missing = missing;
      need(rule.kind(), null);
      if (!rule.method().equals("GET")) {
        actions.addAll(Needs.toChangeLocalNetwork(null));
      }
      return;
    }
    object = found.name();
    need(rule.kind(), found.labels());
    NetworkSpec network =
        rule.kind() == Kind.NETWORK ? NetworkRoutes.find(view, found.id()).value().spec() : null;
    if (network == null || !network.predefined()) {
      judgedId = found.id();
    }
    if (network != null && rule.method().equals("DELETE")) {
      actions.addAll(Needs.toChange(network));
    }
    if (rule.recording() == Recording.RUN) {
      entry(EntryRequest.ofRun(request, found, new ViewReferences(view, names)));
    } else if (rule.kind() == Kind.CLUSTER_VOLUME) {
      detail = VolumeRequest.words(request);
      outcome = detail;
    } else if (rule.method().equals("POST")) {
      requireKnownVersion();
      body(found.id());
    }
  }

  /** Why the object in the path was not found; empty if it was. */
  Optional<ApiException> missing() {
    return Optional.ofNullable(missing);
  }

  /** With a version of the future, the change would apply to an object that was not judged. */
  private void requireKnownVersion() {
    String version = request.query().text("version");
    if (!version.isEmpty()
        && (!version.matches("\\d{1,18}") || Long.parseLong(version) > view.index())) {
      throw ErrorResponses.of(new OutOfSequence());
    }
  }

  /** Adds what the new spec needs; the id is null for a new object. */
  private void body(@Nullable String id) throws IOException {
    switch (rule.kind()) {
      case SERVICE -> service(id);
      case CLUSTER_VOLUME -> newVolume();
      case NODE -> {
        NodeSpec old = ObjectLookup.node(view, String.valueOf(id)).value().spec();
        NodeSpec spec = DockerMapper.read(request.json(), NodeSpec.class);
        need(Kind.NODE, Immutable.sortedOrEmpty(spec.labels()));
        compare(DockerMapper.tree(old), DockerMapper.tree(spec));
        isHarmless = old.equals(spec);
        actions.addAll(Needs.toChange(old, spec));
      }
      case NETWORK -> {
        NetworkRequest sent = DockerMapper.read(request.json(), NetworkRequest.class);
        object = String.valueOf(sent.name());
        need(Kind.NETWORK, sent.spec().labels());
        isOfEngine =
            !"swarm".equals(sent.scope()) && (!sent.spans() || "local".equals(sent.scope()));
        actions.addAll(
            sent.spans() && !"local".equals(sent.scope())
                ? Needs.toChange(sent.spec())
                : Needs.toChangeLocalNetwork(sent.spec().labels()));
      }
      default -> {
        Named sent = DockerMapper.read(request.json(), Named.class);
        object = String.valueOf(sent.name());
        Map<String, String> labels = Immutable.sortedOrEmpty(sent.labels());
        Map<String, String> old =
            id == null ? Map.of() : Labelled.find(view, rule.kind(), id).labels();
        compare(
            DockerMapper.tree(new Named(object, old)),
            DockerMapper.tree(new Named(object, labels)));
        isHarmless = id != null && old.equals(labels);
        need(rule.kind(), labels);
        if (rule.kind() == Kind.SECRET) {
          secret(id);
        }
      }
    }
  }

  /** An update keeps the driver that the secret has, whatever the request says. */
  private void secret(@Nullable String id) throws IOException {
    PayloadSpec sent = DockerMapper.read(request.json(), PayloadSpec.class);
    PayloadSpec old = id == null ? null : new ViewReferences(view).secret(id);
    actions.addAll(Needs.toChangeSecret(old, old == null ? sent : old.labelled(sent.labels())));
    if (old == null && sent.hasDriver()) {
      compare(DockerMapper.tree(new Named(object, Map.of())), DockerMapper.tree(sent));
    }
  }

  /** What secrets and configs have in common. */
  @DockerJson
  record Named(@Nullable String name, @Nullable Map<String, String> labels) {}

  private void service(@Nullable String id) throws IOException {
    if (id != null && rule.operation().equals("promote")) {
      promotion(PromotionRequest.of(request, view, List.of(new ServiceId(id))));
      return;
    }
    sentBody = request.body().utf8String();
    ApiRequest parsed = request.toApiRequest();
    if (id != null && rule.operation().equals("rollback")) {
      long number = RevisionRoutes.number(parsed.query().text("revision"));
      var revision = RevisionRoutes.revision(swarm, id, number);
      service(ServiceWrite.ofRollback(parsed, view, ObjectLookup.service(view, id), revision));
      detail = "a rollback: " + detail;
      return;
    }
    ServiceSpec sent = ServiceWrite.sentSpec(parsed);
    ServiceWrite write =
        id == null
            ? ServiceWrite.ofCreate(parsed, swarm, view, sent, "")
            : ServiceWrite.ofUpdate(parsed, swarm, view, ObjectLookup.service(view, id), sent);
    if (id == null) {
      object = Objects.requireNonNullElse(write.asked().name(), "");
    }
    service(write);
    if (id != null && ServiceWrite.isRollback(parsed)) {
      detail = "a rollback: " + detail;
      return;
    }
    ServiceSpec body = ServiceNetworks.resolved(view, sent);
    judgedBody = body;
    if (write.changesNothing()) {
      unchanged =
          () -> {
            ServiceChanges.checkUpdate(parsed, view, write.id().value(), body);
            return ServiceChanges.updated();
          };
    }
  }

  private void service(ServiceWrite write) {
    need(Kind.SERVICE, write.asked().labels());
    actions.addAll(write.needs(new ViewReferences(view, names)));
    compare(
        write.old() == null ? Json.object() : DockerMapper.tree(write.old().spec()),
        DockerMapper.tree(write.result(view)));
    if (changes.isEmpty() && !write.changesNothing()) {
      detail =
          write.asked().runsToCompletion()
              ? "the same spec, which runs the job again"
              : "the same spec, to store registry credentials or to resume its update";
      changes = List.of(detail);
    }
    outcome = DockerMapper.tree(write.asked()).toString();
  }

  /** All that decides what the request does, but not the version of the object that it has seen. */
  String identity(String rawQuery) throws IOException {
    String body = request.head().method().equals("PUT") ? "" : request.body().utf8String();
    return String.join(
        "\n",
        request.principal().subject(),
        request.head().method(),
        request.target().path(),
        object,
        rawQuery.replaceAll("(^|&)version=\\d+", ""),
        outcome.isEmpty() ? body : outcome);
  }
}
