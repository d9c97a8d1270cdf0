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

/** Determines the permissions ("actions") and approval that a change of a service needs. */
final class ServiceRequests {
  private static final String ENV = "/TaskTemplate/ContainerSpec/Env";

  private ServiceRequests() {}

  static RequestActions create(RequestContext context) throws IOException {
    ApiRequest request = context.request().toApiRequest();
    ServiceSpec sent = ServiceWrite.parseSpec(request);
    ServiceWrite write = ServiceWrite.ofCreate(request, context.swarm(), context.view(), sent, "");
    String name = Objects.requireNonNullElse(write.requestedSpec().name(), "");
    RequestActions actions =
        actionsFor(context, write, context.actionsOnNew(name, write.requestedSpec().labels()))
            .requiring(forUnknownFields(context, request, write));
    pinNetworks(context, sent);
    return actions;
  }

  static RequestActions update(RequestContext context) throws IOException {
    LabelledObject service = context.resolveForUpdate();
    ApiRequest request = context.request().toApiRequest();
    ServiceSpec sent = ServiceWrite.parseSpec(request);
    var found = ObjectLookup.service(context.view(), service.id());
    ServiceWrite write =
        ServiceWrite.ofUpdate(request, context.swarm(), context.view(), found, sent);
    RequestActions actions =
        actionsFor(
                context, write, context.actionsOnUpdated(service, write.requestedSpec().labels()))
            .requiring(forUnknownFields(context, request, write));
    if (ServiceWrite.isRollback(request)) {
      return asRollback(actions);
    }
    ServiceSpec pinned = pinNetworks(context, sent);
    if (!write.changesNothing()) {
      return actions;
    }
    return actions
        .withChanges(List.of())
        .withNoOpResponse(
            () -> {
              ServiceChanges.checkUpdate(request, context.view(), service.id(), pinned);
              return ServiceChanges.updateResponse();
            });
  }

  static RequestActions rollBack(RequestContext context) throws IOException {
    LabelledObject service = context.resolveForUpdate();
    ApiRequest request = context.request().toApiRequest();
    Revision revision =
        RevisionRoutes.readRevision(
            context.swarm(), service.id(), RevisionRoutes.parseRevisionNumber(request));
    var found = ObjectLookup.service(context.view(), service.id());
    ServiceWrite write = ServiceWrite.ofRollback(request, context.view(), found, revision);
    return asRollback(
        actionsFor(
            context, write, context.actionsOnUpdated(service, write.requestedSpec().labels())));
  }

  private static RequestActions actionsFor(
      RequestContext context, ServiceWrite write, RequestActions routeActions) throws IOException {
    Service old = write.old();
    List<String> changes =
        // For the approver. The effective spec includes what automation, such as autoscaling, sets.
        ChangeDescriptions.between(
            context.view(), old == null ? null : old.spec(), write.effectiveSpec(context.view()));
    String noChangeText =
        write.requestedSpec().runsToCompletion()
            ? "the same spec, which runs the job again"
            : "the same spec, to store registry credentials or to resume its update";
    ViewReferences references = new ViewReferences(context.view(), context.rights());
    return routeActions
        .requiring(write.requiredActions(references), references.denialNames(context))
        .withChanges(changes.isEmpty() ? List.of(noChangeText) : changes)
        .withApprovalKey(approvalKey(write.requestedSpec(), old));
  }

  /** Unknown JSON fields need the privileged right, once the swarm has enabled this newer rule. */
  private static List<Action> forUnknownFields(
      RequestContext context, ApiRequest request, ServiceWrite write) {
    return context.view().hasAdopted(Default.UNKNOWN_FIELDS)
            && DockerMapper.hasUnknownField(request.json())
        ? List.of(new Action(Verb.PRIVILEGED, Kind.SERVICE, write.requestedSpec().labels()))
        : List.of();
  }

  /**
   * Returns the text that an approval is bound to: the spec as JSON. Changed environment variables
   * are sorted by name, because {@code --env-add} shuffles them.
   */
  private static String approvalKey(ServiceSpec requested, @Nullable Service old) {
    JsonNode spec = DockerMapper.tree(requested);
    if (old != null
        && spec.at(ENV) instanceof ArrayNode env
        && !env.equals(DockerMapper.tree(old.spec()).at(ENV))) {
      List<JsonNode> sorted =
          env.valueStream().sorted(comparing(each -> each.asText().split("=", 2)[0])).toList();
      env.removeAll().addAll(sorted);
    }
    return spec.toString();
  }

  private static RequestActions asRollback(RequestActions actions) {
    return actions.describedAs("a rollback: " + actions.description());
  }

  /** Rewrites the body with network IDs, so that the handler uses the authorized networks. */
  private static ServiceSpec pinNetworks(RequestContext context, ServiceSpec sent) {
    ServiceSpec pinned = ServiceNetworks.resolve(context.view(), sent);
    context.request().replaceBody(DockerMapper.tree(pinned));
    return pinned;
  }
}
