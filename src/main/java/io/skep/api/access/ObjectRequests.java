package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Needs;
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

/** Determines the permissions for writes to nodes, the swarm, networks, secrets and configs. */
final class ObjectRequests {
  private ObjectRequests() {}

  static RequestActions updateNode(RequestContext it) throws IOException {
    Labelled node = it.pinObjectToUpdate();
    NodeSpec old = ObjectLookup.node(it.view(), node.id()).value().spec();
    NodeSpec sent = NodeRoutes.sentSpec(it.request().json());
    return it.onUpdated(node, sent.labels())
        .needing(Needs.toChange(old, sent))
        .changing(AskedChanges.between(it.view(), old, sent))
        .harmlessIf(old.equals(sent));
  }

  /** Needs read access to all services, because a move may stop, and its errors name, any task. */
  static RequestActions moveData(RequestContext it) throws IOException {
    return it.on(it.pinObject())
        .needing(List.of(new Action(Verb.READ, Kind.SERVICE, null)))
        .describedAs("move local volumes: " + it.request().body().utf8String());
  }

  static RequestActions updateSwarm(RequestContext it) throws IOException {
    return it.request().body().isEmpty()
        ? RequestReaders.plain(it)
        : it.onAll().changing(AskedChanges.ofSwarm(it.view(), it.request()));
  }

  static RequestActions createNetwork(RequestContext it) throws IOException {
    NetworkRequest sent = DockerMapper.read(it.request().json(), NetworkRequest.class);
    NetworkSpec spec = sent.spec();
    RequestActions verbs = it.onNew(String.valueOf(spec.name()), spec.labels());
    return sent.spans()
        ? verbs.needing(Needs.toChange(spec))
        : verbs.needing(Needs.toChangeLocalNetwork(spec.labels())).with(Effect.OF_ENGINE);
  }

  static RequestActions removeNetwork(RequestContext it) {
    try {
      Labelled network = it.pinObject();
      return it.on(network)
          .needing(Needs.toChange(NetworkRoutes.find(it.view(), network.id()).value().spec()));
    } catch (ApiException missing) {
      return it.onMissing(missing).needing(Needs.toChangeLocalNetwork(null));
    }
  }

  static RequestActions createPayload(RequestContext it, PayloadKind<?> kind) throws IOException {
    PayloadSpec sent = kind.sentSpec(it.request().json());
    PayloadSpec bare = new PayloadSpec(sent.name(), null, null, null);
    PayloadSpec shown = sent.hasDriver() ? sent : bare.labelled(sent.labels());
    return it.onNew(String.valueOf(sent.name()), sent.labels())
        .needing(Needs.toChangeSecret(null, sent))
        .changing(AskedChanges.between(it.view(), bare, shown));
  }

  /**
   * Only the labels of a secret or config can change. The approval names the object as the request
   * body does, although the handler may reject that name.
   */
  static RequestActions updatePayload(RequestContext it, PayloadKind<?> kind) throws IOException {
    Labelled found = it.pinObjectToUpdate();
    PayloadSpec sent = kind.sentSpec(it.request().json());
    PayloadSpec old = kind.find(it.view(), found.id()).value().spec();
    PayloadSpec spec = old.labelled(sent.labels());
    Labelled named = new Labelled(found.id(), String.valueOf(sent.name()), found.labels());
    return it.onUpdated(named, spec.labels())
        .needing(Needs.toChangeSecret(old, spec))
        .changing(AskedChanges.between(it.view(), old, spec))
        .harmlessIf(old.equals(spec));
  }
}
