package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.ReferenceResolver;
import io.skep.access.RequiredActions;
import io.skep.access.RequiredVolumeActions;
import io.skep.access.Verb;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.entity.volume.Volume;
import io.skep.model.EntityKind;
import io.skep.model.Immutable;
import io.skep.model.NetworkId;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.VolumeSpec;
import io.skep.orchestrator.deploy.SharedObjectSteps;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the permissions that a planned deployment (a draft) needs: those of the equivalent API
 * requests. A payload is a secret or a config, and a step is the change to one object.
 */
public final class DraftPermissions {
  /** Needed to stop and start the Compose containers that a deployment takes over. */
  public static final Action TAKE_OVER_PERMISSION = new Action(Verb.UPDATE, Kind.CONTAINER);

  private final SwarmView view;
  private final Map<Action, String> needs = new LinkedHashMap<>();

  private DraftPermissions(SwarmView view) {
    this.view = view;
  }

  /**
   * Maps each required permission to the name of the object that needs it. The references must be
   * built from the draft's view of the swarm.
   */
  public static Map<Action, String> of(Draft draft, ReferenceResolver references) {
    DraftPermissions permissions = new DraftPermissions(draft.view());
    StackChanges changes = draft.changes();
    // First the secrets and configs whose stored content was compared with the stack's, because the
    // other checks would reveal whether guessed content is right.
    draft.comparedObjects().forEach(object -> permissions.addExisting(Verb.USE, object));
    changes
        .networks()
        .forEach(each -> permissions.addNetwork(Verb.CREATE, each.spec(), each.object()));
    changes.payloads().forEach(permissions::addPayload);
    changes.volumes().forEach(each -> permissions.addVolume(each.spec(), references));
    changes.services().forEach(step -> permissions.addService(step, references));
    changes.removals().forEach(object -> permissions.addExisting(Verb.DELETE, object));
    Stream.concat(changes.stops().stream(), changes.starts().stream())
        .forEach(_ -> permissions.add(List.of(TAKE_OVER_PERMISSION), ""));
    if (!draft.problems().isEmpty()) {
      // A refused service has no step, but the refusal may reveal the stack's current services.
      permissions.add(toReadServices(draft), draft.spec().stack());
    }
    return permissions.needs;
  }

  public static List<Action> toReadServices(Draft draft) {
    return draft.view().services().values().stream()
        .map(each -> each.value().spec())
        .filter(spec -> spec.label(StackSpec.NAMESPACE).equals(Optional.of(draft.spec().stack())))
        .map(spec -> new Action(Verb.READ, Kind.SERVICE, Immutable.sortedOrEmpty(spec.labels())))
        .toList();
  }

  private void addExisting(Verb verb, SharedObject object) {
    if (object.kind() == EntityKind.NETWORK) {
      addNetwork(
          verb,
          requireNonNull(view.shared().networks().get(new NetworkId(object.id()))).value().spec(),
          object);
    } else {
      addPayload(verb, SharedObjectSteps.findPayload(view, object).orElseThrow().spec(), object);
    }
  }

  private void addNetwork(Verb verb, NetworkSpec spec, SharedObject object) {
    add(verb, Kind.NETWORK, spec.labels(), object.name());
    add(RequiredActions.toChange(spec), object.name());
  }

  private void addPayload(StackChanges.PayloadStep step) {
    Optional.ofNullable(step.from())
        .ifPresent(from -> addPayload(Verb.UPDATE, from, step.object()));
    addPayload(step.from() == null ? Verb.CREATE : Verb.UPDATE, step.to(), step.object());
    if (step.object().kind() == EntityKind.SECRET) {
      add(RequiredActions.toChangeSecret(step.from(), step.to()), step.object().name());
    }
  }

  private void addPayload(Verb verb, PayloadSpec spec, SharedObject object) {
    add(
        verb,
        object.kind() == EntityKind.SECRET ? Kind.SECRET : Kind.CONFIG,
        spec.labels(),
        object.name());
  }

  private void addVolume(VolumeSpec spec, ReferenceResolver references) {
    add(Verb.CREATE, Kind.CLUSTER_VOLUME, spec.labels(), spec.name());
    add(RequiredVolumeActions.toCreate(spec, references), spec.name());
    add(
        RequiredVolumeActions.toCreateAlongside( // for services that would mount it, and its group
            spec,
            view.services().values().stream().map(each -> each.value().spec()),
            view.shared().volumes().all().values().stream()
                .map(Versioned::value)
                .filter(Volume::occupiesName) // not yet removed
                .map(Volume::spec)),
        spec.name());
  }

  private void addService(ServiceStep step, ReferenceResolver references) {
    Verb verb =
        switch (step.action()) {
          case CREATE -> Verb.CREATE;
          case UPDATE, REVERT -> Verb.UPDATE;
          case REMOVE -> Verb.DELETE;
          case KEEP -> Verb.READ;
        };
    Stream.concat(view.service(step.id()).map(each -> each.value().spec()).stream(), step.specs())
        .forEach(spec -> add(verb, Kind.SERVICE, spec.labels(), step.name()));
    Version from = step.from(); // null for a new service
    Version to = step.to(); // null if the service is removed or unchanged
    if (to == null) {
      return;
    }
    add(
        RequiredActions.toDeploy(from == null ? null : from.spec(), to.spec(), references),
        step.name());
    Version fallback = step.fallback(); // a rollback's target, if that is not "from"
    if (fallback != null) {
      add(verb, Kind.SERVICE, fallback.spec().labels(), step.name());
      add(RequiredActions.toDeploy(to.spec(), fallback.spec(), references), step.name());
    }
    if (from != null
        && from.registryAuth() != null
        && from.registryAuth().equals(to.registryAuth())) {
      add(RequiredActions.toKeepCredentials(List.of(from.spec()), to.spec()), step.name());
    }
  }

  private void add(Verb verb, Kind kind, @Nullable Map<String, String> labels, String name) {
    add(List.of(new Action(verb, kind, Immutable.sortedOrEmpty(labels))), name);
  }

  private void add(List<Action> actions, String name) {
    actions.forEach(action -> needs.putIfAbsent(action, name));
  }
}
