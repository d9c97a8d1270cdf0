package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.ReferenceResolver;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.secret.ConfigKind;
import io.skep.api.secret.SecretKind;
import io.skep.model.Immutable;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the networks, secrets, configs and volumes that a spec refers to, in a view (a snapshot
 * of the swarm state) and as the API's handlers do. For denial messages, {@code used} collects each
 * resolved object's name, by the permission that is needed to use the object.
 */
record ViewReferences(SwarmView view, Rights rights, Map<Action, ObjectName> used)
    implements ReferenceResolver {
  /** An object's real name, and the name or ID that the client sent. */
  record ObjectName(String name, String nameOrId) {}

  ViewReferences(SwarmView view, Rights rights) {
    this(view, rights, new HashMap<>());
  }

  @Override
  public NetworkSpec network(String target) {
    NetworkSpec spec = NetworkRoutes.find(view, target).value().spec();
    remember(Kind.NETWORK, spec.labels(), spec.name(), target);
    return spec;
  }

  @Override
  public PayloadSpec secret(String id) {
    PayloadSpec spec = new SecretKind().find(view, id).value().spec();
    remember(Kind.SECRET, spec.labels(), spec.name(), id);
    return spec;
  }

  @Override
  public PayloadSpec config(String id) {
    PayloadSpec spec = new ConfigKind().find(view, id).value().spec();
    remember(Kind.CONFIG, spec.labels(), spec.name(), id);
    return spec;
  }

  @Override
  public List<VolumeSpec> volumes(ClusterMount mount) {
    Volumes all = view.shared().volumes();
    List<VolumeSpec> found =
        all.selectedBy(mount).stream().map(id -> all.get(id).orElseThrow().spec()).toList();
    // Record the mount's source, because the client may not be allowed to know a group's members.
    found.forEach(spec -> remember(Kind.CLUSTER_VOLUME, spec.labels(), null, mount.source()));
    return found;
  }

  /** Returns the anonymous volumes inherited from services that the client may not change. */
  @Override
  public List<String> foreignInheritedVolumes(ServiceSpec spec) {
    return new LocalData(view)
        .retainedVolumes().inheritedBy(spec).entrySet().stream()
            .filter(
                volume ->
                    Stream.of(Verb.CREATE, Verb.UPDATE)
                        .noneMatch(
                            verb ->
                                rights.allows(new Action(verb, Kind.SERVICE, volume.getValue()))))
            .map(Map.Entry::getKey)
            .toList();
  }

  /**
   * Returns a function that names an action's object in a denial. It reveals the real name only if
   * the client may read the object, or has sent that name itself.
   */
  Function<Action, String> denialNames(RequestContext context) throws IOException {
    String body = context.request().body().utf8String();
    return action -> {
      ObjectName named = used.getOrDefault(action, new ObjectName("", ""));
      boolean mayReveal =
          context.rights().allows(new Action(Verb.READ, action.kind(), action.labels()))
              || body.contains('"' + named.name() + '"');
      return mayReveal ? named.name() : named.nameOrId();
    };
  }

  private void remember(
      Kind kind, @Nullable Map<String, String> labels, @Nullable String name, String nameOrId) {
    used.putIfAbsent(
        new Action(Verb.USE, kind, Immutable.sortedOrEmpty(labels)),
        new ObjectName(name == null ? nameOrId : name, nameOrId));
  }
}
