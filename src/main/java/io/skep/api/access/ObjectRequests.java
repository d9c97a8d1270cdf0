package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.RequiredActions;
import io.skep.access.Verb;
import io.skep.api.access.RequestActions.Effect;
import io.skep.api.http.ApiException;
import io.skep.api.json.DockerMapper;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.node.NodeRoutes;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.secret.PayloadKind;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.node.NodeSpec;
import java.io.IOException;
import java.util.List;

/**
 * Determines the permissions ("actions") for writes to nodes, the swarm, networks, secrets and
 * configs, and describes each change for a second user who may have to approve it. A payload is a
 * secret or a config. {@code actionsOn...} returns the route's usual permissions for an object, and
 * {@code requiring} adds more. With {@link Effect#BY_ENGINE}, the Docker Engine does the write.
 */
final class ObjectRequests {
  private ObjectRequests() {}

  static RequestActions updateNode(RequestContext context) throws IOException {
    LabelledObject node = context.resolveForUpdate();
    NodeSpec old = ObjectLookup.node(context.view(), node.id()).value().spec();
    NodeSpec requested = NodeRoutes.parseSpec(context.request().json());
    return context
        .actionsOnUpdated(node, requested.labels())
        .requiring(RequiredActions.toChange(old, requested))
        .withChanges(ChangeDescriptions.between(context.view(), old, requested))
        .needsNoApprovalIf(old.equals(requested));
  }

  /** Moving local volumes needs read access to all services: a move may stop or list any task. */
  static RequestActions moveVolumes(RequestContext context) throws IOException {
    return context
        .actionsOn(context.resolveObject())
        .requiring(List.of(new Action(Verb.READ, Kind.SERVICE, null)))
        .describedAs("move local volumes: " + context.request().body().utf8String());
  }

  static RequestActions updateSwarm(RequestContext context) throws IOException {
    return context.request().body().isEmpty()
        ? RequestReaders.defaultActions(context)
        : context
            .actionsOnAll()
            .withChanges(ChangeDescriptions.ofSwarm(context.view(), context.request()));
  }

  static RequestActions createNetwork(RequestContext context) throws IOException {
    NetworkRequest requested = DockerMapper.read(context.request().json(), NetworkRequest.class);
    NetworkSpec spec = requested.spec();
    RequestActions routeActions = context.actionsOnNew(String.valueOf(spec.name()), spec.labels());
    return requested.hasSwarmScope()
        ? routeActions.requiring(RequiredActions.toChange(spec))
        : routeActions
            .requiring(RequiredActions.toChangeLocalNetwork(spec.labels()))
            .withEffect(Effect.BY_ENGINE);
  }

  static RequestActions removeNetwork(RequestContext context) {
    try {
      LabelledObject network = context.resolveObject();
      return context
          .actionsOn(network)
          .requiring(
              RequiredActions.toChange(
                  NetworkRoutes.find(context.view(), network.id()).value().spec()));
    } catch (ApiException missing) { // not in the swarm, but maybe on the local engine
      return context
          .actionsIfNotFound(missing)
          .requiring(RequiredActions.toChangeLocalNetwork(null));
    }
  }

  static RequestActions createPayload(RequestContext context, PayloadKind<?> kind)
      throws IOException {
    PayloadSpec requested = kind.parseSpec(context.request().json());
    PayloadSpec nameOnly = new PayloadSpec(requested.name(), null, null, null);
    PayloadSpec described =
        requested.hasDriver() ? requested : nameOnly.withLabels(requested.labels());
    return context
        .actionsOnNew(String.valueOf(requested.name()), requested.labels())
        .requiring(RequiredActions.toChangeSecret(null, requested))
        .withChanges(ChangeDescriptions.between(context.view(), nameOnly, described));
  }

  /**
   * Only the labels of a secret or config can change. The approver is shown the name from the
   * request body, although the handler may reject that name.
   */
  static RequestActions updatePayload(RequestContext context, PayloadKind<?> kind)
      throws IOException {
    LabelledObject found = context.resolveForUpdate();
    PayloadSpec requested = kind.parseSpec(context.request().json());
    PayloadSpec old = kind.find(context.view(), found.id()).value().spec();
    PayloadSpec spec = old.withLabels(requested.labels());
    LabelledObject named =
        new LabelledObject(found.id(), String.valueOf(requested.name()), found.labels());
    return context
        .actionsOnUpdated(named, spec.labels())
        .requiring(RequiredActions.toChangeSecret(old, spec))
        .withChanges(ChangeDescriptions.between(context.view(), old, spec))
        .needsNoApprovalIf(old.equals(spec));
  }
}
