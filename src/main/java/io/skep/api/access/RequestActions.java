package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.api.exec.ExecConfig;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.AsOf;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.api.network.NetworkRequest;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.revision.RevisionRoutes;
import io.skep.api.service.ServiceNetworks;
import io.skep.audit.history.SpecDiff;
import io.skep.entity.service.Service;
import io.skep.model.Immutable;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Works out what a request would do. Bodies are read as their handlers read them, and names in the
 * path are replaced by ids, so that what is judged is what is done.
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

  /**
   * Analyzes a request; throws {@link ApiException} if it is malformed, or changes an object that
   * does not exist.
   *
   * @param container that of a task, if the request is about one
   */
  RequestActions(
      IncomingRequest request, RouteRule rule, ActiveSwarm swarm, @Nullable TaskContainer container)
      throws IOException {
    this.request = request;
    this.rule = rule;
    this.swarm = swarm;
    if (rule.scope() == RouteRule.Scope.OBJECT) {
      request.body(); // before the view, as a client can delay it
    }
    this.view = swarm.view().current();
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
        actions.add(new Action(Verb.PRIVILEGED, Kind.CONTAINER));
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
    TaskSpec task = container.task().spec();
    ServiceSpec service =
        view.service(container.task().serviceId()).map(each -> each.value().spec()).orElse(null);
    if (enters
        && ((exec != null && exec.privileged())
            || HostAccess.isGiven(view, task, networks(service, task)))) {
      actions.add(new Action(Verb.PRIVILEGED, Kind.SERVICE, labels));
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
        actions.add(new Action(Verb.PRIVILEGED, Kind.NETWORK));
      }
      return;
    }
    object = found.name();
    need(rule.kind(), found.labels());
    NetworkSpec network =
        rule.kind() == Kind.NETWORK ? NetworkRoutes.find(view, found.id()).value().spec() : null;
    if (network == null || !network.predefined()) {
      request.pin(rule.position(), found.id());
    }
    if (network != null && rule.method().equals("DELETE")) {
      ofHosts(network, true);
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
        if (!Objects.equals(old.role(), spec.role())) {
          actions.add(new Action(Verb.PRIVILEGED, Kind.NODE));
        }
      }
      case NETWORK -> {
        NetworkRequest sent = DockerMapper.read(request.json(), NetworkRequest.class);
        object = String.valueOf(sent.name());
        need(Kind.NETWORK, sent.spec().labels());
        ofHosts(sent.spec(), sent.spans() && !"local".equals(sent.scope()));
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

  /** All networks but plain overlays concern the interfaces or ports of hosts. */
  private void ofHosts(NetworkSpec network, boolean ofSwarm) {
    if (!ofSwarm || !network.spans() || network.ingress()) {
      actions.add(new Action(Verb.PRIVILEGED, Kind.NETWORK, network.labels()));
    }
  }

  private void service(@Nullable String id) throws IOException {
    Service old = id == null ? null : ObjectLookup.service(view, id).value();
    ServiceSpec spec = wanted(id, old);
    need(Kind.SERVICE, spec.labels());
    JsonNode changes =
        SpecDiff.of(
            old == null ? Json.object() : DockerMapper.tree(old.spec()), DockerMapper.tree(spec));
    detail = changes.toString();
    outcome = DockerMapper.tree(spec).toString();
    if (old != null && sendsCredentialsElsewhere(old, spec)) {
      actions.add(new Action(Verb.PRIVILEGED, Kind.SERVICE, spec.labels()));
    }
    TaskSpec task = spec.taskTemplate();
    boolean onlyScales = old != null && old.spec().withMode(spec.mode()).equals(spec);
    if (task != null && !onlyScales) {
      contents(spec, task);
    }
  }

  /** Whether stored credentials of a registry would go to another one. */
  private boolean sendsCredentialsElsewhere(Service old, ServiceSpec spec) {
    if (rule.operation().equals("rollback")
        || request.query().text("rollback").equals("previous")
        || !request.head().headers().value("X-Registry-Auth").orElse("").isEmpty()) {
      return false;
    }
    ServiceSpec previous =
        request.query().text("registryAuthFrom").equals("previous-spec")
                && old.previousRegistryAuth() != null
            ? old.previousSpec()
            : null;
    return Stream.concat(
            Stream.ofNullable(previous),
            Stream.ofNullable(old.registryAuth() == null ? null : old.spec()))
        .anyMatch(
            owner -> !ImageName.registry(owner.image()).equals(ImageName.registry(spec.image())));
  }

  private ServiceSpec wanted(@Nullable String id, @Nullable Service old) throws IOException {
    if (rule.operation().equals("rollback")) {
      return RevisionRoutes.revision(
              swarm, String.valueOf(id), RevisionRoutes.number(request.query().text("revision")))
          .spec();
    }
    if (old != null && request.query().text("rollback").equals("previous")) {
      return Objects.requireNonNullElse(old.previousSpec(), old.spec());
    }
    ServiceSpec sent =
        DockerMapper.serviceSpec(
            request.json(), request.target().version().orElse(ApiVersion.MAXIMUM));
    ErrorResponses.require(ServiceSpecs.unreadable(sent));
    ServiceSpec pinned = ServiceNetworks.resolved(view, sent);
    request.replaceBody(DockerMapper.tree(pinned));
    return ServiceSpecs.stored(pinned, "");
  }

  private void contents(ServiceSpec spec, TaskSpec task) {
    List<NetworkAttachment> networks = networks(spec, task);
    networks.forEach(each -> use(Kind.NETWORK, String.valueOf(each.target())));
    JsonNode container = DockerMapper.tree(task).path("ContainerSpec");
    container.path("Secrets").forEach(each -> use(Kind.SECRET, each.path("SecretID").asText()));
    container.path("Configs").forEach(each -> use(Kind.CONFIG, each.path("ConfigID").asText()));
    for (JsonNode mount : container.path("Mounts")) {
      if (mount.path("Type").asText().equals("volume")
          && !mount.path("Source").asText("").isEmpty()) {
        actions.add(
            new Action(Verb.USE, Kind.VOLUME, Map.of("name", mount.path("Source").asText())));
      }
    }
    if (HostAccess.isGiven(view, task, networks)) {
      actions.add(new Action(Verb.PRIVILEGED, Kind.SERVICE, spec.labels()));
    }
  }

  private void use(Kind kind, String asked) {
    actions.add(new Action(Verb.USE, kind, Labelled.find(view, kind, asked).labels()));
  }

  private static List<NetworkAttachment> networks(@Nullable ServiceSpec service, TaskSpec task) {
    return Stream.concat(
            Stream.ofNullable(task.networks()),
            Stream.ofNullable(service == null ? null : service.networks()))
        .flatMap(List::stream)
        .toList();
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
