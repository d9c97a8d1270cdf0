package io.skep.api.access;

import static java.util.Comparator.comparing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.api.http.ApiRequest;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.revision.RevisionRoutes;
import io.skep.api.service.ServiceChanges;
import io.skep.api.service.ServiceNetworks;
import io.skep.api.service.ServiceWrite;
import io.skep.audit.history.Revision;
import io.skep.entity.service.Service;
import io.skep.model.Default;
import io.skep.model.spec.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Determines the permissions needed to create, update or roll back a service. */
final class ServiceRequests {
  private static final String ENV = "/TaskTemplate/ContainerSpec/Env";

  private ServiceRequests() {}

  static RequestActions create(RequestContext it) throws IOException {
    ApiRequest request = it.request().toApiRequest();
    ServiceSpec sent = ServiceWrite.sentSpec(request);
    ServiceWrite write = ServiceWrite.ofCreate(request, it.swarm(), it.view(), sent, "");
    String name = Objects.requireNonNullElse(write.asked().name(), "");
    RequestActions wanted =
        of(it, write, it.onNew(name, write.asked().labels()))
            .needing(forUnknownFields(it, request, write));
    pinNetworks(it, sent);
    return wanted;
  }

  static RequestActions update(RequestContext it) throws IOException {
    Labelled service = it.pinObjectToUpdate();
    ApiRequest request = it.request().toApiRequest();
    ServiceSpec sent = ServiceWrite.sentSpec(request);
    var found = ObjectLookup.service(it.view(), service.id());
    ServiceWrite write = ServiceWrite.ofUpdate(request, it.swarm(), it.view(), found, sent);
    RequestActions wanted =
        of(it, write, it.onUpdated(service, write.asked().labels()))
            .needing(forUnknownFields(it, request, write));
    if (ServiceWrite.isRollback(request)) {
      return asRollback(wanted);
    }
    ServiceSpec pinned = pinNetworks(it, sent);
    if (!write.changesNothing()) {
      return wanted;
    }
    return wanted
        .changing(List.of())
        .answeredBy(
            () -> {
              ServiceChanges.checkUpdate(request, it.view(), service.id(), pinned);
              return ServiceChanges.updated();
            });
  }

  static RequestActions rollBack(RequestContext it) throws IOException {
    Labelled service = it.pinObjectToUpdate();
    ApiRequest request = it.request().toApiRequest();
    Revision revision =
        RevisionRoutes.revision(it.swarm(), service.id(), RevisionRoutes.number(request));
    var found = ObjectLookup.service(it.view(), service.id());
    ServiceWrite write = ServiceWrite.ofRollback(request, it.view(), found, revision);
    return asRollback(of(it, write, it.onUpdated(service, write.asked().labels())));
  }

  private static RequestActions of(RequestContext it, ServiceWrite write, RequestActions verbs)
      throws IOException {
    Service old = write.old();
    List<String> changes =
        AskedChanges.between(it.view(), old == null ? null : old.spec(), write.result(it.view()));
    String same =
        write.asked().runsToCompletion()
            ? "the same spec, which runs the job again"
            : "the same spec, to store registry credentials or to resume its update";
    ViewReferences references = new ViewReferences(it.view(), it.rights());
    return verbs
        .needing(write.needs(references), references.names(it))
        .changing(changes.isEmpty() ? List.of(same) : changes)
        .identifiedBy(identity(write.asked(), old));
  }

  private static List<Action> forUnknownFields(
      RequestContext it, ApiRequest request, ServiceWrite write) {
    return it.view().has(Default.UNKNOWN_FIELDS) && DockerMapper.hasUnknownField(request.json())
        ? List.of(new Action(Verb.PRIVILEGED, Kind.SERVICE, write.asked().labels()))
        : List.of();
  }

  /**
   * Returns the text that an approval is bound to: the spec as JSON. Changed environment variables
   * are sorted by name, because {@code --env-add} shuffles them.
   */
  private static String identity(ServiceSpec asked, @Nullable Service old) {
    JsonNode spec = DockerMapper.tree(asked);
    if (old != null
        && spec.at(ENV) instanceof ArrayNode env
        && !env.equals(DockerMapper.tree(old.spec()).at(ENV))) {
      List<JsonNode> sorted =
          env.valueStream().sorted(comparing(each -> each.asText().split("=", 2)[0])).toList();
      env.removeAll().addAll(sorted);
    }
    return spec.toString();
  }

  private static RequestActions asRollback(RequestActions wanted) {
    return wanted.describedAs("a rollback: " + wanted.detail());
  }

  /** Rewrites the body with network IDs, so that the handler uses the authorized networks. */
  private static ServiceSpec pinNetworks(RequestContext it, ServiceSpec sent) {
    ServiceSpec pinned = ServiceNetworks.resolved(it.view(), sent);
    it.request().replaceBody(DockerMapper.tree(pinned));
    return pinned;
  }
}
