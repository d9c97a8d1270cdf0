package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Needs;
import io.skep.access.Verb;
import io.skep.api.exec.ExecConfig;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.AsOf;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.SpecDiff;
import io.skep.model.Immutable;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Translates a request into the actions that it needs; {@link Needs} has the rules. Bodies are read
 * as their handlers read them.
 */
final class RequestActions {
  private static final int SHORT_ID = 12;

  private final List<Action> actions = new ArrayList<>();
  private final IncomingRequest request;
  private final RouteRule rule;
  private final ActiveSwarm swarm;
  private final SwarmView view;
  private String object = "";
  private String detail = "";
  private String outcome = "";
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
   * does not exist.
   *
   * @param container that of a task, if the request is about one
   */
  static RequestActions of(
      IncomingRequest request, RouteRule rule, ActiveSwarm swarm, @Nullable TaskContainer container)
      throws IOException {
    if (rule.scope() == RouteRule.Scope.OBJECT) {
      request.body(); // before the view, as a client can delay it
    }
    RequestActions wanted = new RequestActions(request, rule, swarm);
    wanted.read(container);
    return wanted;
  }

  private void read(@Nullable TaskContainer container) throws IOException {
    switch (rule.scope()) {
      case PUBLIC, NAMED, LOCAL, SOME, LIST -> {}
      case ALL -> all();
      case OBJECT -> object();
      case CONTAINER, EXEC -> container(container);
      case APPROVAL ->
          actions.addAll(
              view.policy()
                  .approval(rule.asked(request.target()), Instant.now())
                  .orElseThrow(() -> new ApiException(404, "request not found, or expired"))
                  .asked()
                  .actions());
    }
    if (AsOf.of(request.query(), request.head().headers()).isPresent()) {
      actions.add(new Action(Verb.READ, Kind.HISTORY));
    }
  }

  List<Action> actions() {
    return actions;
  }

  /**
   * Replaces the names in the request by the ids of the objects that were judged, so that its
   * handler cannot find others.
   */
  void pinRequest() {
    if (judgedId != null) {
      request.pin(rule.position(), judgedId);
    }
    if (judgedBody != null) {
      request.replaceBody(DockerMapper.tree(judgedBody));
    }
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
    rule.verbs().forEach(verb -> actions.add(new Action(verb, kind, labels)));
  }

  private void all() throws IOException {
    need(rule.kind(), null);
    detail = request.target().rawQuery();
    if (rule.kind() == Kind.ACCESS || rule.kind() == Kind.SERVICE) {
      detail = request.body().utf8String();
    } else if (rule.kind() == Kind.SWARM
        && rule.operation().equals("update")
        && !request.body().isEmpty()) {
      JsonNode spec = DockerMapper.tree(DockerMapper.read(request.json(), SwarmSpec.class));
      spec.withObjectProperty("CAConfig").remove("SigningCAKey");
      detail += " " + spec;
    }
  }

  private void container(@Nullable TaskContainer container) throws IOException {
    boolean enters = rule.verbs().contains(Verb.EXEC);
    if (container == null) {
      need(Kind.CONTAINER, null);
      if (enters) {
        actions.addAll(Needs.toEnterPlainContainer());
      }
      return;
    }
    Map<String, String> labels = Labelled.task(view, container.id(), container.task()).labels();
    need(Kind.SERVICE, labels);
    ExecConfig exec = rule.operation().equals("exec") ? ExecConfig.of(request) : null;
    object = container.name();
    detail = exec == null ? request.target().rawQuery() : DockerMapper.tree(exec).toString();
    if (rule.method().equals("PUT")) {
      detail += ", with any content";
    }
    if (enters) {
      ServiceSpec service =
          view.service(container.task().serviceId()).map(each -> each.value().spec()).orElse(null);
      boolean extended = exec != null && exec.privileged();
      actions.addAll(
          Needs.toEnter(
              service, container.task().spec(), labels, extended, new ViewReferences(view)));
    }
  }

  private void object() throws IOException {
    if (rule.position() < 0) {
      body(null);
      return;
    }
    if (AsOf.of(request.query(), request.head().headers()).isPresent()) {
      need(rule.kind(), null);
      return;
    }
    Labelled found;
    try {
      found = find(rule.asked(request.target()));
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
    if (rule.method().equals("POST")) {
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

  private Labelled find(String asked) {
    if (rule.path().segments().contains("{task}")) {
      var task = ObjectLookup.task(view, asked);
      return Labelled.task(view, task.id().value(), task.value());
    }
    Labelled found = Labelled.find(view, rule.kind(), asked);
    if (rule.kind() == Kind.NETWORK && !found.name().equals(asked) && asked.length() < SHORT_ID) {
      // The name of a network of the engine comes before the start of an id.
      throw new ApiException(404, "network " + asked + " not found");
    }
    return found;
  }

  /** Adds what the new spec needs; the id is null for a new object. */
  private void body(@Nullable String id) throws IOException {
    switch (rule.kind()) {
      case SERVICE -> service(id);
      case NODE -> {
        NodeSpec old = ObjectLookup.node(view, String.valueOf(id)).value().spec();
        NodeSpec spec = DockerMapper.read(request.json(), NodeSpec.class);
        need(Kind.NODE, Immutable.sortedOrEmpty(spec.labels()));
        detail = SpecDiff.of(DockerMapper.tree(old), DockerMapper.tree(spec)).toString();
        actions.addAll(Needs.toChange(old, spec));
      }
      case NETWORK -> {
        NetworkRequest sent = DockerMapper.read(request.json(), NetworkRequest.class);
        object = String.valueOf(sent.name());
        need(Kind.NETWORK, sent.spec().labels());
        actions.addAll(
            sent.spans() && !"local".equals(sent.scope())
                ? Needs.toChange(sent.spec())
                : Needs.toChangeLocalNetwork(sent.spec().labels()));
      }
      default -> {
        Named sent = DockerMapper.read(request.json(), Named.class);
        object = String.valueOf(sent.name());
        detail = "labels " + Immutable.sortedOrEmpty(sent.labels());
        need(rule.kind(), Immutable.sortedOrEmpty(sent.labels()));
      }
    }
  }

  /** What secrets and configs have in common. */
  @DockerJson
  record Named(@Nullable String name, @Nullable Map<String, String> labels) {}

  private void service(@Nullable String id) throws IOException {
    ServiceRequest sent = ServiceRequest.read(request, rule, swarm, view, id);
    judgedBody = sent.body();
    need(Kind.SERVICE, sent.spec().labels());
    actions.addAll(Needs.toKeepCredentials(sent.credentialOwners(), sent.spec()));
    actions.addAll(Needs.toDeploy(sent.old(), sent.spec(), new ViewReferences(view)));
    JsonNode after = DockerMapper.tree(sent.spec());
    detail =
        SpecDiff.of(sent.old() == null ? Json.object() : DockerMapper.tree(sent.old()), after)
            .toString();
    outcome = DockerMapper.tree(sent.asked()).toString();
  }

  /** All that decides what the request does, but not the version of the object that it has seen. */
  String identity() throws IOException {
    String body = request.head().method().equals("PUT") ? "" : request.body().utf8String();
    return String.join(
        "\n",
        request.principal().subject(),
        request.head().method(),
        request.target().path(),
        object,
        request.target().rawQuery().replaceAll("(^|&)version=\\d+", ""),
        outcome.isEmpty() ? body : outcome);
  }
}
