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
 * Determines the permissions for writes to nodes, the swarm, networks, secrets and configs, and
 * describes each change for a second user who may have to approve it. A payload is a secret or a
 * config. A request with {@link Effect#BY_ENGINE} is carried out by the Docker Engine.
 */
final class ObjectRequests {
  private ObjectRequests() {}

  static RequestActions updateNode(RequestContext context) throws IOException {
    LabelledObject node = context.pinObjectToUpdate();
    NodeSpec old = ObjectLookup.node(context.view(), node.id()).value().spec();
    NodeSpec sent = NodeRoutes.parseSpec(context.request().json());
    return context
        .onUpdated(node, sent.labels())
        .requiring(RequiredActions.toChange(old, sent))
        .withChanges(ChangeDescriptions.between(context.view(), old, sent))
        .harmlessIf(old.equals(sent));
  }

  /** Moving local volumes needs read access to all services: it may stop, or name, any task. */
  static RequestActions moveData(RequestContext context) throws IOException {
    return context
        .on(context.pinObject())
        .requiring(List.of(new Action(Verb.READ, Kind.SERVICE, null)))
        .describedAs("move local volumes: " + context.request().body().utf8String());
  }

  static RequestActions updateSwarm(RequestContext context) throws IOException {
    return context.request().body().isEmpty()
        ? RequestReaders.plain(context)
        : context
            .onAll()
            .withChanges(ChangeDescriptions.ofSwarm(context.view(), context.request()));
  }

  static RequestActions createNetwork(RequestContext context) throws IOException {
    NetworkRequest sent = DockerMapper.read(context.request().json(), NetworkRequest.class);
    NetworkSpec spec = sent.spec();
    RequestActions routeActions = context.onNew(String.valueOf(spec.name()), spec.labels());
    return sent.hasSwarmScope()
        ? routeActions.requiring(RequiredActions.toChange(spec))
        : routeActions
            .requiring(RequiredActions.toChangeLocalNetwork(spec.labels()))
            .withEffect(Effect.BY_ENGINE);
  }

  static RequestActions removeNetwork(RequestContext context) {
    try {
      LabelledObject network = context.pinObject();
      return context
          .on(network)
          .requiring(
              RequiredActions.toChange(
                  NetworkRoutes.find(context.view(), network.id()).value().spec()));
    } catch (ApiException missing) {
      return context.onMissing(missing).requiring(RequiredActions.toChangeLocalNetwork(null));
    }
  }

  static RequestActions createPayload(RequestContext context, PayloadKind<?> kind)
      throws IOException {
    PayloadSpec sent = kind.parseSpec(context.request().json());
    PayloadSpec nameOnly = new PayloadSpec(sent.name(), null, null, null);
    PayloadSpec described = sent.hasDriver() ? sent : nameOnly.withLabels(sent.labels());
    return context
        .onNew(String.valueOf(sent.name()), sent.labels())
        .requiring(RequiredActions.toChangeSecret(null, sent))
        .withChanges(ChangeDescriptions.between(context.view(), nameOnly, described));
  }

  /**
   * Only the labels of a secret or config can change. The approval names the object as the request
   * body does, although the handler may reject that name.
   */
  static RequestActions updatePayload(RequestContext context, PayloadKind<?> kind)
      throws IOException {
    LabelledObject found = context.pinObjectToUpdate();
    PayloadSpec sent = kind.parseSpec(context.request().json());
    PayloadSpec old = kind.find(context.view(), found.id()).value().spec();
    PayloadSpec spec = old.withLabels(sent.labels());
    LabelledObject named =
        new LabelledObject(found.id(), String.valueOf(sent.name()), found.labels());
    return context
        .onUpdated(named, spec.labels())
        .requiring(RequiredActions.toChangeSecret(old, spec))
        .withChanges(ChangeDescriptions.between(context.view(), old, spec))
        .harmlessIf(old.equals(spec));
  }
}
